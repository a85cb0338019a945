import {
  brokerAddresses,
  brokerConfig,
  part,
  readOptions,
  remotingServerConfig,
  storePaths,
  type BrokerConfig,
  type Options,
} from '@batonmq/config';
import { startAll, type Cancel, type Host, type Lifecycle } from '@batonmq/host';
import {
  RemotingClient,
  RemotingServer,
  RequestCode,
  ResponseCode,
  type RequestInterceptor,
  type Sign,
} from '@batonmq/remoting';
import { withAdmission } from '@batonmq/host/internals';
import { TUNING_KEYS } from './default-options';
import { HaError } from './errors';
import type { ReplicationState } from './replica-group';
import type { ReplicaLog } from './replica-log';
import { ReplicationService } from './replication-service';

const REQUIRED_KEYS = ['brokerName', 'controllerAddr', 'storePathRootDir'] as const;
const KEYS = [
  ...REQUIRED_KEYS,
  ...TUNING_KEYS,
  'brokerIP1',
  'listenPort',
  'haListenPort',
  'fetchControllerAddrByDnsLookup',
  'haContinueWhenCutOff',
  'haLateSlaveMs',
  'haStalledSlaveMs',
  'haTruncateBelowConfirm',
] as const;

/**
 * A broker's keys, as far as they concern replication. Replicas with the same `brokerName` form a group. Each keeps its
 * id and its epochs in its own `storePathRootDir`, and is reached at `brokerIP1`, on `listenPort` and the port after
 * it. The defaults are a broker's, so a failover loses no acknowledged write.
 */
export type ReplicaOptions = Pick<BrokerConfig, (typeof REQUIRED_KEYS)[number]> &
  Options<Pick<BrokerConfig, (typeof KEYS)[number]> & { bindAddress: string }>;

/** Access control; see `controllerAccess` in `@batonmq/auth`. */
export interface ReplicaAccess {
  /** Checks each request that this replica receives. */
  readonly interceptor?: RequestInterceptor | undefined;
  /** Signs each request that this replica sends. */
  readonly sign?: Sign | undefined;
}

/** How long a stopping master waits for its slaves, and then for the election of its successor. */
const STEP_DOWN_MS = 2000;

/**
 * One member of a group that replicates your own log, and fails over with the help of a controller. It composes a
 * `ReplicationService` with the port on which controllers and other replicas reach it.
 * @example
 * const replica = new Replica(host, { brokerName: 'journal', controllerAddr, storePathRootDir }, log);
 * await replica.start();
 * if (replica.state().role === 'master') await replica.write(() => log.add('hello'));
 */
export class Replica implements Lifecycle {
  private readonly host: Host;
  private readonly service: ReplicationService;
  private readonly components: readonly Lifecycle[];
  private stopComponents: (() => Promise<void>) | undefined;
  private stopping: Promise<void> | undefined;

  /** @throws ConfigError for an unknown key or an invalid value; HaError HA_BAD_OPTION, HA_BAD_LOG */
  constructor(
    baseHost: Host,
    options: ReplicaOptions,
    private readonly log: ReplicaLog,
    access: ReplicaAccess = {},
  ) {
    const host = withAdmission(baseHost, options, { servesMessages: false });
    this.host = host;
    const config = readKeys(host, options);
    const addresses = brokerAddresses({ ...config, brokerIP2: config.brokerIP1 });
    const paths = storePaths({
      ...config,
      storePathCommitLog: undefined,
      storePathEpochFile: undefined,
      storePathBrokerIdentity: undefined,
    });

    const client = new RemotingClient(host, { sign: access.sign });
    const server = new RemotingServer(host, { host: config.bindAddress, port: config.listenPort });
    const service = new ReplicationService(
      host,
      {
        ...config,
        brokerAddr: addresses.address,
        haServerAddr: addresses.haAddress,
        haBindAddress: addresses.haBindAddress,
        haListenPort: addresses.haPort,
        storePathEpochFile: paths.epochFile,
        storePathBrokerIdentity: paths.brokerIdentity,
        // The watchdog would fail over sooner than a custom heartbeat timeout asks for.
        watchdogProbeFile: options.controllerHeartBeatTimeoutMills === undefined ? `${paths.root}/pulse` : undefined,
      },
      log,
      client,
      // `write` asks the service each time, so a role change leaves nothing to do here.
      { becomeMaster: async () => {}, becomeSlave: async () => {}, port: server },
    );
    // Only Java brokers cannot prove their identity, and they cannot hold this log.
    service.trustOnly(() => false);

    if (access.interceptor !== undefined) server.router.intercept(access.interceptor);
    server.handle(RequestCode.NOTIFY_BROKER_ROLE_CHANGED, (request) => service.handleRoleChanged(request));
    server.handle(RequestCode.EXCHANGE_BROKER_HA_INFO, (request) => service.exchangeHaInfo(request));
    server.handle(RequestCode.TRANSFER_MASTERSHIP, (request) => service.transferMastership(request));
    server.handle(RequestCode.GET_BROKER_EPOCH_CACHE, () => ({
      code: ResponseCode.SUCCESS,
      body: service.epochCache(),
    }));
    server.handle(RequestCode.GET_BROKER_HA_STATUS, () => ({
      code: ResponseCode.SUCCESS,
      body: service.runtimeInfo(),
    }));

    const prepare = async (): Promise<void> => {
      host.files.makeDirs(paths.root);
      service.checkIdentity();
    };
    this.service = service;
    this.components = [{ start: prepare, stop: () => client.stop() }, server, service];
  }

