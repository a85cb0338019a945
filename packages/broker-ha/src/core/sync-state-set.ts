import { Backoff } from '@batonmq/host/internals';
import { ackedOffset, electionQuorum, enoughInSync, mayHoldConfirmOffset, safeOffset, type AckRule } from './ack-rule';
import { reviewLateness } from './late-slaves';
import { ReplicaProgress } from './replica-progress';
import { membersToDrop } from './shrink';
import { mayJoin, type JoinVerdict } from './expand';

/** The ack rule, and the timeouts in ms after which a slave is removed from the set. */
export interface SyncStateSetOptions extends AckRule {
  /** haMaxTimeSlaveNotCatchup */
  readonly maxNotCaughtUpMs: number;
  /** A member without ack progress for this long is evicted, provided that `membersToKeep` remain. */
  readonly stalledMs: number;
  /** haLateSlaveMs; see `reviewLateness`. */
  readonly lateMs: number;
}

/** Initial state of a master epoch. Offsets are commit log bytes; `nowMs` is monotonic. */
export interface MastershipStart {
  readonly selfId: number;
  readonly masterEpoch: number;
  readonly set: readonly number[];
  readonly setEpoch: number;
  /** See `RecordedSet`. The log that the master starts with is still confirmed. */
  readonly hasEligibleReplicas?: boolean | undefined;
  /** End of the written log. */
  readonly written: number;
  /** Confirm offset so far. */
  readonly confirm: number;
  /** Start offset of the epoch; a slave must reach it before joining. */
  readonly epochStart: number;
  readonly nowMs: number;
}

/** A SyncStateSet change to request from the controller, valid only for these two epochs. */
export interface Proposal {
  readonly masterEpoch: number;
  readonly baseSetEpoch: number;
  readonly ids: readonly number[];
  /** The confirm offset, if the master offers to hold it so that the leaving members remain eligible for election. */
  readonly heldConfirmOffset?: number | undefined;
  /** Set if members leave. The caller must sync the log up to here first, because their copies no longer count. */
  readonly syncedOffset?: number | undefined;
}

/** A SyncStateSet as the controller has recorded it. */
export interface RecordedSet {
  readonly ids: readonly number[];
  readonly setEpoch: number;
  /** The controller may also elect replicas that have left the set, so the master must not confirm anything further. */
  readonly hasEligibleReplicas?: boolean | undefined;
}

/**
 * `rejected`: definitely not applied. `unknown`: may have been or may still be applied. Acks from both sets remain
 * required until a poll shows a newer set, or still shows the old one after `LOST_PROPOSAL_MS`.
 */
export type ProposalOutcome =
  | ({ readonly kind: 'accepted' } & RecordedSet)
  | { readonly kind: 'rejected' }
  | { readonly kind: 'unknown' };

/**
 * A joining replica's acks are required immediately. It is proposed on reaching `point`, the confirm offset at that
 * time.
 */
interface Joining {
  readonly point: number;
  readonly sinceMs: number;
}

const JOIN_TIMEOUT_MS = 1000;
export const RETRY_PROPOSAL_MS = 300;
/** Backoff for a joining replica that the controller keeps rejecting. */
const RETRY_JOIN_MS = { min: RETRY_PROPOSAL_MS, max: 5000 };
/** Longer than a controller works on a request (5 s) and a caller waits for it (3 s). */
export const LOST_PROPOSAL_MS = 10_000;

/**
 * Tracks replica progress and the SyncStateSet on the master (ha-protocol 7; controller 8.8). Performs no I/O. Offsets
 * are commit log bytes; times are monotonic ms.
 *
 * The effective set is the union of the set last adopted from the controller, all proposals that may have been applied,
 * and the joining replicas. With allAck, acks and the confirm offset wait for all of them, so any possible successor
 * has every acknowledged message (`expand-window`).
 *
 * With `inSyncReplicas` = k, elections rely on k members of the controller's set having every acknowledged message.
 * Acks of leaving members therefore do not count, and a set is proposed only when it has k copies.
 *
 * A set that falls below `minInSyncReplicas` accepts no sends, so the members that left it keep every confirmed message
 * and can still succeed the master. The master holds its confirm offset for as long as the controller lists them as
 * eligible. It asks the controller to end that only once the set is large enough, because the set has grown or
 * `minInSyncReplicas` was lowered.
 *
 * Invariants: the master is in the local set. The confirm offset never decreases within an epoch, and never advances
 * beyond the written log or what a clean election can lose under the ack rule.
 */
