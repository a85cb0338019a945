import { capabilities, catalogOf } from '@batonmq/broker';
import { ConfigError, readConfig } from '@batonmq/config';
import { siblingWorkers, type Flags, type Program, type Properties, type WorkerOptions } from '@batonmq/launcher';
import { composeProxy, defaultProxyFile, proxySchemas, rejectLocalWorkers } from '@batonmq/proxy-node';

/**
 * The `mqproxy` command, for `launch` of `@batonmq/launcher`.
 * @example process.exit(await launch(program));
 */
export const program: Program = {
  name: 'mqproxy',
  description: "gRPC proxy for RocketMQ's 5.x clients",
  schemas: proxySchemas,
  servesMessages: true,
  format: 'properties or JSON',
  defaultFile: defaultProxyFile,
  delegate: localMode,
  important: ['rocketMQClusterName', 'namesrvAddr', 'grpcServerPort', 'tlsTestModeEnable', 'proxyWorkers'],
  flags: [
    { flag: '--proxyMode <mode>', description: 'cluster, or local to also run a broker', key: 'proxyMode' },
    {
      flag: '--brokerConfigPath <file>',
      description: 'broker configuration file, for local mode',
      key: 'brokerConfigPath',
    },
  ],
  aliases: {
    '-pc': '--configFile',
    '--proxyConfigPath': '--configFile',
    '-pm': '--proxyMode',
    '-bc': '--brokerConfigPath',
  },
  workers,
  compose: (host, properties) =>
    composeProxy(host, properties, {
      remoting: true,
      catalog: catalogOf(capabilities),
      siblings: siblingWorkers(),
    }),
};

function workers({ map, source, machine }: Properties): WorkerOptions | undefined {
  const { values } = readConfig(proxySchemas, map, source, machine);
  if (values.proxyWorkers === 1) return undefined;
  const ports = (['grpcServerPort', 'remotingListenPort'] as const).map((key) => {
    if (values[key] !== 0) return values[key];
    throw new ConfigError('CONFIG_INVALID', `${key} is 0, but proxyWorkers needs a fixed port`, {
      key,
      hint: 'set one',
    });
  });
  return { count: values.proxyWorkers, host: values.bindAddress, ports };
}

/** Local mode is the same as `mqbroker --enable-proxy`. */
async function localMode({ map, source, file, machine }: Properties, flags: Flags) {
  const { values } = readConfig(proxySchemas, map, source, machine);
  if (values.proxyMode !== 'LOCAL') return undefined;
  rejectLocalWorkers({ map, source, machine });
  const keys = new Map(flags.keys).set('enableProxy', 'true');
  keys.delete('proxyMode');
  keys.delete('proxyWorkers');
  if (file !== undefined) keys.set('proxyConfigPath', file);
  // NAMESRV_ADDR must not override the broker's file, so only an explicit address is used.
  if (map.has('namesrvAddr') && values.namesrvAddr !== undefined) keys.set('namesrvAddr', values.namesrvAddr);
  const configFile = values.brokerConfigPath ?? `${machine.proxyHome ?? machine.rocketmqHome ?? '.'}/conf/broker.conf`;
  const { program: broker } = await import('@batonmq/mqbroker');
  return { program: { ...broker, name: program.name }, flags: { ...flags, configFile, keys } };
}
