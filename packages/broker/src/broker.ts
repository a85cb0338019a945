import type { ReplicationService } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import {
  brokerAddresses,
  brokerConfig,
  readOptions,
  remotingServerConfig,
  validateBroker,
  brokerWarnings,
  type Options,
} from '@batonmq/config';
import { errorFields, startAll, type Host, type Lifecycle } from '@batonmq/host';
import { withAdmission, sleep } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { auditChanges } from '@batonmq/protocol';
import { RequestRouter, ResponseCode, type LocalServer, type Peer } from '@batonmq/remoting';
import { rejectWhatIsAbsent } from './absent-capabilities';
import { basics } from './basics';
import { catalogOf, checkDependencies, keysOf, type Capability, type LifecycleHooks } from './capability';
import { inBuildOrder } from './capability-order';
import { buildCore, type BrokerCore } from './core/core';
import { findLogFileSize, type ExpiredLog } from './core/storage/open-store';
import type { BrokerSettings, EffectiveSettings } from './core/settings';
import { checkHooks } from './core/hooks/check-hooks';
import type { MessageHooks } from './core/hooks/message-hooks';
import { ClientListeners } from './core/network/client-listeners';
import { AckSettings } from './core/role/ack-settings';
import type { BrokerRole } from './core/role/role';
import { RoleEvents, type RoleChange } from './core/role/role-events';
import { RoleSwitch } from './core/role/role-switch';
import { checkNextStart } from './check-next-start';
import { requireAccessControl } from './core/access/require-access-control';

const START_OVER_RETRY_MS = 5000;

/** What a {@link Broker} takes besides RocketMQ's keys. */
export interface BrokerOptions extends MessageHooks {
  /** Values for the keys that custom capabilities declare. They are checked like those of `config`. */
  readonly capabilityConfig?: Readonly<Record<string, unknown>> | undefined;
}

interface Parts {
  readonly core: BrokerCore;
  readonly listeners: ClientListeners;
  /** In the order of their start. */
  readonly components: readonly Lifecycle[];
}

/**
 * A RocketMQ-compatible broker: the core, its capabilities and the client listeners. The role is assigned by the
 * controller in controller mode, and by the configuration otherwise.
 * @example
 * const broker = new Broker(nodeHost(), { storePathRootDir: 'store', namesrvAddr: '10.0.0.1:9876' }, capabilities);
 * await broker.start();
 */
export class Broker implements Lifecycle {
  private readonly host: Host;
  private parts: Parts;
  private end = async (): Promise<void> => {};
  /** Set while the parts are being replaced. */
  private restart: Promise<void> | undefined;
  private isStopping = false;
  /** No key sets the size of log files, so the store or the master decides it. */
  private readonly isFileSizeFree: boolean;
  private readonly ackSettings: AckSettings;
  private readonly roleEvents: RoleEvents;
  private readonly localPeers = new Set<Peer>();
  private readonly updatedKeys = new Set<string>();
  private readonly rebuildListeners: (() => void)[] = [];

  /**
   * @param config RocketMQ's keys; those that are left out have their defaults
   * @param capabilities features in addition to send and pull, at least `delayLevels`; this package exports the
   * standard list as `capabilities`. A message that needs an absent one is rejected.
   * @throws ConfigError for an unknown key or an invalid value; BrokerError BAD_CONFIG; StoreError BAD_OPTION;
   * RemotingError DUPLICATE_HANDLER if two capabilities handle the same request code
   */
  constructor(
    baseHost: Host,
    config: Options<BrokerSettings>,
    private readonly capabilities: readonly Capability[],
    private readonly options: BrokerOptions = {},
  ) {
    const host = withAdmission(baseHost, { ...config, ...options.capabilityConfig }, { servesMessages: true });
    this.host = host;
    const schemas = [brokerConfig, remotingServerConfig, ...keysOf(capabilities)] as const;
    const given = { ...config, ...options.capabilityConfig };
    const settings = readOptions(schemas, given, 'the options of Broker', host.machine);
    validateBroker(settings);
    host.diagnostics.addConfigWarnings(brokerWarnings(settings));
    requireAccessControl(settings, capabilities);
    checkDependencies(capabilities);
    checkHooks(options);
    this.isFileSizeFree = settings.mappedFileSizeCommitLog === undefined;
    this.ackSettings = new AckSettings(settings);
    this.roleEvents = new RoleEvents(host.log);
    this.parts = this.build(settings);
  }

  /**
   * Shared state and extension points, for BatonMQ's programs and tests. Replaced when a slave starts over, and by a
   * start that finds another size of log files.
   * @internal
   */
  get core(): BrokerCore {
    return this.parts.core;
  }

  /** The metrics, for the exporters of `@batonmq/metrics`. They stay valid when a slave starts over. */
  get metrics(): Metric[] {
    const running = (name: string): Metric | undefined =>
      this.restart === undefined ? [...this.core.metrics].find((one) => one.name === name) : undefined;
    return Array.from(this.core.metrics, (one) => {
      const prepare = one.prepare && (async () => running(one.name)?.prepare?.());
      return { ...one, prepare, read: () => running(one.name)?.read() ?? [] } as Metric;
    });
  }

  /**
   * Calls `listener` whenever `core` has been replaced, before the new one starts.
   * @internal
   */
  onRebuilt(listener: () => void): void {
    this.rebuildListeners.push(listener);
  }

  /** The main port in use. */
  get port(): number {
    return this.parts.listeners.port;
  }

  /** The endpoint for in-process clients. */
  get local(): LocalServer {
    const router = (): RequestRouter => (this.restart === undefined ? this.core.requests : unavailable());
    const address = (): string => brokerAddresses(this.core.config).address;
    return {
      get address() {
        return address();
      },
      get router() {
        return router();
      },
      peerOpened: (peer) => void this.localPeers.add(peer),
      peerClosed: (peer) => {
        this.localPeers.delete(peer);
        this.core.clients.connectionClosed(peer);
      },
    };
  }