export class SyncStateSet {
  /** The progress of each slave that has connected or been a member during this mastership, by broker id. */
  private readonly replicas = new Map<number, ReplicaProgress>();
  /** Slaves outside the set whose acks are already required. Each leaves this map when it is proposed or times out. */
  private readonly joining = new Map<number, Joining>();
  /** The earliest time at which a slave may start joining again, after a failed attempt. */
  private readonly notBeforeMs = new Map<number, number>();
  /** How often in a row the controller has rejected a joining replica. It determines the backoff. */
  private readonly rejections = new Map<number, number>();
  /** The members of every proposal that the controller may have applied since `setEpoch`. */
  private readonly proposed = new Set<number>();
  /** The members that one of those proposals may have removed. A subset of `localIds`. */
  private readonly proposedOut = new Set<number>();
  /** The members that the next proposal will remove, once the others have enough copies. A subset of `localIds`. */
  private leaving: readonly number[] = [];
  /** The arguments of the last `begin`. */
  private start: MastershipStart = NOT_STARTED;
  /** The newest set that the controller is known to have recorded, ascending. It includes the master. */
  private localIds: readonly number[] = [];
  /** The SyncStateSet epoch of `localIds`. The controller applies a proposal only while it has this epoch. */
  private setEpoch = 0;
  /** The effective set, ascending: the union of `localIds`, `proposed` and `joining`. */
  private inForce: readonly number[] = [];
  /** The proposal that awaits its response. There is at most one. */
  private pendingProposal: Proposal | undefined;
  /** When the last proposal ended with an unknown outcome. Undefined once no such proposal can still be applied. */
  private lostSinceMs: number | undefined;
  /** The earliest time of the next proposal, after one that was not accepted. */
  private nextProposalMs = 0;
  /** The end of the master's written log. Invariant: `acked <= confirm <= writtenEnd`. */
  private writtenEnd = 0;
  /** The offset up to which the ack rule is met, or all members have the log. Consumers may read up to here. */
  private confirm = 0;
  /** The offset up to which sends succeed. It stays behind `confirm` while the set is too small for sends. */
  private acked = 0;
  /** See `RecordedSet`. */
  private hasEligibleReplicas = false;

  constructor(private readonly options: SyncStateSetOptions) {}

  /**
   * Whether the slaves' connections and acks stay valid when this master is elected again in `masterEpoch`.
   *
   * They do only if no epoch lies in between. Such an epoch may have had another master, which a slave may now follow
   * although its connection to this master still seems open. If its old ack let that slave join the set, it could then
   * truncate confirmed messages to match the other master.
   */
  keepsSlavesIn(masterEpoch: number): boolean {
    return masterEpoch <= this.masterEpoch + 1;
  }

  /** Begins a mastership or, with `isRenewal`, a new epoch of the present one. See also `keepsSlavesIn`. */
  begin(start: MastershipStart, isRenewal: boolean): void {
    if (!isRenewal || !this.keepsSlavesIn(start.masterEpoch)) this.replicas.clear();
    this.start = start;
    this.joining.clear();
    this.notBeforeMs.clear();
    this.rejections.clear();
    this.pendingProposal = undefined;
    this.nextProposalMs = 0;
    this.writtenEnd = start.written;
    this.confirm = isRenewal ? Math.max(this.confirm, start.confirm) : start.confirm;
    this.acked = this.confirm;
    this.setEpoch = -1;
    this.adopt({ ids: start.set, setEpoch: start.setEpoch });
    this.hasEligibleReplicas = start.hasEligibleReplicas === true;
  }

