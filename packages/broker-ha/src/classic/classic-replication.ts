import { brokerConfig, defaultsOf, part, type Options } from '@batonmq/config';
import { Scope, errorFields, type Cancel, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient, type RemotingCommand, type Response } from '@batonmq/remoting';
import { checkLog } from '../check-log';
import { ackedOffset } from '../core/ack-rule';
import { ReplicationWaiters, type ReplicatedCallback, type ReplicationOutcome } from '../core/replication-waiters';
import { withDefaults } from '../default-options';
import { HaError } from '../errors';
import type { HaOptions, RoleListener } from '../options';
import type { ReplicaGroup, ReplicationState } from '../replica-group';
import type { ReplicaLog } from '../replica-log';
import { mayTakeFileSize, takeFileSize } from '../replication/master-file-size';
import { fetchHaInfo } from '../replication/master-queries';
import { PlaintextPolicy } from '../replication/plaintext-policy';
import { runtimeInfoBody } from '../reports';
import type { Acceptance } from '../role/mastership';
import { ClassicClient } from './classic-client';
import { ClassicServer } from './classic-server';

/** RocketMQ's keys for master and slave without a controller. Times in ms, sizes in bytes. */
export interface ClassicOptions extends Pick<
  HaOptions,
  | 'haBindAddress'
  | 'haListenPort'
  | 'haTransferBatchSize'
  | 'haFlowControlEnable'
  | 'maxHaTransferByteInSecond'
  | 'haSendHeartbeatInterval'
  | 'haHousekeepingInterval'
  | 'slaveTimeout'
  | 'inSyncReplicas'
  | 'minInSyncReplicas'
  | 'brokerAddr'
  | 'haServerAddr'
> {
  /** SYNC_MASTER: a send waits until `inSyncReplicas` brokers have it, this one included. */
  readonly brokerRole: 'ASYNC_MASTER' | 'SYNC_MASTER' | 'SLAVE';
  /** Above 0 for a slave. Ignored for a master, which always uses 0. */
  readonly brokerId: number;
  /** The master's HA address (`ip:port`). Default: the one that the name servers return. */
  readonly haMasterAddress?: string | undefined;
  /**
   * A send waits only for as many brokers as are in sync, and is rejected if those are fewer than `minInSyncReplicas`.
   */
  readonly enableAutoInSyncReplicas: boolean;
  /** A connected slave is in sync while it lags by less than this. */
  readonly haMaxGapNotInSync: number;
}

const ROLE_KEYS = ['brokerRole', 'brokerId', 'enableAutoInSyncReplicas', 'haMaxGapNotInSync'] as const;
const MAX_WAITING = 1 << 20;
const EXPIRE_EVERY_MS = 20;
const RETRY_DELAY_MS = 500;

/**
 * Master-slave replication with configured roles, as in RocketMQ 4, or 5 without a controller. There is no failover: if
 * the master dies, its slaves keep serving reads.
 * @source DefaultHAService
 */
export class ClassicReplication implements ReplicaGroup {
  private readonly options: ClassicOptions;
  private readonly server: ClassicServer;
  private readonly client: ClassicClient;
  private readonly plaintextPolicy: PlaintextPolicy;
  private readonly waiters = new ReplicationWaiters();
  private readonly cancels: Cancel[] = [];
  private listener: RoleListener | undefined;
  private role: ReplicationState['role'] = 'none';
  private masterAddress = '';
  private notifying: Promise<void> = Promise.resolve();
  /** Sends that end at or below it are acknowledged. */
  private ackedEnd: number;
  private stopped = false;

