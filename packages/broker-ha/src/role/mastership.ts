import { ROCKETMQ_NOT_CAUGHT_UP_MS } from '@batonmq/config';
import { errorFields, type Host, type Scope } from '@batonmq/host';
import { promisesCopies, requiredMembers } from '../core/ack-rule';
import { ConfirmBarriers } from '../core/confirm-barriers';
import { confirmLimit, waitsForDisk } from '../core/confirm-limit';
import { Lease, LEASE_CHECK_INTERVAL_MS, type Contact } from '../core/lease';
import { OverdueWrites } from '../core/overdue-writes';
import { ReplicationWaiters, type ReplicatedCallback, type ReplicationOutcome } from '../core/replication-waiters';
import {
  SyncStateSet,
  type MastershipStart,
  type Proposal,
  type ProposalOutcome,
  type RecordedSet,
} from '../core/sync-state-set';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import type { SlaveListener } from '../replication/ha-server';

export interface MastershipPorts {
  /** Asks the controller for a set. Never throws. */
  propose(proposal: Proposal): Promise<ProposalOutcome>;
  /** See `FitnessMonitor.mayContinueAlone`. */
  mayContinueAlone(): Promise<boolean>;
  /** Polls the controller immediately. */
  readSoon(): void;
  /** A live view, whose getters read the clock only when they are needed. */
  readonly contact: Contact;
  /** The connection to a member has closed, perhaps because that member was elected. */
  connectionClosed(): void;
  /** Syncs the log on behalf of acknowledgements, which wait for it. */
  syncForAcks(): Promise<void>;
  /** Whether that leader is the only voter among the controllers. */
  isOnlyVoter(): boolean;
  /** The highest epoch in the logs of the other replicas that respond; -1 if none does. Never throws. */
  highestEpochOfReplicas(): Promise<number>;
  /** See `RoleListener.withdrawnChanged`. */
  withdrawnChanged(isWithdrawn: boolean): void;
  /** See `RoleListener.syncStateSetChanged`. */
  syncStateSetChanged(ids: readonly number[], setEpoch: number): void;
  /** Confirm offset or epoch changed. */
  notifySlaves(): void;
}

/** Whether a send may be appended. `not-enough-in-sync`: the SyncStateSet is smaller than `minInSyncReplicas`. */
export type Acceptance = 'ok' | 'not-master' | 'not-enough-in-sync';

/** Interval of the periodic SyncStateSet check. */
const CHECK_INTERVAL_MS = 200;
const MAX_WAITING = 1 << 20;
const DEFAULT_STALLED_MS = 600;
const CUT_OFF =
  'the master reaches neither a controller nor every member of its SyncStateSet; start or reconnect either; ' +
  'if the controllers are lost for good, start empty ones at the same addresses, and do not restart the master';

/**
 * One period as master: tracks slaves, proposes SyncStateSet changes, advances the confirm offset and completes sends.
 * It spans re-elections of the same broker, and does nothing once its scope has ended.
 */
