import { NodeAccess } from '@batonmq/auth';
import {
  accessConfig,
  monitoringConfig,
  readConfig,
  remotingClientConfig,
  remotingServerConfig,
} from '@batonmq/config';
import type { Host } from '@batonmq/host';
import type { Composition, Program, Properties, MonitoringOptions } from '@batonmq/launcher';
import { auditChanges } from '@batonmq/protocol';
import { RemotingServer } from '@batonmq/remoting';
import { BrokerContainer } from './broker-container';
import { KILL_AFTER_MS, monitoringPorts } from './contained-broker';
import { containerConfig } from './keys';
import { containerRouter } from './requests';

/**
 * The `mqbrokercontainer` command: several brokers, each in its own process, with the flags and keys of RocketMQ's.
 * @example process.exit(await launch(program));
 */
export const program: Program = {
  name: 'mqbrokercontainer',
  description: 'Broker container: runs several brokers, which can be added and removed at run time',
  schemas: [containerConfig, remotingServerConfig, remotingClientConfig, accessConfig],
  flags: [
    { flag: '--brokerConfigFiles <files>', description: "broker files, separated by ':'", key: 'brokerConfigPaths' },
  ],
  aliases: { '-b': '--brokerConfigFiles' },
  important: ['namesrvAddr', 'listenPort', 'brokerConfigPaths', 'brokerConfigDirs'],
  stopLimitMs: KILL_AFTER_MS + 2000,
  compose,
};

function compose(host: Host, { map, source, file, machine }: Properties): Composition {
  const schemas = [containerConfig, remotingServerConfig, accessConfig, monitoringConfig] as const;
  const { values: config } = readConfig(schemas, map, source, machine);
  const addresses = [config.listenPort, config.listenPort - 2].map((port) => ({ host: config.bindAddress, port }));
  const own = { owner: 'the container', ports: [...addresses, ...monitoringPorts(config)], paths: [] };
  const container = new BrokerContainer(host, config, own);
  const { router, isWaiting } = containerRouter(host, container, config, file);
  // No node sends requests to the container's own ports.
  const access = NodeAccess.of(host, config, { ...config, isOwnAddress: () => false });
  if (access !== undefined) router.intercept(access.interceptor);
  router.intercept(auditChanges(host.log));
  const idleMs = config.serverChannelMaxIdleTimeSeconds * 1000;
  const servers = addresses.map((address) => new RemotingServer(host, { ...address, idleMs, isWaiting }, router));
  const nameServers = config.namesrvAddr === undefined ? '' : ` and name server is ${config.namesrvAddr}`;
  return {
    // The ports open first, so that a second copy of the container fails before it touches a store.
    components: [...(access === undefined ? [] : [access]), ...servers, container],
    monitoring: monitoringOf(container, host),
    ready: () => [`The broker container boot success. serializeType=JSON${nameServers}`],
  };
}

function monitoringOf(container: BrokerContainer, { machine }: Host): MonitoringOptions {
  const joined = (lines: readonly (string | undefined)[]): string | undefined =>
    lines.filter((line) => line !== undefined).join('\n') || undefined;
  return {
    labels: { node_type: 'container', node_id: machine.hostName },
    metrics: [
      {
        name: 'batonmq_container_broker_up',
        kind: 'gauge',
        help: "1 if the broker's process is running",
        read: () =>
          container.brokers.map(({ config, isUp }) => ({
            labels: { cluster: config.brokerClusterName, broker_name: config.brokerName, port: config.listenPort },
            value: Number(isUp),
          })),
      },
    ],
    notReady: () => joined(container.brokers.map(({ isUp, file }) => (isUp ? undefined : `${file}: not running`))),
    checks: {
      '/isSafeToStop': async () => {
        const { brokers } = container;
        // Each broker's check assumes that the other replicas of its group keep running.
        const groups = brokers.map(({ config }) => `${config.brokerClusterName}:${config.brokerName}`);
        const twice = groups.find((group, index) => groups.indexOf(group) !== index);
        if (twice !== undefined) return `several replicas of ${twice} would stop together: remove them one at a time`;
        return joined(await Promise.all(brokers.map((broker) => broker.isSafeToStop())));
      },
    },
  };
}
