import { dirname, join } from 'node:path';
import { IdentityFile } from '@batonmq/broker-ha/internals';
import {
  ConfigError,
  brokerAddresses,
  brokerConfig,
  monitoringConfig,
  readConfig,
  remotingServerConfig,
  storePaths,
  validateBroker,
  updatedNameServers,
  type BrokerConfig,
  type RemotingServerConfig,
  type MonitoringConfig,
} from '@batonmq/config';
import { codeOf, startAll, textOf, type Host } from '@batonmq/host';
import { isSafeToStop } from '@batonmq/admin-node';
import { loadProperties, supervise, type HealthCheck } from '@batonmq/launcher';
import { program as mqbroker } from '@batonmq/mqbroker';
import { isLoopback } from '@batonmq/host/internals';
import type { Claims } from './conflicts';
import { ContainerError } from './errors';
import type { ContainerConfig } from './keys';
import { canonicalPath } from './paths';

type BrokerKeys = BrokerConfig & RemotingServerConfig & MonitoringConfig;

/** A broker exits by itself when its graceful stop times out, unless its event loop is blocked. */
export const KILL_AFTER_MS = (mqbroker.stopLimitMs ?? 0) + 5000;

/** An `mqbroker` process for which the container is the supervisor. */
export class ContainedBroker {
  private started: Promise<() => Promise<void>> | undefined;
  private stopped: Promise<void> | undefined;

  private constructor(
    private readonly host: Host,
    readonly file: string,
    readonly config: BrokerKeys,
    readonly claims: Claims,
    readonly isSafeToStop: HealthCheck,
    private readonly supervised: ReturnType<typeof supervise>,
  ) {}

  /** Reads and checks the broker's file. @throws ConfigError */
  static load(host: Host, container: ContainerConfig, file: string): ContainedBroker {
    // As defaults, which the broker's file overrides.
    const env = {
      ...(container.namesrvAddr && { NAMESRV_ADDR: container.namesrvAddr }),
      ...(container.rocketmqHome && { ROCKETMQ_HOME: container.rocketmqHome }),
    };
    const { properties, warnings } = loadProperties(mqbroker, host, file, { ...process.env, ...env });
    const { map, source, machine } = properties;
    const config = readConfig([brokerConfig, remotingServerConfig, monitoringConfig], map, source, machine).values;
    validateBroker(config);
    checkForContainer(host, container, file, config);
    const { supervisor } = mqbroker;
    const addresses = supervisor?.addresses(properties, false);
    if (supervisor === undefined || addresses === undefined) {
      throw invalid(file, 'keepAddress', 'is false, but a container always supervises its brokers', 'remove the key');
    }

    const instance = `${config.brokerName}_${config.listenPort}`;
    const log = host.log.child({ instance });
    if (container.namesrvAddr !== undefined && container.namesrvAddr !== config.namesrvAddr) {
      warnings.push(`namesrvAddr in ${file} overrides that of the container`);
    }
    for (const reason of warnings) log.warn({ reason }, 'configuration warning');
    const program = join(dirname(require.resolve('@batonmq/mqbroker/package.json')), 'dist', 'cli.js');
    const command = {
      program,
      args: ['-c', file],
      env: { ...env, BATONMQ_CONTAINER_PORT: String(container.listenPort) },
      instance,
      killAfterMs: KILL_AFTER_MS,
    };
    const supervised = supervise(supervisor, { ...host, log }, properties, addresses, command);
    const currentNameServers = updatedNameServers(host, { ...config, brokerConfigPath: file });
    const stopCheck = isSafeToStop(
      { ...host, network: supervised.network },
      {
        addresses: [brokerAddresses(config).address],
        get nameServers() {
          return currentNameServers();
        },
        controllers: config.controllerAddr,
        access: config,
      },
    );
    return new ContainedBroker(host, file, config, claimsOf(file, config), stopCheck, supervised);
  }

  /** False while the broker's process is down or starting. */
  get isUp(): boolean {
    return this.supervised.isReady();
  }

