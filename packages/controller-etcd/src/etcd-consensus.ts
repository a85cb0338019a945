import {
  ConfigError,
  controllerConfig,
  readOptions,
  remotingServerConfig,
  controllerEtcd,
  controllerPeers,
  type ControllerConfig,
  type Options,
  type ControllerPeers,
} from '@batonmq/config';
import type {
  Consensus,
  ConsensusFactory,
  ConsensusStatus,
  ControllerMember,
  ControllerSettings,
  ReplicatedState,
} from '@batonmq/controller';
import { errorFields, type Host } from '@batonmq/host';
import { InterruptibleSleep } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { RemotingClient, type RemotingClientOptions } from '@batonmq/remoting';
import { checkPeers } from './check-peers';
import { Election } from './election';
import type { EtcdClient } from './etcd-client';
import { EtcdError, isTransient } from './etcd-error';
import { EtcdHealth } from './etcd-health';
import { EtcdLog } from './etcd-log';
import { GrpcEtcdClient } from './grpc-etcd-client';
import { PendingRequests, type Pending } from './pending-requests';
import { checkNoRaftStore } from './raft-leftovers';
import { MAX_VALUE_BYTES, keysUnder, type LeaderRecord } from './records';

/** Optional settings of {@link etcdConsensus}. */
export interface EtcdConsensusOptions {
  /** Wraps or replaces the connection to etcd. @internal */
  readonly client?: (configured: EtcdClient) => EtcdClient;
  /** Commands between two snapshots. Default: 1,000. */
  readonly snapshotEveryEntries?: number;
}

/** Polling replaces a watch, which can stall unnoticed and fails after a compaction. */
const POLL_MS = 250;
const RETRY_MS = 50;
/** After a failure that needs an operator. */
const BACKOFF_MS = 2000;
const DEFAULT_TIMEOUT_MS = 5000;
const SNAPSHOT_EVERY = 1000;

/** Creates a factory of {@link EtcdConsensus} from the `controllerEtcd*` keys, for `new Controller`. */
export function etcdConsensus(
  host: Host,
  given: Options<ControllerSettings>,
  options: EtcdConsensusOptions = {},
): ConsensusFactory {
  return (state, sign) => new EtcdConsensus(host, given, options, state, sign);
}

/**
 * `Consensus` on etcd, without local data. One loop does all work, one request at a time: the leader appends the queued
 * proposals as one entry; otherwise the controller reads new entries and the leader key, and campaigns if there is
 * none.
 */
export class EtcdConsensus implements Consensus {
  readonly externalStore = 'etcd';
  private readonly config: ControllerConfig;
  private readonly group: ControllerPeers;
  private readonly etcd: EtcdClient;
  private readonly log: EtcdLog;
  private readonly election: Election;
  private readonly health: EtcdHealth;
  private readonly proposals: PendingRequests<Buffer, Buffer>;
  private readonly reads: PendingRequests<undefined, void>;
  /** Proposals that were sent without a response, and may have been committed. */
  private inDoubt: Pending<Buffer, Buffer>[] = [];
  private readonly listeners = new Set<(status: ConsensusStatus) => void>();
  private announced = '';
  private arePeersChecked = false;
  /** Postpones the next snapshot after one has failed. */
  private snapshotNotBefore = 0;
  private isRunning = false;
  private loop: Promise<void> = Promise.resolve();
  /** Ends early for a new request, or on `stop`. */
  private readonly pause: InterruptibleSleep;