export class Mastership implements SlaveListener {
  readonly set: SyncStateSet;
  /** The end of the log when each pause began. */
  private readonly pauses = new Map<Scope, number>();
  private readonly waiters = new ReplicationWaiters();
  private readonly barriers = new ConfirmBarriers();
  private readonly overdueWrites = new OverdueWrites(CHECK_INTERVAL_MS);
  /** See `SyncStateSet.takeProposal`. */
  private overdueOffset = -1;
  private accepting = false;
  /** A new epoch of this mastership is being accepted. */
  private renewing = false;
  /** Offset covered by the last sync that this class requested. */
  private durable = -1;
  private syncing = false;
  private isDeadlineArmed = false;
  private readonly lease: Lease;
  private lastCutOffReason: string | undefined;
  private isProbing = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log' | 'halt'>,
    readonly scope: Scope,
    private readonly options: HaOptions,
    private readonly log: ReplicaLog,
    private readonly ports: MastershipPorts,
  ) {
    this.lease = new Lease(options);
    this.set = new SyncStateSet({
      allAckInSyncStateSet: options.allAckInSyncStateSet,
      inSyncReplicas: options.inSyncReplicas,
      get minInSyncReplicas() {
        return options.minInSyncReplicas;
      },
      get maxNotCaughtUpMs() {
        return options.haMaxTimeSlaveNotCatchup ?? ROCKETMQ_NOT_CAUGHT_UP_MS;
      },
      stalledMs: options.haStalledSlaveMs ?? DEFAULT_STALLED_MS,
      lateMs: options.haLateSlaveMs ?? 150,
    });
  }

  get waiting(): number {
    return this.waiters.size;
  }

  /** Whether it has begun to accept sends, and has not been fenced. A pause does not change this. */
  get isActive(): boolean {
    return this.accepting;
  }

  get isPaused(): boolean {
    return this.pauses.size > 0;
  }

  /** During a renewal, the controller may already have made this broker the only member. */
  get hasHealthySuccessor(): boolean {
    return !this.renewing && this.set.hasHealthySuccessor(this.now());
  }

  /** Enters the master role without accepting sends yet. A sole member confirms its whole log. */
  begin(start: Omit<MastershipStart, 'nowMs'>): void {
    const { scope } = this;
    this.set.begin({ ...start, nowMs: this.now() }, false);
    // The unconfirmed tail of a restarted master may contain ranges that were passed to `replicateToAll`.
    if (start.confirm < start.written) this.barriers.add(start.confirm, start.written);
    scope.timers.every(Math.min(CHECK_INTERVAL_MS, this.options.checkSyncStateSetPeriod), () => this.check());
    if (this.options.hasDefaultAcks === true) scope.timers.every(CHECK_INTERVAL_MS, () => this.checkOverdue());
    scope.timers.every(LEASE_CHECK_INTERVAL_MS, () => this.checkLease());
    const unsubscribe = this.log.onDurable?.(() => this.settle());
    scope.onEnd(() => {
      unsubscribe?.();
      this.fence();
      if (this.lease.shouldWithdraw) this.ports.withdrawnChanged(false);
    });
    this.settle();
  }

  /** Call before accepting a new epoch, which shrinks the set to this broker. */
  beginRenewal(): void {
    this.renewing = true;
  }

  /** Starts a new epoch without interrupting sends. */
  renew(start: Omit<MastershipStart, 'nowMs'>): void {
    this.renewing = false;
    for (const pause of this.pauses.keys()) pause.end();
    this.set.begin({ ...start, nowMs: this.now() }, true);
    this.settle();
    this.check();
  }

  /** From now on sends are accepted. */
  acceptSends(): void {
    this.accepting = true;
  }

  /**
   * Accepts no further sends until the result has ended, but completes those in progress. The pause also ends with this
   * mastership, or when it is renewed.
   */
  pause(): Scope {
    const pause = this.scope.child('handing over');
    this.pauses.set(pause, this.log.maxOffset());
    pause.onEnd(() => this.pauses.delete(pause));
    return pause;
  }

  /** Immediately stops accepting and acknowledging sends. Slaves are still tracked. */
  fence(): void {
    this.accepting = false;
    this.barriers.fail();
    this.waiters.failAll('not-master');
  }

  canAccept(): Acceptance {
    if (!this.accepting || this.isPaused || this.isCutOff()) return 'not-master';
    return this.set.enough() ? 'ok' : 'not-enough-in-sync';
  }

  /** See `ReplicaGroup.cutOffReason`. */
  cutOffReason(): string | undefined {
    if (!this.lease.isContinuing && !this.isCutOff()) return undefined;
    if (this.lease.hasSuccessor) return 'the master has been replaced, and reaches no controller';
    if (this.lease.isContinuing || !this.lease.isContinuingPossible) return CUT_OFF;
    return `${CUT_OFF}; or set haContinueWhenCutOff=true on the master, which loses the sends if it has been replaced`;
  }

  /** See `ReplicaGroup.timeoutReason`. */
  timeoutReason(): string | undefined {
    const isShrinking = this.set.mayHaveShrunk && this.ports.contact.msSinceContact > this.options.slaveTimeout;
    return isShrinking ? CUT_OFF : undefined;
  }

  /** See {@link ConfirmBarriers}. Call in the tick in which the range was appended. */
  replicateToAll(start: number, end: number): Promise<ReplicationOutcome> {
    return new Promise((resolve) => {
      this.barriers.add(start, end, resolve);
      if (!this.accepting) this.barriers.fail();
    });
  }

  whenReplicated(endOffset: number): Promise<ReplicationOutcome> {
    return new Promise((resolve) => this.onReplicated(endOffset, resolve));
  }

  /** Callback form of `whenReplicated`. Calls back synchronously if the outcome is known. */
  onReplicated(endOffset: number, callback: ReplicatedCallback): void {
    if (!this.accepting) return callback('not-master');
    if (endOffset <= this.acked()) return callback('ok');
    if (this.waiters.size >= MAX_WAITING) return callback('timeout');
    this.waiters.add(endOffset, this.now() + this.options.slaveTimeout, callback);
    this.armDeadline();
    if (waitsForDisk(this.set, this.renewing)) this.settle();
  }

  /** Records the new end of the written log. */
  appended(written: number): void {
    this.set.appended(written);
    this.settle();
  }

  /** A set read from the controller. @param readSentMs when the read was sent */
  adopt(recorded: RecordedSet, readSentMs?: number): void {
    if (this.set.adopt(recorded, readSentMs)) this.adopted();
    this.settle();
    this.check();
  }

  connected(slaveId: number, link: number, learner: boolean, advertisedEnd: number): void {
    this.set.connected(slaveId, link, learner, advertisedEnd);
  }

  /**
   * A member, a slave that is joining, or any slave while the set is too small for sends. That includes learners,
   * because an empty replica connects as one until it is complete.
   */
  isNeeded(slaveId: number): boolean {
    return this.set.union.includes(slaveId) || this.set.ids.length < requiredMembers(this.options);
  }

  sent(slaveId: number, link: number, sent: number): void {
    this.set.sent(slaveId, link, sent, this.set.written, this.now());
  }

  reported(slaveId: number, link: number, offset: number): boolean {
    if (!this.set.report(slaveId, link, offset, this.now())) return false;
    this.settle();
    if (this.set.hasJoiningReplicas) this.check();
    return true;
  }

  closed(slaveId: number, link: number): void {
    this.set.closed(slaveId, link);
    if (this.set.union.includes(slaveId)) this.ports.connectionClosed();
    this.settle();
    this.check();
  }

  private isCutOff(): boolean {
    return this.lease.isCutOff(this.ports.contact.msSinceContact, this.hasTimedOutMember);
  }

  private readonly hasTimedOutMember = (): boolean => this.set.hasSilentMember(this.now(), this.options.slaveTimeout);

  private checkLease(): void {
    const { lease, ports } = this;
    const wasWithdrawn = lease.shouldWithdraw;
    const hasSilentMember = this.set.hasSilentMember(this.now(), this.options.haStalledSlaveMs ?? DEFAULT_STALLED_MS);
    const { msSinceContact, hasSeenClose } = ports.contact;
    lease.check({ msSinceContact, hasSeenClose, isOnlyVoter: ports.isOnlyVoter(), hasSilentMember }, this.isCutOff());
    if (lease.needsProbe && !this.isProbing) this.scope.spawn('look for a successor', () => this.probeReplicas());
    const reason = this.cutOffReason();
    if (reason !== undefined && reason !== this.lastCutOffReason) {
      const fields = { set: this.set.union, reason };
      this.host.log.warn(
        fields,
        lease.isContinuing ? 'acknowledging sends alone (haContinueWhenCutOff)' : 'rejecting sends',
      );
    }
    this.lastCutOffReason = reason;
    if (lease.shouldWithdraw !== wasWithdrawn) ports.withdrawnChanged(lease.shouldWithdraw);
    this.settle();
  }

  private async probeReplicas(): Promise<void> {
    this.isProbing = true;
    const epoch = await this.scope.wait(this.ports.highestEpochOfReplicas());
    this.isProbing = false;
    this.lease.probed(epoch > this.set.masterEpoch);
  }

  private settle(): void {
    if (this.scope.hasEnded) return;
    const { ackedOffset, confirmOffset: safe, written } = this.set;
    if (ackedOffset > safe || safe > written) {
      this.host.halt(`expected acknowledged <= confirmed <= written, found ${ackedOffset}, ${safe}, ${written}`);
    }

    if (this.barriers.limit !== Infinity) {
      this.barriers.truncate(this.log.maxOffset());
      // While the confirm offset is held, the members are too few, so it is not enough that they all have a range.
      this.barriers.release(Math.min(this.set.replicatedToAll(), safe));
    }

    const confirmOffset = Math.min(
      confirmLimit(this.set, this.lease, this.ports.contact),
      this.barriers.limit,
      this.log.durableOffset?.() ?? Infinity,
    );
    if (confirmOffset > this.log.confirmOffset()) {
      this.log.setConfirmOffset(confirmOffset);
      this.ports.notifySlaves();
    }

    if (this.waiters.size === 0) return;
    this.waiters.resolveUpTo(this.acked());
    if (this.waiters.size > 0 && waitsForDisk(this.set, this.renewing) && this.set.ackedOffset > this.durable) {
      this.syncForAcks();
    }
  }

  /** Offset up to which sends may be acknowledged now. */
  private acked(): number {
    if (!this.isPaused) return this.ackedByRule();
    // A pause stops sends, but consumers still cause records, such as FIFO locks. The successor may be elected without
    // those, because it had caught up before. So they are acknowledged only when every member has them.
    const handedOver = Math.max(Math.min(...this.pauses.values()), this.set.replicatedToAll());
    return Math.min(this.ackedByRule(), handedOver);
  }

  private ackedByRule(): number {
    const { set } = this;
    const synced = waitsForDisk(set, this.renewing) ? this.durable : Infinity;
    return Math.min(set.ackedOffset, confirmLimit(set, this.lease, this.ports.contact), synced);
  }

  /** A failed sync is retried at the next periodic check. */
  private syncForAcks(): void {
    if (this.syncing) return;
    this.syncing = true;
    this.scope.spawn('sync the log; acknowledgements are delayed', async () => {
      await this.makeDurable().finally(() => {
        this.syncing = false;
      });
      this.settle();
    });
  }

  private async makeDurable(): Promise<void> {
    const { written } = this.set;
    await this.scope.wait(this.ports.syncForAcks());
    this.durable = Math.max(this.durable, written);
  }

  private armDeadline(): void {
    if (this.isDeadlineArmed) return;
    this.isDeadlineArmed = true;
    const delay = Math.max(1, this.waiters.firstDeadline() - this.now());
    this.scope.timers.after(delay, () => {
      this.isDeadlineArmed = false;
      this.settle();
      this.waiters.expire(this.now());
      if (this.waiters.size > 0) this.armDeadline();
    });
  }

  private checkOverdue(): void {
    const offset = this.overdueWrites.sample(this.set.written);
    this.overdueOffset = this.options.haMaxTimeSlaveNotCatchup === undefined ? offset : -1;
    if (this.overdueOffset > this.set.confirmOffset) this.check();
  }

  private check(): void {
    const proposal = this.set.takeProposal(this.now(), this.overdueOffset);
    this.settle();
    if (proposal !== undefined) this.scope.spawn('change the SyncStateSet', () => this.send(proposal));
  }

  private async send(proposal: Proposal): Promise<void> {
    const before = this.set.epoch;
    const outcome = await this.propose(proposal);
    this.scope.throwIfEnded();
    this.host.log.info(
      { wanted: proposal.ids, base: proposal.baseSetEpoch, late: this.set.lateIds, outcome: outcome.kind },
      'SyncStateSet change',
    );
    this.set.proposalCompleted(proposal, outcome, this.now());
    if (this.set.epoch !== before) this.adopted();
    if (outcome.kind !== 'accepted') this.ports.readSoon();
    this.settle();
    this.check();
  }

  /** Syncs before a shrink, because the copies on removed members no longer count (`lazy-flush`). */
  private async propose(proposal: Proposal): Promise<ProposalOutcome> {
    const isAllowed = this.leavesNoSuccessor(proposal) ? this.ports.mayContinueAlone() : undefined;
    try {
      if (proposal.syncedOffset !== undefined) await this.makeDurable();
    } catch (error) {
      this.scope.throwIfEnded();
      this.host.log.error({ ...errorFields(error) }, 'failed to sync the log; not shrinking the SyncStateSet');
      return { kind: 'rejected' };
    }
    if (isAllowed !== undefined && !(await this.scope.wait(isAllowed))) return { kind: 'rejected' };
    if (proposal.heldConfirmOffset === undefined) return this.ports.propose(proposal);
    // Slaves acknowledge bytes, so the confirm offset may lie inside a message, which a slave drops when it restarts.
    return this.ports.propose({
      ...proposal,
      heldConfirmOffset: Math.min(proposal.heldConfirmOffset, this.log.confirmedEnd()),
    });
  }

  /** Whether the last slave would leave the set, without staying eligible, although it has all confirmed messages. */
  private leavesNoSuccessor({ ids, heldConfirmOffset }: Proposal): boolean {
    const dropsLastSlave = ids.length === 1 && this.set.ids.length > 1;
    return dropsLastSlave && heldConfirmOffset === undefined && promisesCopies(this.options);
  }

  private adopted(): void {
    const { ids, epoch } = this.set;
    this.host.log.info({ set: ids, setEpoch: epoch }, 'SyncStateSet adopted');
    try {
      this.ports.syncStateSetChanged(ids, epoch);
    } catch (error) {
      this.host.log.error({ ...errorFields(error) }, 'a listener to the SyncStateSet failed');
    }
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}
