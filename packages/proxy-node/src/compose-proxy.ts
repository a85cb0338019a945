import { choice, int, optionalText, readConfig, schema, readValue, type Defaults } from '@batonmq/config';
import { BatonError, type Files, type Host } from '@batonmq/host';
import { warnOfSetting } from '@batonmq/host/internals';
import type { Composition, Properties } from '@batonmq/launcher';
import { proxyConfig, unusedProxyConfig, type ProxyOptions } from '@batonmq/proxy';
import { NodeProxy } from './node-proxy';

const modeKeys = schema('proxy mode', {
  proxyMode: choice(['CLUSTER', 'LOCAL'], 'CLUSTER', { doc: 'CLUSTER: standalone; LOCAL: embedded in a broker' }),
  brokerConfigPath: optionalText({ doc: 'configuration of the broker, for LOCAL' }),
  proxyWorkers: int(1, { min: 1, max: 64, doc: 'processes that share the ports of a standalone proxy' }),
});

/** After its calls have ended, a stopping proxy releases the messages that it was renewing. */
const RELEASE_MS = 5000;

/** All keys of `rmq-proxy.json`. */
export const proxySchemas = [proxyConfig, modeKeys, unusedProxyConfig] as const;

/**
 * The file that RocketMQ's proxy reads without `-pc`; undefined if there is none.
 * @source Configuration.loadJsonConfig
 */
export function defaultProxyFile(files: Pick<Files, 'stat'>, machine: Defaults): string | undefined {
  const path = `${machine.proxyHome ?? machine.rocketmqHome ?? '.'}/conf/rmq-proxy.json`;
  // RMQ_PROXY_HOME exists only to locate this file, so a missing file is then an error.
  const isUsed = machine.proxyHome !== undefined || files.stat(path) !== undefined;
  return machine.proxyConfigPath ?? (isUsed ? path : undefined);
}

/** @throws BatonError BAD_CONFIG if `proxyWorkers` asks for several processes */
export function rejectLocalWorkers({ map, source, machine }: Properties): void {
  const { proxyWorkers } = readConfig(modeKeys, map, source, machine).values;
  if (proxyWorkers === 1) return;
  throw new BatonError(
    'BAD_CONFIG',
    `proxyWorkers in ${source} is ${proxyWorkers}, but a proxy inside a broker has one`,
    {
      hint: 'remove the key, or run mqproxy in cluster mode',
    },
  );
}

/**
 * Builds a proxy with its metrics and health checks from configuration properties.
 * @param options omit `remoting` inside a broker process, where remoting clients connect to the broker directly
 * @throws BatonError BAD_CONFIG without namesrvAddr; ConfigError CONFIG_BAD_VALUE
 */
export function composeProxy(
  host: Host,
  { map, source, machine }: Properties,
  options: Pick<ProxyOptions, 'remoting' | 'local' | 'catalog' | 'siblings' | 'nameServers'> = {},
): Omit<Composition, 'components'> & { readonly components: readonly NodeProxy[] } {
  if (options.local !== undefined) rejectLocalWorkers({ map, source, machine });

  // RocketMQ silently ignores a configured certificate unless test mode is also turned off.
  const certificateKey = (['tlsCertPath', 'tlsKeyPath'] as const).find((key) => map.get(key));
  const keys = certificateKey ? new Map([['tlsTestModeEnable', 'false'], ...map]) : map;
  const { values: config } = readConfig(proxyConfig, keys, source, machine);

  if (config.namesrvAddr === undefined) {
    throw new BatonError('BAD_CONFIG', 'no name server is given', { hint: '-n host:port, or namesrvAddr in the file' });
  }
  if (!map.has('namesrvAddr')) {
    readValue('namesrvAddr', proxyConfig.keys.namesrvAddr, config.namesrvAddr, 'NAMESRV_ADDR');
  }

  if (certificateKey && config.tlsTestModeEnable) {
    warnOfSetting(host, `${certificateKey} is ignored in test mode: set tlsTestModeEnable=false`);
  }
  if (map.get('brokerConfigPath') && options.local === undefined) {
    warnOfSetting(host, 'brokerConfigPath has no effect without -pm local');
  }

  const proxy = new NodeProxy(host, config, options);
  return {
    components: [proxy],
    stopLimitMs: config.grpcShutdownTimeSeconds * 1000 + RELEASE_MS,
    monitoring: {
      metrics: proxy.metrics,
      labels: {
        node_type: 'proxy',
        cluster: config.proxyClusterName,
        node_id: config.proxyName ?? host.machine.hostName,
        proxy_mode: 'cluster',
      },
      notReady: () => proxy.notReady(),
      // The proxy has no persistent state (docs/decisions/0014).
      checks: { '/isSafeToStop': () => undefined },
    },
    ready: () => [
      `rocketmq-proxy startup successfully: 5.x clients connect to port ${proxy.port}, name server is ${config.namesrvAddr}`,
      ...(proxy.remotingPort === undefined
        ? []
        : [`clients that speak the remoting protocol connect to port ${proxy.remotingPort}, as their name server`]),
    ],
  };
}