  /** @throws ConfigError CONFIG_INVALID */
  constructor(
    private readonly host: Host,
    given: Options<ControllerSettings>,
    private readonly options: EtcdConsensusOptions,
    state: ReplicatedState,
    private readonly sign?: RemotingClientOptions['sign'],
  ) {
    this.config = readOptions(
      [controllerConfig, remotingServerConfig],
      given,
      'the options of etcdConsensus',
      host.machine,
    );
    this.group = controllerPeers(this.config);
    this.pause = new InterruptibleSleep(host.timers);
    const settings = controllerEtcd(this.config);
    if (settings === undefined) {
      throw new ConfigError('CONFIG_INVALID', 'expected controllerConsensus=etcd, found raft');
    }
    const { controllerEtcdPrefix: prefix, controllerEtcdLeaseSecs: leaseSeconds } = this.config;
    const keys = keysUnder(`${prefix.replace(/\/$/, '')}/${this.group.group}/`);
    const configured = new GrpcEtcdClient(host, settings);
    const etcd = options.client?.(configured) ?? configured;
    this.etcd = etcd;
    const changed = (): void => this.announce();
    this.log = new EtcdLog(host, etcd, keys, state);
    this.election = new Election(host, { etcd, key: keys.leader, self: this.group.self, leaseSeconds, changed });
    this.health = new EtcdHealth(host, leaseSeconds * 1000);
    this.proposals = new PendingRequests(host.timers);
    this.reads = new PendingRequests(host.timers);
  }

  /**
   * Does not wait for etcd: a name server with an embedded controller must serve routes without it.
   * @throws EtcdError RAFT_IN_USE; HostError FILE_NOT_FOUND
   */
  async start(): Promise<void> {
    checkNoRaftStore(this.host, this.config, this.group.selfId);
    await this.etcd.start();
    this.isRunning = true;
    this.loop = this.run();
  }

  /** Revokes the lease, so that another controller takes over without waiting for it. */
  async stop(): Promise<void> {
    this.isRunning = false;
    this.pause.wake();
    await this.loop;
    await this.election.resign();
    await this.etcd.stop();
  }

  async propose(data: Buffer, timeoutMs = DEFAULT_TIMEOUT_MS): Promise<Buffer> {
    if (data.length <= MAX_VALUE_BYTES) return this.enqueue(this.proposals, data, timeoutMs);
    throw new EtcdError('TOO_LARGE', `a command of ${data.length} B, limit ${MAX_VALUE_BYTES} B`);
  }

  async readIndex(timeoutMs = DEFAULT_TIMEOUT_MS): Promise<void> {
    return this.enqueue(this.reads, undefined, timeoutMs);
  }

  /** A leader is always ready: it learns of its election from a read that also brings its state up to date. */
  status(): ConsensusStatus {
    const { writer, leader, term } = this.election;
    const ready = writer !== undefined;
    const role = ready ? 'leader' : leader === undefined ? 'candidate' : 'follower';
    const { appliedIndex, needsNewerRelease } = this.log;
    const { problem } = this.health;
    return {
      role,
      term,
      leaderId: leader?.id,
      ready,
      lastIndex: appliedIndex,
      appliedIndex,
      problem,
      needsNewerRelease,
    };
  }

