import type { Options } from '@batonmq/config';
import { errorFields, type Cancel, type FixedText, type Host, type Lifecycle } from '@batonmq/host';
import { withAdmission, TaskScheduler, parentDirectory } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { Requests, standardRequests, auditChanges, isFromApplication, watchRejections } from '@batonmq/protocol';
import {
  RemotingClient,
  RemotingServer,
  type RequestInterceptor,
  type Peer,
  type RemotingClientOptions,
} from '@batonmq/remoting';
import { AwaitedMasters } from './awaited-masters';
import { handleBrokerRequests } from './broker-requests';
import type { RegisteredBroker } from './broker-group';
import { KvConfig } from './kv-config';
import { handleOperatorRequests } from './operator-requests';
import { handleQueryRequests } from './query-requests';
import { MASTER_ID } from './registration';
import { RegistrationQueue } from './registration-queue';
import { RouteCache } from './route-cache';
import { RouteTable, type MinBrokerIdChange } from './route-table';
import { runtimeConfig, type NameServerConfig, type RuntimeConfig } from './runtime-config';

/** The parts of a `Host` that a name server uses. */
export type NameServerHost = Pick<
  Host,
  'clock' | 'timers' | 'files' | 'network' | 'checksums' | 'compression' | 'machine' | 'log' | 'diagnostics' | 'limits'
>;

/** Optional hooks of {@link NameServer}. */
export interface NameServerOptions {
  /** Runs before every handler; used for access control. */
  readonly interceptor?: RequestInterceptor | undefined;
  /** Signs requests to brokers. */
  readonly sign?: RemotingClientOptions['sign'];
  /** Properties text of other components in this process, included in GET_NAMESRV_CONFIG (319). */
  readonly extraConfig?: (() => string) | undefined;
}

/**
 * A RocketMQ name server. Brokers register with it, and clients query it for topic routes. Name servers are independent
 * of each other, and only the KV configuration is persisted.
 * @example
 * const server = new NameServer(nodeHost(silentLog), { listenPort: 9876 });
 * await server.start();
 * @source NamesrvController; namesrv.md
 */
export class NameServer implements Lifecycle {
  private readonly host: NameServerHost;
  private readonly config: RuntimeConfig;
  private readonly kv: KvConfig;
  private readonly cache = new RouteCache();
  private readonly table: RouteTable;
  private readonly server: RemotingServer;
  /** Used only for NOTIFY_MIN_BROKER_ID_CHANGE (905). */
  private client: RemotingClient | undefined;
  private startedMs = 0;
  private running = false;
  private cancelScan: Cancel = () => {};

  /**
   * @param config RocketMQ's keys; those that are not given have their defaults
   * @throws ConfigError for an unknown key or an invalid value
   */
  constructor(
    baseHost: NameServerHost,
    config: Options<NameServerConfig> = {},
    private readonly options: NameServerOptions = {},
  ) {
    const host = withAdmission(baseHost, config, { servesMessages: false });
    this.host = host;
    this.config = runtimeConfig(host, config);
    const { bindAddress, listenPort, kvConfigPath, serverChannelMaxIdleTimeSeconds } = this.config.values;
    this.kv = new KvConfig(host.files, kvConfigPath);

    const scheduler = new TaskScheduler(host.timers, { network: host.network, owner: Symbol('registrations') });
    this.table = new RouteTable({
      topicChanged: (topic) => this.cache.drop(topic),
      allChanged: () => this.cache.clear(),
      runInBackground: (steps) => void scheduler.run(steps),
      minBrokerIdChanged: (change) => this.notifyMinBrokerId(change),
    });

    this.server = new RemotingServer(host, {
      host: bindAddress,
      port: listenPort,
      isFromApplication,
      idleMs: serverChannelMaxIdleTimeSeconds * 1000,
    });
    this.server.router.declare(standardRequests.values());
    if (options.interceptor !== undefined) this.server.router.intercept(options.interceptor);
    this.server.router.intercept(auditChanges(host.log));

    const { kv, cache, table } = this;
    const awaited = new AwaitedMasters(host);
    const registrations = new RegistrationQueue(scheduler);
    const startedMs = (): number => this.startedMs;
    const { extraConfig } = options;
    const deps = { host, kv, cache, table, awaited, registrations, extraConfig, config: this.config, startedMs };

    handleBrokerRequests(this.server.router, deps);
    handleQueryRequests(this.server.router, deps);
    handleOperatorRequests(this.server.router, deps);
    watchRejections(this.server.router, host.diagnostics);
    this.server.onPeerClosed((peer) => this.connectionLost(peer));
  }