  /** The SyncStateSet epoch of the set last adopted. */
  get epoch(): number {
    return this.setEpoch;
  }
  /** The master epoch passed to `begin`. */
  get masterEpoch(): number {
    return this.start.masterEpoch;
  }
  /** The set last adopted, ascending. */
  get ids(): readonly number[] {
    return this.localIds;
  }
  /** The effective set, including the master. */
  get union(): readonly number[] {
    return this.inForce;
  }
  /** End of the master's commit log, in bytes. */
  get written(): number {
    return this.writtenEnd;
  }
  /** Commit log offset, in bytes, up to which messages may be delivered to consumers. */
  get confirmOffset(): number {
    return this.confirm;
  }
  /** Sends that end at or below this are acknowledged. */
  get ackedOffset(): number {
    return this.acked;
  }
  /** Offset up to which every effective member has the log. */
  replicatedToAll(): number {
    return this.acksOf(this.inForce).reduce((least, ack) => Math.min(least, ack), this.writtenEnd);
  }
  /** Whether a proposed shrink may have been applied. If so, the remaining set may depend on this disk alone. */
  get mayHaveShrunk(): boolean {
    return this.proposedOut.size > 0;
  }
  /** Whether the confirm offset is held for the sake of eligible replicas. */
  get isHeld(): boolean {
    return this.hasEligibleReplicas;
  }
  /** The proposed set whose outcome is not yet known; undefined if there is none. */
  get inFlight(): Proposal | undefined {
    return this.pendingProposal;
  }
  /** Whether an ack can make a proposal ready; otherwise periodic checks suffice. */
  get hasJoiningReplicas(): boolean {
    return this.joining.size > 0;
  }
  /** The slaves that are kept out of the set for lateness. */
  get lateIds(): number[] {
    return [...this.replicas.values()].filter(({ lateness }) => lateness.isLate).map(({ id }) => id);
  }
  /** The commit log offset, in bytes, that a replica last acknowledged; -1 for an unknown replica. */
  ackOf(id: number): number {
    return this.replicas.get(id)?.ack ?? -1;
  }

  /** `ackOf` each connected slave that is not among `ids`, by broker id; -1 if it has sent none since `sinceMs`. */
  acksExcept(ids: readonly number[], sinceMs: number): Map<number, number> {
    const others = [...this.replicas.values()].filter((one) => one.connection >= 0 && !ids.includes(one.id));
    return new Map(others.map(({ id, ack, lastAckMs }) => [id, lastAckMs >= sinceMs ? ack : -1]));
  }

  /**
   * The master, and the members that are connected and have not left data unacknowledged for more than `limitMs`.
   * @param sinceMs they must also have sent an ack since then, even if the log has not grown
   */
  acknowledgingIds(nowMs: number, limitMs: number, sinceMs = -Infinity): number[] {
    const acknowledges = (id: number): boolean =>
      !this.isSilent(id, nowMs, limitMs) && this.replicaOf(id, nowMs).lastAckMs >= sinceMs;
    return this.localIds.filter((id) => id === this.start.selfId || acknowledges(id));
  }

  /**
   * Checks what the comments of this class state about its fields, once a mastership has begun. For tests.
   * @returns the first invariant that does not hold
   */
  brokenInvariant(): string | undefined {
    const { localIds } = this;
    const union = new Set([...localIds, ...this.proposed, ...this.joining.keys()]);
    const isMember = (id: number): boolean => localIds.includes(id);
    if (!isMember(this.start.selfId)) return 'the master is a member';
    if (!sameIds(localIds, ascending(new Set(localIds)))) return 'the members are distinct and ascending';
    if (![...this.proposedOut, ...this.leaving].every(isMember)) return 'only members leave';
    if ([...this.joining.keys()].some(isMember)) return 'no member is joining';
    if (!sameIds(this.inForce, ascending(union))) return 'the effective set has the adopted, proposed and joining ids';
    if (this.acked > this.confirm || this.confirm > this.writtenEnd) return 'acked <= confirm <= written';
    return undefined;
  }