  /** The configured id and, in controller mode, the one that the controller has assigned. */
  get ids(): number[] {
    const configured = configuredId(this.config);
    return [...new Set([configured, storedIdentity(this.host, this.config)?.id ?? configured])];
  }

  /** Resolves when the broker's ports are open. @throws ContainerError BROKER_FAILED */
  async start(): Promise<void> {
    try {
      this.started ??= startAll(this.supervised.components, this.host.log);
      await this.started;
    } catch (error) {
      const cause = (codeOf(error) === 'CHILD_FAILED' && (error as Error).cause) || error;
      const text = `the broker of ${this.file} did not start: ${textOf(cause)} [${codeOf(cause)}]`;
      throw new ContainerError('BROKER_FAILED', text, { cause });
    }
  }

  /** Resolves when the process has exited and its ports are free. Waits for a start that is in progress. Idempotent. */
  async stop(): Promise<void> {
    // A failed start has already been undone and reported.
    this.stopped ??= this.started?.then(
      (stop) => stop(),
      () => {},
    );
    await this.stopped;
  }
}

function checkForContainer(host: Host, container: ContainerConfig, file: string, config: BrokerKeys): void {
  if (config.listenPort === 0) throw invalid(file, 'listenPort', 'is 0', 'a broker in a container needs a fixed port');
  if (hasAccessControl(config) && !hasAccessControl(container) && !isLoopback(container.bindAddress)) {
    const key = config.aclEnable ? 'aclEnable' : 'authenticationEnabled';
    const hint = "enable access control in the container's file too, or set bindAddress=127.0.0.1 there";
    throw invalid(file, key, 'is true, but anyone could remove this broker through the container', hint);
  }
  // The broker itself would start, and then retry its registration forever.
  const stored = storedIdentity(host, config);
  if (stored && (stored.clusterName !== config.brokerClusterName || stored.brokerName !== config.brokerName)) {
    const owner = `${stored.clusterName}:${stored.brokerName}:${stored.id}`;
    throw invalid(file, 'storePathRootDir', `is the store of ${owner}`, 'give each broker its own directory');
  }
}

function storedIdentity(host: Host, config: BrokerKeys) {
  if (!config.enableControllerMode) return undefined;
  return new IdentityFile(host, storePaths(config).brokerIdentity).read();
}

function invalid(file: string, key: string, problem: string, hint: string): ConfigError {
  return new ConfigError('CONFIG_INVALID', `${key} in ${file} ${problem}`, { key, hint });
}

/** Without a controller, a master has the id 0 whatever its file says. */
const configuredId = ({ enableControllerMode, brokerRole, brokerId }: BrokerKeys): number =>
  enableControllerMode || brokerRole === 'SLAVE' ? brokerId : 0;

const hasAccessControl = (keys: { aclEnable: boolean; authenticationEnabled: boolean }): boolean =>
  keys.aclEnable || keys.authenticationEnabled;

/** The health and metrics ports that are in use. */
export const monitoringPorts = (config: MonitoringConfig & { readonly bindAddress: string }): Claims['ports'] =>
  [
    { host: config.operatorHost || config.bindAddress, port: config.operatorPort },
    {
      host: config.metricsPromExporterHost || config.bindAddress,
      port: config.metricsExporterType === 'PROM' ? config.metricsPromExporterPort : 0,
    },
  ].filter(({ port }) => port > 0);

function claimsOf(file: string, config: BrokerKeys): Claims {
  const { listenPort, fastPort, haPort, haBindAddress } = brokerAddresses(config);
  const { root, commitLogs, epochFile, brokerIdentity } = storePaths(config);
  return {
    owner: file,
    identity: `${config.brokerClusterName}:${config.brokerName}:${configuredId(config)}`,
    ports: [
      ...[listenPort, fastPort].map((port) => ({ host: config.bindAddress, port })),
      { host: haBindAddress, port: haPort },
      ...monitoringPorts(config),
    ],
    paths: [root, ...commitLogs, epochFile, brokerIdentity].map(canonicalPath),
  };
}