  /** The port in use; the configured one before `start`. */
  get port(): number {
    return this.server.port;
  }

  /** The registered replica groups, in the order of their names. With a topic, only those that have it. */
  groups(topic?: string): { clusterName: string; brokerName: string; masterAddress: string | undefined }[] {
    const groups = [...this.table.allGroups()].filter(({ topics }) => topic === undefined || topics.has(topic));
    groups.sort((one, other) => (one.name < other.name ? -1 : 1));
    return groups.flatMap(({ name, members }) => {
      const master = members.get(MASTER_ID);
      const [member] = master === undefined ? members.values() : [master];
      return member ? { clusterName: member.clusterName, brokerName: name, masterAddress: master?.address } : [];
    });
  }

  /** Returns the metrics to export. RocketMQ's name server has none. */
  metrics(): readonly Metric[] {
    const gauge = (name: string, help: string, read: () => number): Metric => ({ kind: 'gauge', name, help, read });
    const masterCount = (): number =>
      [...this.table.allGroups()].filter(({ members }) => members.has(MASTER_ID)).length;
    return [
      gauge('batonmq_namesrv_groups', 'registered replica groups', () => [...this.table.allGroups()].length),
      gauge('batonmq_namesrv_masters', 'registered replica groups that have a master', masterCount),
      gauge('batonmq_namesrv_connections', 'connections of brokers and clients', () => this.server.connectionCount),
    ];
  }

  /** @throws NamesrvError KV_CONFIG_UNREADABLE; HostError ADDRESS_IN_USE, NETWORK */
  async start(): Promise<void> {
    this.kv.load();
    this.warnIfKvIsReadOnly();
    this.startedMs = this.host.clock.monotonicMs();
    await this.server.start();
    this.running = true;
    this.cancelScan = this.host.timers.every(this.config.values.scanNotActiveBrokerInterval, () => this.scan());
    const { needWaitForService, waitSecondsForService } = this.config.values;
    this.host.log.info({ port: this.port, needWaitForService, waitSecondsForService }, 'name server started');
  }

  /** Stops expiring brokers, and closes the port and all connections. */
  async stop(): Promise<void> {
    this.running = false;
    this.cancelScan();
    await this.server.stop();
    await this.client?.stop();
    this.client = undefined;
  }

  /** Routes are not stored, so a name server is useful on a read-only file system. Only KV changes fail there. */
  private warnIfKvIsReadOnly(): void {
    try {
      this.host.files.checkWritable?.(parentDirectory(this.config.values.kvConfigPath));
    } catch (error) {
      this.host.log.warn({ ...errorFields(error) }, 'kvConfigPath is read-only: KV settings cannot be changed');
    }
  }

  /** Removes a crashed broker from the routes as soon as its connection closes. */
  private connectionLost(peer: Peer): void {
    if (!this.running) return;
    const lost = this.table.connectionLost(peer.id, this.host.clock.monotonicMs());
    this.report(lost, 'broker removed: connection closed');
  }

  private scan(): void {
    const silent = this.table.expire(this.host.clock.monotonicMs());
    this.report(silent, 'broker removed: heartbeat timed out');
    for (const { connection } of silent) {
      // Live brokers may share the connection.
      if (!this.table.hasBrokerOn(connection)) this.server.peer(connection)?.close();
    }
  }

  private report<Text extends string>(gone: readonly RegisteredBroker[], why: FixedText<Text>): void {
    for (const { clusterName, group, brokerId, address } of gone) {
      this.host.log.warn({ clusterName, brokerName: group.name, brokerId, brokerAddr: address }, why);
    }
  }

  private notifyMinBrokerId(change: MinBrokerIdChange): void {
    if (!this.config.values.notifyMinBrokerIdChanged) return;
    const { receivers, brokerName, minBrokerId, minBrokerAddr, haBrokerAddr, offlineBrokerAddr } = change;
    const request = Requests.NotifyMinBrokerIdChange.request({
      brokerName,
      minBrokerId,
      minBrokerAddr,
      haBrokerAddr,
      offlineBrokerAddr,
    });
    this.client ??= new RemotingClient(this.host, { connectTimeoutMs: 300, sign: this.options.sign });
    for (const address of receivers) {
      this.client.oneway(address, request).catch((error: unknown) => {
        this.host.log.warn(
          { address, brokerName, ...errorFields(error) },
          'failed to notify broker of min broker id change',
        );
      });
    }
  }
}