  /** Time since the replica was last caught up; undefined if it never was. */
  behindMs(id: number, nowMs: number): number | undefined {
    const replica = this.replicas.get(id);
    replica?.refresh(this.writtenEnd, nowMs);
    const behindMs = nowMs - (replica?.caughtUpMs ?? -Infinity);
    return behindMs === Infinity ? undefined : behindMs;
  }

  /** Whether an effective member is disconnected, or has left data unacknowledged for more than `limitMs`. */
  hasSilentMember(nowMs: number, limitMs: number): boolean {
    return this.inForce.some((id) => id !== this.start.selfId && this.isSilent(id, nowMs, limitMs));
  }

  /** Whether enough members are connected and acknowledging for one of them to be elected without this master. */
  hasHealthySuccessor(nowMs: number): boolean {
    const { localIds, options } = this;
    const healthySlaves = this.acknowledgingIds(nowMs, options.stalledMs).length - 1;
    return healthySlaves >= electionQuorum(options, localIds.length);
  }

  /** Whether any slave is connected, be it a member or not. */
  get hasConnectedSlave(): boolean {
    return [...this.replicas.values()].some(({ connection }) => connection >= 0);
  }

  /** Whether the adopted or the proposed set has at least `minInSyncReplicas` members. */
  enough(): boolean {
    return enoughInSync(this.options, this.localIds.length, this.pendingProposal?.ids.length ?? 0);
  }

  /** Records the new end of the written log. */
  appended(written: number): void {
    if (written <= this.writtenEnd) return;
    this.writtenEnd = written;
    this.recompute();
  }

  /** Records a slave's handshake and the log end advertised to it. Its older connections are ignored from now on. */
  connected(id: number, connection: number, learner: boolean, advertisedEnd: number): void {
    this.replicaOf(id, -Infinity).attach(connection, learner, advertisedEnd);
    this.rejections.delete(id);
  }

  /** Records that data up to `sent` was sent while the log ended at `logEnd`. */
  sent(id: number, connection: number, sent: number, logEnd: number, nowMs: number): void {
    const replica = this.replicas.get(id);
    if (replica?.connection === connection) replica.sentUpTo(sent, logEnd, nowMs);
  }

  /** @returns false if the ack exceeds the data sent; the caller must close the connection */
  report(id: number, connection: number, offset: number, nowMs: number): boolean {
    const replica = this.replicas.get(id);
    if (replica === undefined || replica.connection !== connection) return true;
    if (offset > replica.sent) return false;
    replica.acked(offset, this.writtenEnd, nowMs);
    this.considerJoin(replica, nowMs);
    this.recompute();
    return true;
  }

  /** A connection is gone. Only the newest of an id matters. */
  closed(id: number, connection: number): void {
    const replica = this.replicas.get(id);
    if (replica?.connection !== connection) return;
    replica.detach();
    if (this.joining.delete(id)) this.updateEffectiveSet();
  }

  /**
   * Returns the next proposal, if any, and marks it in flight; the caller must report its outcome. Call after every
   * event and periodically.
   * @param overdueOffset a member that lacks unconfirmed records below it leaves, even if it is the last slave
   */
  takeProposal(nowMs: number, overdueOffset = -1): Proposal | undefined {
    this.considerAll(nowMs);
    if (this.pendingProposal !== undefined || nowMs < this.nextProposalMs) return undefined;

    const ids = this.wanted(nowMs, overdueOffset > this.confirm ? overdueOffset : undefined);
    this.leaving = this.localIds.filter((id) => !ids.includes(id));
    const holds = mayHoldConfirmOffset(this.options, ids.length);
    if (sameIds(ids, this.localIds) && (holds || !this.isHeld)) {
      this.recompute();
      return undefined;
    }

    // The controller may apply the removals without the addition.
    const staying = ids.filter((id) => this.localIds.includes(id));
    if (!this.hasEnoughCopies(ids) || !this.hasEnoughCopies(staying)) return undefined;

    this.pendingProposal = {
      masterEpoch: this.start.masterEpoch,
      baseSetEpoch: this.setEpoch,
      ids,
      ...(this.leaving.length > 0 && { syncedOffset: this.writtenEnd }),
      ...(holds && { heldConfirmOffset: this.confirm }),
    };

    for (const id of this.leaving) this.proposedOut.add(id);
    for (const id of ids) {
      this.proposed.add(id);
      this.joining.delete(id);
    }
    this.updateEffectiveSet();
    return this.pendingProposal;
  }