  /** @throws HaError HA_BAD_LOG; HA_ROLE if a slave's `brokerId` is not positive */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'network' | 'log'>,
    given: Options<ClassicOptions> & Pick<ClassicOptions, 'brokerAddr' | 'haServerAddr'>,
    private readonly log: ReplicaLog,
    remoting: Pick<RemotingClient, 'invoke'>,
  ) {
    checkLog(log);
    const options = withDefaults(given, defaultsOf(part(brokerConfig, 'roles', ROLE_KEYS)), false);
    this.options = options;
    const { brokerRole, brokerId } = options;
    if (this.isSlave && brokerId <= 0) {
      throw new HaError('HA_ROLE', `brokerRole=${brokerRole} with brokerId=${brokerId}`, {
        hint: 'give each slave a unique brokerId above 0',
      });
    }
    this.ackedEnd = this.waitsForSlaves ? -1 : Infinity;
    this.server = new ClassicServer(
      host,
      options,
      log,
      () => this.slavesChanged(),
      (slave) => this.isNeeded(slave),
    );
    this.plaintextPolicy = new PlaintextPolicy(host.network, remoting);
    this.client = new ClassicClient(
      host,
      options,
      log,
      (ha) => this.plaintextPolicy.securityForClassic(ha, this.masterAddress),
      (ha) => this.takesFileSize(remoting, ha),
    );
  }

  setRoleListener(listener: RoleListener): void {
    this.listener = listener;
  }

  allowPlainText(isAllowed: (address: string) => boolean): void {
    this.server.plainFrom = isAllowed;
    this.plaintextPolicy.isAllowed = isAllowed;
  }

  trustOnly(isTrusted: (remote: string) => boolean): void {
    this.server.isTrusted = isTrusted;
  }

  /**
   * Resolves when a master accepts sends, or when a slave has started connecting.
   * @throws HostError ADDRESS_IN_USE; HaError HA_NO_LISTENER
   */
  async start(): Promise<void> {
    const { listener, host, log, options } = this;
    if (listener === undefined) {
      throw new HaError('HA_NO_LISTENER', 'no role listener is set', {
        hint: 'set a RoleListener before calling start()',
      });
    }

    listener.identified?.(this.ownId);
    if (this.isSlave) {
      this.notifySlaveRole();
      await this.notifying;
      if (options.haMasterAddress) this.client.setAddress(options.haMasterAddress);
      this.client.start();
      return;
    }

    if (options.brokerRole === 'SYNC_MASTER' && !this.waitsForSlaves) {
      host.log.warn(
        { inSyncReplicas: options.inSyncReplicas, hint: 'set inSyncReplicas=2' },
        'SYNC_MASTER waits for no slave',
      );
    }

    await this.server.start();
    this.cancels.push(
      log.onAppended((written) => this.server.appended(written)),
      host.timers.every(EXPIRE_EVERY_MS, () => this.waiters.size > 0 && this.waiters.expire(host.clock.monotonicMs())),
    );

    const scope = new Scope(host, 'master');
    this.cancels.push(() => scope.end());
    await listener.becomeMaster(0, scope);
    this.role = 'master';
  }

  /** Fails the sends that wait for replication and closes all HA connections. Idempotent. */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    for (const cancel of this.cancels.splice(0)) cancel();
    this.waiters.failAll('not-master');
    await this.client.stop();
    await this.server.stop();
    await this.notifying;
  }

  /** The TCP port of the HA server. */
  get haPort(): number {
    return this.server.port;
  }

  /** The current role and log offsets (bytes). Without a controller, epochs are 0 and the SyncStateSet is empty. */
  state(): ReplicationState {
    const { role, log, options, masterAddress } = this;
    return {
      role,
      brokerControllerId: this.ownId,
      masterEpoch: 0,
      masterAddress: role === 'master' ? options.brokerAddr : masterAddress,
      masterBrokerId: role === 'none' ? -1 : 0,
      syncStateSet: [],
      syncStateSetEpoch: 0,
      confirmOffset: log.confirmOffset(),
      maxOffset: log.maxOffset(),
      transferring: this.client.transferring,
      controllerLeader: undefined,
      waiting: this.waiters.size,
    };
  }

  canAccept(): Acceptance {
    if (this.isSlave || this.stopped) return 'not-master';
    return this.adaptsToSlaves && this.inSyncCount < this.options.minInSyncReplicas ? 'not-enough-in-sync' : 'ok';
  }

  onReplicated(endOffset: number, callback: ReplicatedCallback): void {
    if (this.canAccept() === 'not-master') return callback('not-master');
    // An append can put a silent slave out of sync.
    if (this.adaptsToSlaves) this.slavesChanged();
    if (endOffset <= this.ackedEnd) return callback('ok');
    if (this.waiters.size >= MAX_WAITING) return callback('timeout');
    this.waiters.add(endOffset, this.host.clock.monotonicMs() + this.options.slaveTimeout, callback);
  }

  async replicateToAll(_start: number, end: number): Promise<ReplicationOutcome> {
    const hasSlaves = (): boolean => this.server.slaves.length >= this.options.inSyncReplicas - 1;
    if (!hasSlaves()) return 'ok';
    const outcome = await new Promise<ReplicationOutcome>((resolve) => this.onReplicated(end, resolve));
    return outcome === 'timeout' && !hasSlaves() ? 'ok' : outcome;
  }

  setHaAddress(haAddress: string, masterAddress = ''): void {
    if (!this.isSlave) return;
    if (!this.options.haMasterAddress) this.client.setAddress(haAddress);
    if (masterAddress === '' || masterAddress === this.masterAddress) return;
    this.masterAddress = masterAddress;
    this.notifySlaveRole();
  }

  handleRoleChanged(): Response {
    return {
      code: ResponseCode.SYSTEM_ERROR,
      remark: 'this broker is not in controller mode; its role is set by configuration',
    };
  }

  exchangeHaInfo(_request: RemotingCommand): Response {
    if (this.isSlave) {
      return { code: ResponseCode.SUCCESS, header: Requests.ExchangeBrokerHaInfo.header.encode({ haTls: true }) };
    }
    const { haServerAddr: masterHaAddress, brokerAddr: masterAddress } = this.options;
    const header = {
      masterHaAddress,
      masterAddress,
      masterFlushOffset: this.log.maxOffset(),
      commitLogFileSize: this.log.fileSize,
      haTls: true,
    };
    return { code: ResponseCode.SUCCESS, header: Requests.ExchangeBrokerHaInfo.header.encode(header) };
  }

  /** @returns whether this slave starts over with its master's size of log files @throws RemotingError */
  private async takesFileSize(remoting: Pick<RemotingClient, 'invoke'>, haAddress: string): Promise<boolean> {
    if (!mayTakeFileSize(this.log, this.listener)) return false;
    // With `haMasterAddress`, no name server may have named the master yet. Its port is usually the one before.
    const address = this.masterAddress || haAddress.replace(/(?<=:)\d+$/, (port) => String(Number(port) - 1));
    const master = await fetchHaInfo(remoting, address);
    return !this.stopped && takeFileSize(this.log, this.listener, master);
  }

  epochCache(): undefined {
    return undefined;
  }

  runtimeInfo(): Buffer {
    const { client, server, log } = this;
    const maxOffset = log.maxOffset();
    const links = server.slaves.map((slave) => ({ slave, inSync: this.isInSync(slave) }));
    return runtimeInfoBody(this.host.clock, {
      master: !this.isSlave,
      maxOffset,
      inSyncSlaves: links.filter(({ inSync }) => inSync).length,
      links,
      haAddress: client.address,
      link: this.isSlave ? client : undefined,
    });
  }

  private get ownId(): number {
    return this.isSlave ? this.options.brokerId : 0;
  }

  private get isSlave(): boolean {
    return this.options.brokerRole === 'SLAVE';
  }

  private get waitsForSlaves(): boolean {
    return this.options.brokerRole === 'SYNC_MASTER' && this.options.inSyncReplicas >= 2;
  }

  private get adaptsToSlaves(): boolean {
    return this.options.enableAutoInSyncReplicas && this.waitsForSlaves;
  }

  private isInSync({ ack }: { readonly ack: number }): boolean {
    return this.log.maxOffset() - ack < this.options.haMaxGapNotInSync;
  }

  /** Whether sends wait for this slave, or lack slaves that are in sync. */
  private isNeeded(slave: { readonly ack: number }): boolean {
    return this.waitsForSlaves && (this.isInSync(slave) || this.inSyncCount < this.requiredCopies);
  }

  /** Including the master. */
  private get inSyncCount(): number {
    return 1 + this.server.slaves.filter((slave) => this.isInSync(slave)).length;
  }

  /** The brokers that must have a message, including the master. @source CommitLog.calcNeedAckNums */
  private get requiredCopies(): number {
    const { inSyncReplicas, minInSyncReplicas } = this.options;
    if (!this.adaptsToSlaves) return inSyncReplicas;
    return Math.max(minInSyncReplicas, Math.min(inSyncReplicas, this.inSyncCount));
  }

  private slavesChanged(): void {
    if (!this.waitsForSlaves) return;
    const rule = { allAckInSyncStateSet: false, inSyncReplicas: this.requiredCopies, minInSyncReplicas: 1 };
    const acks = this.server.slaves.map(({ ack }) => ack);
    this.ackedEnd = Math.max(this.ackedEnd, ackedOffset(rule, this.log.maxOffset(), acks));
    this.waiters.resolveUpTo(this.ackedEnd);
  }

  /** Calls `becomeSlave` serially. Each call is retried until it succeeds or the master address changes. */
  private notifySlaveRole(): void {
    const { masterAddress } = this;
    this.notifying = this.notifying.then(async () => {
      while (!this.stopped && masterAddress === this.masterAddress) {
        try {
          await this.listener?.becomeSlave(masterAddress === '' ? -1 : 0, masterAddress, 0);
          this.role = masterAddress === '' ? 'none' : 'slave';
          return;
        } catch (error) {
          this.host.log.error({ ...errorFields(error) }, 'failed to switch to the slave role; retrying');
          await sleep(this.host.timers, RETRY_DELAY_MS);
        }
      }
    });
  }
}
