import {
  Broker,
  brokerFallback,
  capabilities as standardCapabilities,
  keysOf,
  type BrokerSettings,
  type Capability,
  type MessageHooks,
} from '@batonmq/broker';
import { openS3, tieredStorage } from '@batonmq/broker-tiered';
import {
  brokerAddresses,
  brokerConfig,
  brokerDataPaths,
  effectiveAcks,
  flag,
  optionalText,
  readConfig,
  remotingClientConfig,
  remotingServerConfig,
  schema,
  validateBroker,
} from '@batonmq/config';
import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { isSafeToStop } from '@batonmq/admin-node';
import type { Composition, Flags, Program, Properties } from '@batonmq/launcher';
import { LocalProxy } from './local-proxy';
import { withProxyMetrics } from './local-proxy-metrics';
import { restoreCommand } from './restore-command';
import { storeCommands } from './store-commands';

/** Configuration keys for the options that are set by command-line flags. */
const proxyKeys = schema('local proxy', {
  enableProxy: flag(false, { doc: 'also serve 5.x clients, by a gRPC proxy in this process' }),
  proxyConfigPath: optionalText({ doc: "path of the proxy's rmq-proxy.json" }),
  keepAddress: flag(true, { doc: 'a supervisor process holds the ports while the broker restarts' }),
});

/**
 * The `mqbroker` program: a broker with the given capabilities, a supervisor and an optional gRPC proxy.
 * @example
 * process.exit(await launch(brokerProgram([...capabilities, holds], { sendHooks: [audit] })));
 */
export const brokerProgram = (capabilities: readonly Capability[], hooks: MessageHooks = {}): Program => ({
  name: 'mqbroker',
  description: 'Broker; in controller mode its role comes from the controller',
  schemas: [brokerConfig, remotingServerConfig, remotingClientConfig, proxyKeys, ...keysOf(capabilities)],
  flags: [
    { flag: '--enable-proxy', description: 'also serve 5.x clients (gRPC, port 8081)', key: 'enableProxy' },
    { flag: '--proxyConfigPath <file>', description: 'rmq-proxy.json of that proxy', key: 'proxyConfigPath' },
    {
      flag: '--no-supervisor',
      description: 'run without a supervisor; the ports are closed while the broker is down',
      key: 'keepAddress',
    },
  ],
  aliases: { '-pc': '--proxyConfigPath' },
  helpText: [
    'Subcommands:',
    '  checkpointMetadata  prepare the store of a killed broker for a Java broker',
    '  importMetadata      accept edits of the JSON files in config/',
    '  verifyStore         check a stopped store for damage',
    '  restore             build a store from tiered storage after the loss of all disks',
  ].join('\n'),
  subcommands: new Map([...storeCommands, ['restore', (args) => restoreCommand(args, capabilities)]]),
  defaultFile: defaultBrokerFile,
  servesMessages: true,
  dataPaths: brokerDataPaths,
  important: [
    'brokerClusterName',
    'brokerName',
    'brokerId',
    'brokerRole',
    'namesrvAddr',
    'listenPort',
    'brokerIP1',
    'storePathRootDir',
    'flushDiskType',
    'enableControllerMode',
    'controllerAddr',
    'allAckInSyncStateSet',
    'minInSyncReplicas',
    'autoCreateTopicEnable',
  ],
  derivedValues: (properties) => effectiveAcks(read(properties, capabilities)),
  // A master transfers leadership, then forwards requests until clients have refreshed their routes.
  stopLimitMs: 45_000,
  supervisor: {
    addresses: (properties, hasParent) => {
      const config = read(properties, capabilities);
      // A parent process expects its signals to reach the broker itself, unless it sets keepAddress explicitly.
      if (hasParent && !properties.map.has('keepAddress')) return undefined;
      const { listenPort, fastPort } = brokerAddresses(config);
      return config.keepAddress ? { host: config.bindAddress, ports: [listenPort, fastPort] } : undefined;
    },
    fallback: (host, properties) => brokerFallback(host, withoutOwnKeys(read(properties, capabilities)), capabilities),
  },
  validate: (properties) => validate(read(properties, capabilities), capabilities, nodeHost(silentLog).files),
  compose: (host, properties) => compose(host, properties, capabilities, hooks),
});

/** `brokerProgram` with the standard capabilities, and tiered storage on S3. */
export const program = brokerProgram([...standardCapabilities, tieredStorage(openS3)]);