  /** Records the outcome of the in-flight proposal. Outcomes of older proposals are ignored. */
  proposalCompleted(proposal: Proposal, outcome: ProposalOutcome, nowMs: number): void {
    if (this.pendingProposal !== proposal) return;
    this.pendingProposal = undefined;
    if (outcome.kind === 'accepted') {
      this.adopt(outcome);
      return;
    }
    this.nextProposalMs = nowMs + RETRY_PROPOSAL_MS;
    if (proposal.baseSetEpoch !== this.setEpoch) return;
    if (outcome.kind === 'unknown') this.lostSinceMs = nowMs;
    else if (this.lostSinceMs === undefined) this.forgetProposed();
    for (const id of proposal.ids) {
      if (this.localIds.includes(id)) continue;
      const before = outcome.kind === 'rejected' ? (this.rejections.get(id) ?? 0) : 0;
      this.rejections.set(id, before + 1);
      this.notBeforeMs.set(id, nowMs + Backoff.after(before, RETRY_JOIN_MS));
    }
    this.updateEffectiveSet();
  }

  /**
   * Adopts the controller's current set. A newer epoch invalidates all proposals based on the old one.
   * @param readSentMs send time of the poll that returned the set; used to expire proposals with unknown outcome
   * @returns whether the set was new
   */
  adopt({ ids, setEpoch, hasEligibleReplicas = false }: RecordedSet, readSentMs?: number): boolean {
    if (setEpoch <= this.setEpoch) {
      this.forgetLost(setEpoch, readSentMs);
      return false;
    }
    if (!ids.includes(this.start.selfId)) return false;
    this.localIds = ascending(ids);
    this.setEpoch = setEpoch;
    this.hasEligibleReplicas = hasEligibleReplicas;
    this.forgetProposed();
    this.lostSinceMs = undefined;
    this.nextProposalMs = 0;
    for (const id of ids) {
      this.joining.delete(id);
      this.rejections.delete(id);
    }
    for (const id of ids) if (id !== this.start.selfId) this.replicaOf(id, this.start.nowMs);
    this.updateEffectiveSet();
    return true;
  }

  private isSilent(id: number, nowMs: number, limitMs: number): boolean {
    const { connection, ack, lastProgressMs } = this.replicaOf(id, nowMs);
    return connection < 0 || (ack < this.writtenEnd && nowMs - lastProgressMs > limitMs);
  }

  private hasEnoughCopies(ids: readonly number[]): boolean {
    const { options, writtenEnd, confirm } = this;
    return options.allAckInSyncStateSet || safeOffset(options, writtenEnd, this.acksOf(ids)) >= confirm;
  }

  private forgetLost(setEpoch: number, readSentMs: number | undefined): void {
    if (readSentMs === undefined || this.lostSinceMs === undefined || this.pendingProposal !== undefined) return;
    if (setEpoch !== this.setEpoch || readSentMs < this.lostSinceMs + LOST_PROPOSAL_MS) return;
    this.lostSinceMs = undefined;
    this.forgetProposed();
    this.updateEffectiveSet();
  }

  private forgetProposed(): void {
    this.proposed.clear();
    this.proposedOut.clear();
    this.leaving = [];
  }

  private replicaOf(id: number, nowMs: number): ReplicaProgress {
    let replica = this.replicas.get(id);
    if (replica === undefined) {
      replica = new ReplicaProgress(id, nowMs);
      this.replicas.set(id, replica);
    }
    return replica;
  }