  /** The broker's current role; the object is updated on each role change. */
  get role(): Readonly<BrokerRole> {
    return this.core.role;
  }

  /**
   * Calls `listener` after each change of the role or the epoch, in order. Add it before `start` to learn the first
   * role. If it throws or its promise is rejected, the error is logged and the broker goes on.
   * @returns a function that removes the listener
   */
  onRoleChange(listener: (change: RoleChange) => void): () => void {
    return this.roleEvents.add(listener);
  }

  /** The live configuration, including the changes of `mqadmin updateBrokerConfig`. */
  get config(): Readonly<EffectiveSettings> {
    return this.core.config;
  }

  /**
   * The broker's message store. Use it only between `start` and `stop`, and do not keep it: a slave that starts over
   * gets a new one.
   */
  get store(): MessageStore {
    return this.core.store;
  }

  /** Undefined outside controller mode. */
  get replication(): ReplicationService | undefined {
    return this.core.replication;
  }

  /**
   * Why a rolling update must not go on to the next replica yet. In controller mode a broker is ready once it has been
   * in sync, and stays ready: a failure of another node must not make this one look broken.
   */
  notReady(): string | undefined {
    const { replication, role } = this.core;
    if (replication?.hasBeenInSync) return undefined;
    if (role.current === 'none') return 'neither master nor slave yet';
    return replication && 'catching up with the master';
  }

  /**
   * Starts the components in order; on failure, stops those already started. Does not wait for a role.
   * @throws HostError ADDRESS_IN_USE; StoreError; BrokerError METADATA_UNREADABLE
   */
  async start(): Promise<void> {
    if (this.isFileSizeFree) await this.fitLogFiles();
    this.end = await startAll(this.parts.components);
  }

  /** Stops the started components in reverse order. */
  stop(): Promise<void> {
    this.isStopping = true;
    return this.restart?.then(() => this.end()) ?? this.end();
  }

  private build(config: BrokerSettings, expiredLog?: ExpiredLog): Parts {
    const { host, capabilities, ackSettings } = this;
    const options = {
      config,
      ackSettings,
      catalog: catalogOf(capabilities),
      extraKeys: keysOf(capabilities),
      checkNextStart: (next: BrokerSettings) => checkNextStart(next, this.core.config, capabilities, host.files),
      updatedKeys: this.updatedKeys,
      hooks: this.options,
    };
    const core = buildCore(host, options, expiredLog);

    const hooks = [...basics, ...inBuildOrder(capabilities)].map((one) => one.build(core));
    rejectWhatIsAbsent(core, capabilities);
    for (const { check } of capabilities) core.startChecks.push(() => void check?.(core.config, host.files));
    core.requests.intercept(auditChanges(host.log, core.catalog));

    const listeners = new ClientListeners(core);
    const roleSwitch = new RoleSwitch(core, hooks, (fileSize) => this.startOver(fileSize), this.roleEvents, listeners);
    roleSwitch.isFileSizeFree = this.isFileSizeFree;
    const components = [core, ...hooks.map(lifecycleOf), core.state, core.metadataApplier, listeners, roleSwitch];
    return { core, listeners, components };
  }

  /** The size is known only when the store is locked, but the components are built with it. */
  private async fitLogFiles(): Promise<void> {
    const { core } = this;
    const fileSize = await findLogFileSize(core).catch(async (error: unknown) => {
      await core.stop();
      throw error;
    });
    if (fileSize === core.store.log.fileSize) return;
    await core.stop();
    this.rebuild(fileSize);
  }

  private rebuild(mappedFileSizeCommitLog: number, expiredLog?: ExpiredLog): void {
    this.parts = this.build({ ...this.core.config, mappedFileSizeCommitLog }, expiredLog);
    for (const listener of this.rebuildListeners) listener();
  }

  /**
   * Restarts this slave without its log (docs/internals/replication.md, "Retention"). Every component is built again,
   * so that none needs a way to forget the old log, and the slave takes the same path as a new replica.
   */
  private startOver(fileSize = this.store.log.fileSize): void {
    if (this.isStopping || this.restart !== undefined) return;
    const release = this.host.keepAlive?.();
    const closeLocalPeers = (): void => [...this.localPeers].forEach((peer) => peer.close());
    this.restart = this.replaceParts(fileSize).finally(() => {
      this.restart = undefined;
      closeLocalPeers();
      release?.();
    });
    closeLocalPeers();
  }

  private async replaceParts(fileSize: number): Promise<void> {
    const { log, timers } = this.host;
    const report = (error: unknown): void => log.error({ ...errorFields(error) }, 'failed to start over; retrying');
    const heldFrom = Math.min(this.store.log.heldOffset(), this.store.log.dispatchedOffset());
    // Replication stops first, so that this broker cannot be elected with the log that it is about to discard.
    await this.core.group.stop().catch(report);
    await this.end().catch(report);
    while (!this.isStopping) {
      try {
        this.rebuild(fileSize, { heldFrom });
        this.end = await startAll(this.parts.components);
        return;
      } catch (error) {
        report(error);
        await sleep(timers, START_OVER_RETRY_MS);
      }
    }
  }
}

function unavailable(): RequestRouter {
  const router = new RequestRouter();
  router.intercept(() => ({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'this broker is restarting' }));
  return router;
}

const lifecycleOf = (lifecycleHooks: LifecycleHooks): Lifecycle => ({
  start: async () => lifecycleHooks.start?.(),
  stop: async () => lifecycleHooks.stop?.(),
});