/** With `--enable-proxy`, RocketMQ starts the broker through its proxy, which defaults to `conf/broker.conf`. */
function defaultBrokerFile(files: Host['files'], machine: Properties['machine'], flags: Flags): string | undefined {
  const path = `${machine.proxyHome ?? machine.rocketmqHome ?? '.'}/conf/broker.conf`;
  return flags.keys?.get('enableProxy') === 'true' && files.stat(path) !== undefined ? path : undefined;
}

const LIVE_ADDRESS_KEYS = ['namesrvAddr', 'brokerIP1'] as const;

const DEFAULT_PORT = '10911';

function read({ map, source, file, machine }: Properties, capabilities: readonly Capability[]) {
  const properties = new Map(map.has('listenPort') ? map : [...map, ['listenPort', DEFAULT_PORT]]);
  if (file !== undefined) properties.set('brokerConfigPath', file);
  return readConfig(
    [brokerConfig, remotingServerConfig, proxyKeys, ...keysOf(capabilities)],
    properties,
    source,
    machine,
  ).values;
}

/** Leaves out the keys that only this program reads. */
function withoutOwnKeys(config: ReturnType<typeof read>): Partial<BrokerSettings> {
  return Object.fromEntries(Object.entries(config).filter(([key]) => !(key in proxyKeys.keys)));
}

const hasUnusedProxyFile = (config: ReturnType<typeof read>): boolean =>
  config.proxyConfigPath !== undefined && !config.enableProxy;

function validate(config: ReturnType<typeof read>, capabilities: readonly Capability[], files: Host['files']): void {
  const warnings = [...validateBroker(config), ...capabilities.flatMap(({ check }) => check?.(config, files) ?? [])];
  if (hasUnusedProxyFile(config)) {
    warnings.push(`${config.proxyConfigPath} has no effect without --enable-proxy`);
  }
  for (const line of warnings) process.stderr.write(`mqbroker: ${line}\n`);
}

/** A container registers nowhere, so `mqadmin doctor` learns its port from its brokers. */
function reportContainer(broker: Broker): void {
  const containerPort = process.env['BATONMQ_CONTAINER_PORT'];
  if (containerPort === undefined) return;
  const report = (): void => broker.core.runtimeInfo.add(() => ({ containerPort }));
  report();
  broker.onRebuilt(report);
}

function compose(
  host: Host,
  properties: Properties,
  capabilities: readonly Capability[],
  hooks: MessageHooks,
): Composition {
  const config = read(properties, capabilities);
  const { machine } = properties;
  validate(config, capabilities, host.files);
  if (hasUnusedProxyFile(config)) {
    host.diagnostics.addConfigWarnings([
      { kind: 'doubtful', text: 'proxyConfigPath has no effect without --enable-proxy' },
    ]);
  }

  const { address } = brokerAddresses(config);
  const nameServers = config.namesrvAddr === undefined ? '' : ` and name server is ${config.namesrvAddr}`;
  const broker = new Broker(host, withoutOwnKeys(config), capabilities, hooks);
  reportContainer(broker);

  const proxyConfig = {
    ...config,
    // The proxy follows this dynamic key of its broker.
    get namesrvAddr() {
      return broker.config.namesrvAddr;
    },
  };
  const proxy = config.enableProxy ? new LocalProxy(host, broker.local, proxyConfig, machine) : undefined;

  const { metrics } = broker;
  return {
    components:
      proxy === undefined ? [broker] : [{ start: () => proxy.prepare(), stop: async () => {} }, broker, proxy],
    monitoring: {
      metrics: proxy === undefined ? metrics : withProxyMetrics(metrics, proxy.metric),
      labels: { node_type: 'broker', cluster: config.brokerClusterName, node_id: config.brokerName },
      notReady: () => broker.notReady(),
      checks: {
        '/isSafeToStop': isSafeToStop(host, {
          addresses: [address],
          get nameServers() {
            return broker.config.namesrvAddr;
          },
          controllers: config.controllerAddr,
          access: config,
        }),
      },
    },
    updatedKeys: () => {
      const updated = LIVE_ADDRESS_KEYS.filter((key) => broker.core.updatedKeys.has(key));
      return new Map(updated.map((key) => [key, broker.config[key] ?? '']));
    },
    ready: () => [
      `The broker[${config.brokerName}, ${address}] boot success. serializeType=JSON${nameServers}`,
      ...(proxy?.ready() ?? []),
    ],
  };
}