  /**
   * Resolves when both ports listen. The role follows once a controller has responded; see `onRoleChange`.
   * @throws HostError ADDRESS_IN_USE; HaError HA_IDENTITY_MISMATCH if the directory belongs to another group
   */
  async start(): Promise<void> {
    if (this.stopping !== undefined) {
      throw new HaError('HA_STOPPED', 'a replica cannot start after stop()', { hint: 'construct a new Replica' });
    }
    this.stopComponents = await startAll(this.components, this.host.log);
  }

  /**
   * Rejects new writes, hands the master role to a slave if there is one, and closes the ports. The log stays open.
   * Idempotent.
   */
  stop(): Promise<void> {
    this.stopping ??= this.service.retire(STEP_DOWN_MS).then(() => this.stopComponents?.());
    return this.stopping;
  }

  /** The role, the epoch, the master's address and the offsets of the log. */
  state(): ReplicationState {
    return this.service.state();
  }

  /** See `ReplicationService.onRoleChange`. */
  onRoleChange(listener: (state: ReplicationState) => unknown): Cancel {
    return this.service.onRoleChange(listener);
  }

  /**
   * Appends on the master, and resolves once the group has the record as the settings require.
   * @param append must add whole records to the log before it returns. It is not called if the write is rejected.
   *   If the log refuses the record, return its `{ status, reason }`, as `MessageStore.put` does, or throw.
   * @returns the end offset of the record
   * @throws HaError HA_NOT_MASTER, HA_NOT_ENOUGH_IN_SYNC or HA_APPEND_REFUSED: nothing was appended.
   *   HA_OUTCOME_UNKNOWN: the record was appended, and may or may not be kept, so a retry can duplicate it.
   */
  async write(append: () => unknown): Promise<number> {
    const { log, service } = this;
    const acceptance = this.stopping === undefined ? service.canAccept() : 'not-master';
    if (acceptance === 'not-master') {
      const hint = `write to the master, which was last known at ${service.state().masterAddress || 'no address'}`;
      throw new HaError('HA_NOT_MASTER', 'this replica does not accept writes now', { hint });
    }
    if (acceptance === 'not-enough-in-sync') {
      throw new HaError('HA_NOT_ENOUGH_IN_SYNC', 'fewer replicas than minInSyncReplicas are in sync', {
        hint: 'start the other replicas',
      });
    }

    const start = log.maxOffset();
    const result = append();
    const end = log.maxOffset();
    if (end <= start) throw notAppended(result);

    // A log with `durableOffset` reports no power loss, so the master's own copy counts only once it is synced.
    const [outcome] = await Promise.all([service.whenReplicated(end), log.durableOffset && log.sync()]);
    if (outcome === 'ok') return end;

    const why =
      outcome === 'timeout'
        ? 'the slaves did not acknowledge it within slaveTimeout'
        : 'this replica is no longer the master';
    throw new HaError('HA_OUTCOME_UNKNOWN', `the record that ends at ${end} may be lost: ${why}`, {
      hint: 'write it again',
    });
  }
}

/** @param result what the argument of `write` has returned */
function notAppended(result: unknown): HaError {
  const { status, reason } = (result ?? {}) as { readonly status?: unknown; readonly reason?: unknown };
  if (typeof status === 'string' && typeof reason === 'string') {
    return new HaError('HA_APPEND_REFUSED', `the log refused the record with ${status}: ${reason}`, { cause: result });
  }
  return new HaError('HA_BAD_LOG', 'the log did not grow', {
    hint: "the argument of write must append synchronously, and return the log's result if it refuses the record",
  });
}

function readKeys(host: Host, options: ReplicaOptions) {
  const schemas = [part(brokerConfig, 'replica', KEYS), part(remotingServerConfig, 'server', ['bindAddress'])] as const;
  const config = readOptions(schemas, options, 'the options of Replica', host.machine);
  const missing = REQUIRED_KEYS.find((key) => !options[key]);
  if (missing !== undefined) throw new HaError('HA_BAD_OPTION', `expected the option ${missing}, found none`);
  if (config.listenPort === 0) {
    throw new HaError('HA_BAD_OPTION', 'expected a listenPort to advertise, found 0', {
      hint: 'take one from freePorts of @batonmq/host',
    });
  }
  return config;
}