  private considerAll(nowMs: number): void {
    const slaves = [...this.replicas.values()];
    for (const slave of slaves) slave.refresh(this.writtenEnd, nowMs);
    reviewLateness(slaves, this.localIds, { ...this.options, written: this.writtenEnd, nowMs });
    for (const slave of slaves) this.considerJoin(slave, nowMs);
    for (const [id, joining] of this.joining) {
      if (nowMs - joining.sinceMs <= JOIN_TIMEOUT_MS) continue;
      this.joining.delete(id);
      this.notBeforeMs.set(id, nowMs + JOIN_TIMEOUT_MS);
      this.updateEffectiveSet();
    }
  }

  private considerJoin(replica: ReplicaProgress, nowMs: number): void {
    if (this.localIds.includes(replica.id) || this.joining.has(replica.id)) return;
    if (this.pendingProposal?.ids.includes(replica.id) === true) return;
    if (this.joinVerdict(replica, nowMs) !== 'join') return;
    this.joining.set(replica.id, { point: this.confirm, sinceMs: nowMs });
    this.updateEffectiveSet();
  }

  private joinVerdict(replica: ReplicaProgress, nowMs: number): JoinVerdict {
    return mayJoin({
      connected: replica.connection >= 0,
      learner: replica.learner,
      late: replica.lateness.isLate,
      ack: replica.ack,
      epochStart: this.start.epochStart,
      lagMs: nowMs - replica.caughtUpMs,
      waitMs: (this.notBeforeMs.get(replica.id) ?? 0) - nowMs,
    });
  }

  private wanted(nowMs: number, overdueOffset: number | undefined): number[] {
    const others = this.localIds.filter((id) => id !== this.start.selfId).map((id) => this.replicaOf(id, nowMs));
    const dropped = membersToDrop(others, { ...this.options, written: this.writtenEnd, overdueOffset, nowMs });
    const stay = this.localIds.filter((id) => !dropped.includes(id));
    const joiningId = this.nextToJoin();
    return joiningId === undefined ? stay : ascending([...stay, joiningId]);
  }

  /** One at a time: the controller rejects a whole proposal for one invalid member. */
  private nextToJoin(): number | undefined {
    let best: number | undefined;
    const rejectionsOf = (id: number): number => this.rejections.get(id) ?? 0;
    for (const [id, { point }] of this.joining) {
      if (this.ackOf(id) >= point && (best === undefined || rejectionsOf(id) < rejectionsOf(best))) best = id;
    }
    return best;
  }

  private updateEffectiveSet(): void {
    const union = new Set(this.localIds);
    for (const id of this.proposed) union.add(id);
    for (const id of this.joining.keys()) union.add(id);
    this.inForce = ascending(union);
    this.recompute();
  }

  private recompute(): void {
    if (this.isHeld) return;
    const { options, writtenEnd } = this;
    const acked = ackedOffset(options, writtenEnd, this.acksOf(this.countedIds()));
    this.confirm = Math.max(this.confirm, acked, options.allAckInSyncStateSet ? -1 : this.replicatedToAll());
    if (this.localIds.length >= options.minInSyncReplicas) this.acked = Math.max(this.acked, acked);
  }

  /**
   * The members whose acks the rule counts. Without allAck, those that are in every set that the controller may have.
   */
  private countedIds(): readonly number[] {
    if (this.options.allAckInSyncStateSet) return this.inForce;
    if (this.leaving.length === 0 && this.proposedOut.size === 0) return this.localIds;
    return this.localIds.filter((id) => !this.leaving.includes(id) && !this.proposedOut.has(id));
  }

  private acksOf(ids: readonly number[]): number[] {
    const acks: number[] = [];
    for (const id of ids) if (id !== this.start.selfId) acks.push(this.ackOf(id));
    return acks;
  }
}

const NOT_STARTED: MastershipStart = {
  selfId: -1,
  masterEpoch: -1,
  set: [],
  setEpoch: -1,
  written: 0,
  confirm: 0,
  epochStart: 0,
  nowMs: 0,
};

function ascending(ids: Iterable<number>): number[] {
  return [...ids].sort((a, b) => a - b);
}

function sameIds(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, i) => id === b[i]);
}