  onRoleChange(listener: (status: ConsensusStatus) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** The configured peers, and the leader even if it is newer than this controller's configuration. */
  members(): ControllerMember[] {
    const { leader } = this.election;
    const known = [...this.group.peers, ...(leader === undefined ? [] : [leader])];
    return [...new Map(known.map(({ id, address }) => [id, { id, address, learner: false }])).values()];
  }

  metrics(): readonly Metric[] {
    return this.health.metrics();
  }

  private enqueue<Request, Result>(queue: PendingRequests<Request, Result>, request: Request, timeoutMs: number) {
    if (this.election.writer === undefined) throw this.notLeader();
    const result = queue.add(request, timeoutMs);
    this.pause.wake();
    return result;
  }

  private async run(): Promise<void> {
    while (this.isRunning) {
      const { writer } = this.election;
      if (writer === undefined) this.abandonInDoubt();
      const isWrite = writer !== undefined && this.inDoubt.length + this.proposals.size > 0;
      let pauseMs: number;
      try {
        pauseMs = await (isWrite ? this.append(writer) : this.synchronize());
      } catch (error) {
        pauseMs = await this.failed(isWrite ? 'write' : 'read', error);
      }
      if (pauseMs > 0 && this.isRunning) await this.pause.wait(pauseMs);
    }
    this.abandonInDoubt();
  }

  /** @returns the time until the next step, in ms */
  private async append(writer: LeaderRecord): Promise<number> {
    const isRetry = this.inDoubt.length > 0;
    let bytes = 0;
    if (!isRetry) {
      this.inDoubt = this.proposals.take((data) => {
        bytes += data.length;
        return bytes <= MAX_VALUE_BYTES;
      });
    }

    const batch = this.inDoubt;
    const reads = this.reads.peek();
    const commands = batch.map(({ request }) => request);
    const results = await this.log.append(writer, commands);
    this.inDoubt = [];
    this.health.succeeded('write');

    if (results === undefined) {
      const error = new EtcdError(isRetry ? 'OUTCOME_UNKNOWN' : 'DROPPED', 'the leader or the log in etcd has changed');
      for (const proposal of batch) proposal.reject(error);
      return this.synchronize();
    }

    batch.forEach((proposal, at) => proposal.resolve(results[at] as Buffer));
    for (const read of reads) read.resolve();
    await this.snapshotIfDue(writer);
    return this.idleMs();
  }

  /** @returns the time until the next step, in ms */
  private async synchronize(): Promise<number> {
    const { election, health } = this;
    const reads = this.reads.peek();
    const leaderKey = await this.log.catchUp();
    election.observe(leaderKey);
    for (const read of reads) read.resolve();
    if (leaderKey === undefined) {
      await this.campaign();
      return 0;
    }
    // A leader has checked them, unless it is this controller's previous process.
    if (election.leader !== undefined) this.arePeersChecked = true;
    health.succeeded('read');
    const { writer } = election;
    // Without this, a write failure would be reported until the next command, which may be days later.
    if (writer === undefined) health.succeeded('write');
    else if (health.isFailing('write')) await this.probeWrite(writer);
    return this.idleMs();
  }

  private async campaign(): Promise<void> {
    if (!this.arePeersChecked) {
      const client = new RemotingClient(this.host, { sign: this.sign });
      await checkPeers(client, this.group, this.log.appliedIndex).finally(() => client.stop());
      this.arePeersChecked = true;
    }
    await this.election.campaign();
  }

  private probeWrite(writer: LeaderRecord): Promise<void> {
    return this.log.probeWrite(writer).then(
      () => this.health.succeeded('write'),
      (error: unknown) => this.health.failed('write', error),
    );
  }

  private async snapshotIfDue(writer: LeaderRecord): Promise<void> {
    const { snapshotEveryEntries = SNAPSHOT_EVERY } = this.options;
    if (this.log.length < snapshotEveryEntries || this.log.appliedIndex < this.snapshotNotBefore) return;
    try {
      await this.log.saveSnapshot(writer);
    } catch (error) {
      this.snapshotNotBefore = this.log.appliedIndex + Math.ceil(snapshotEveryEntries / 10);
      this.host.log.warn({ ...errorFields(error) }, 'failed to write a snapshot to etcd; retrying later');
    }
  }

  /** @returns the time until the next step, in ms */
  private async failed(access: 'read' | 'write', error: unknown): Promise<number> {
    this.health.failed(access, error);
    if (isTransient(error)) {
      if (!this.health.hasProblem(access)) return RETRY_MS;
      // A leader steps down by its lease. A follower must not name a leader that may be long gone.
      if (this.election.writer === undefined) this.election.observe(undefined);
      return POLL_MS;
    }
    for (const proposal of this.inDoubt.splice(0)) proposal.reject(error);
    if (access === 'write') return RETRY_MS;
    await this.election.resign();
    return BACKOFF_MS;
  }

  private abandonInDoubt(): void {
    for (const proposal of this.inDoubt.splice(0)) {
      proposal.reject(new EtcdError('OUTCOME_UNKNOWN', 'this controller stepped down before etcd responded'));
    }
  }

  private idleMs(): number {
    return this.proposals.size + this.reads.size > 0 ? 0 : POLL_MS;
  }

  private announce(): void {
    const status = this.status();
    const summary = JSON.stringify([status.role, status.term, status.leaderId]);
    if (summary === this.announced) return;
    this.announced = summary;
    if (!status.ready) for (const queue of [this.proposals, this.reads]) queue.rejectAll(this.notLeader());
    for (const listener of this.listeners) listener(status);
  }

  private notLeader(): EtcdError {
    return new EtcdError('NOT_LEADER', `${this.group.selfId} is not the active controller`);
  }
}
