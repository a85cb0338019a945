// Which replica may become master (docs/internals/replication.md, "Who is elected").
//
// Every rule here uses only what replicas report about their own logs. Whether a replica seems alive decides when an
// election starts and which reports exist, but never who is assumed to have a message: a controller that has just
// restarted, or is cut off, has no reliable knowledge of that.
import { candidatesOf, lastSyncStateSet, type ReplicaGroupState } from './replica-group-state';
import { compareLogs, preferredOf } from './compare-logs';
import { electable, liveBrokers, type LiveBroker, type LiveView } from './live-view';

/**
 * Why a replica may be elected.
 * - complete: it provably has every confirmed message.
 * - all-reported: power losses have left no such proof, but the whole SyncStateSet has reported and no log is more
 *   complete.
 * - best-effort: the last master acknowledged alone and has not reported, and no running member has a more complete
 *   log.
 */
export type Ground = 'complete' | 'all-reported' | 'best-effort';

/**
 * The outcome of a search for a master. The reasons to wait:
 * - no-live-candidate: no candidate runs.
 * - too-few-reports: the absent candidates may have acknowledged messages that the running ones lack. No timeout ends
 *   this.
 * - restart: the group has restarted, and an absent replica with a more complete log may be about to start.
 */
export type Choice =
  | { readonly kind: 'elect'; readonly brokerId: number; readonly ground: Ground }
  | { readonly kind: 'wait'; readonly because: 'no-live-candidate' | 'too-few-reports' | 'restart' };

/**
 * How long restarted replicas wait for the others, from their registration. Machines of one site boot at about the same
 * time.
 */
export const RESTART_WAIT_MS = 10_000;

/** A value of `ackReplicasOf`: every candidate had each confirmed message, however many candidates there are. */
export const ALL_CANDIDATES = Infinity;

/**
 * The number of candidates that had each message when the last master confirmed it, or `ALL_CANDIDATES`. Java brokers
 * send no reports, so a group with one is treated as if all had it, which elects by heartbeats as RocketMQ does.
 */
export function ackReplicasOf(group: ReplicaGroupState): number {
  if (!allSendReports(group)) return ALL_CANDIDATES;
  if (group.lastMaster !== undefined) return group.lastMaster.ackReplicas ?? ALL_CANDIDATES;
  // The last master of an adopted group is unknown, so the weakest rule among the candidates counts.
  const rules = candidatesOf(group).map((id) => group.replicas.get(id)?.ackReplicas ?? ALL_CANDIDATES);
  return Math.min(ALL_CANDIDATES, ...rules);
}

/** Whether no candidate is a Java broker. */
export const allSendReports = (group: ReplicaGroupState): boolean =>
  candidatesOf(group).every((id) => group.replicas.get(id)?.acceptsElections === true);

/** The number of candidates over which the copies were spread. Removing one does not put its copies on the others. */
const sizeOf = (group: ReplicaGroupState): number =>
  candidatesOf(group).length + (group.lastMaster?.removedCandidates ?? 0);

/**
 * How many candidates an election needs if the last master is gone: any n - k + 1 of n include one of the k that had a
 * message.
 */
export function quorumOf(group: ReplicaGroupState): number {
  const copies = ackReplicasOf(group);
  // If all had each message, any one has it. If only the master had it, no number of others proves anything.
  if (copies === ALL_CANDIDATES || copies <= 1) return 1;
  return Math.max(1, sizeOf(group) - copies + 1);
}

/**
 * The live replicas whose log ends are final, because they know of the present election and have stopped acknowledging
 * the last master. An earlier heartbeat proves nothing: the replica may have acknowledged more since.
 */
export function finalReports(group: ReplicaGroupState, live: LiveView): LiveBroker[] {
  return liveBrokers(live, group).filter(
    ({ brokerId, assignedEpoch = -1 }) =>
      assignedEpoch >= group.masterEpoch || group.replicas.get(brokerId)?.acceptsElections !== true,
  );
}

/**
 * Chooses among the replicas that `reports` allow. Brokers that failed to take over come last, in the order of their
 * failures.
 */
export function chooseByReports(group: ReplicaGroupState, live: LiveView, reports: readonly LiveBroker[]): Choice {
  const allowed = liveBrokers(live, group).filter(
    (one) => electable(live, group, one.brokerId) !== undefined && groundOf(group, one, live, reports) !== undefined,
  );
  const failureOf = ({ brokerId }: LiveBroker): number => passedOverIn(group).indexOf(brokerId);
  const earliest = Math.min(...allowed.map(failureOf));
  const best = preferredOf(allowed.filter((one) => failureOf(one) === earliest));
  if (best === undefined) {
    const isAnyAlive = candidatesOf(group).some((id) => electable(live, group, id) !== undefined);
    return { kind: 'wait', because: isAnyAlive ? 'too-few-reports' : 'no-live-candidate' };
  }
  const ground = groundOf(group, best, live, reports) as Ground;
  if (ground !== 'complete' && awaitsRestart(group, live)) return { kind: 'wait', because: 'restart' };
  return { kind: 'elect', brokerId: best.brokerId, ground };
}

/** The strongest ground on which `broker` may be elected, given these reports; undefined if there is none. */
export function groundOf(
  group: ReplicaGroupState,
  broker: LiveBroker,
  live: LiveView,
  reports: readonly LiveBroker[],
): Ground | undefined {
  if (mayBeEarlierMaster(group, broker)) return undefined;
  if (isProvenComplete(group, broker, reports)) return 'complete';
  if (isBestOfAllReports(group, broker, live, reports)) return 'all-reported';
  if (isBestAvailable(group, broker, live)) return 'best-effort';
  return undefined;
}

/**
 * The ground `complete`: the broker has all that some reported logs have, and one of those must have every confirmed
 * message. It must also reach the offset at which the master held the confirm offset, if it did.
 */
function isProvenComplete(group: ReplicaGroupState, broker: LiveBroker, reports: readonly LiveBroker[]): boolean {
  if (!isCandidate(group, broker)) return false;
  if (group.eligible !== undefined && broker.maxOffset < group.eligible.confirmOffset) return false;
  const covered = reports.filter((other) => covers(broker, other));
  return includeCompleteLog(group, covered);
}

/**
 * The ground `all-reported`: every member of the SyncStateSet has reported, none of the reports proves a complete log,
 * and the broker has all that any running candidate has. Waiting could not produce a better log.
 */
function isBestOfAllReports(
  group: ReplicaGroupState,
  broker: LiveBroker,
  live: LiveView,
  reports: readonly LiveBroker[],
): boolean {
  const members = lastSyncStateSet(group);
  const hasReported = (id: number): boolean => reports.some(({ brokerId }) => brokerId === id);
  if (members.length === 0 || !members.every(hasReported)) return false;
  if (includeCompleteLog(group, reports)) return false;

  const rivals = liveCandidates(group, live);
  if (isCandidate(group, broker)) return rivals.every((rival) => covers(broker, rival));

  // A replica outside the SyncStateSet must be strictly ahead. A restored member's real store may still exist, so only
  // an operator may replace that member from outside.
  const isAhead = rivals.every((rival) => rival.isStale !== true && compareLogs(broker, rival) > 0);
  return isAhead && followedLastMaster(group, broker);
}

/**
 * The ground `best-effort`: the last master acknowledged alone, and no candidate that could serve has a more complete
 * log. Nothing is promised here, so a broker with the longest log that fails to take over must not block the others.
 */
function isBestAvailable(group: ReplicaGroupState, broker: LiveBroker, live: LiveView): boolean {
  if (ackReplicasOf(group) !== 1 || !isCandidate(group, broker)) return false;
  const mayServe = ({ brokerId }: LiveBroker): boolean =>
    electable(live, group, brokerId) !== undefined && !passedOverIn(group).includes(brokerId);
  const rivals = liveCandidates(group, live).filter(mayServe);
  return rivals.every((rival) => covers(broker, rival));
}

/** Whether the log of `broker` is at least as complete as that of `other`. */
const covers = (broker: LiveBroker, other: LiveBroker): boolean => compareLogs(broker, other) >= 0;

const isCandidate = (group: ReplicaGroupState, { brokerId }: LiveBroker): boolean =>
  candidatesOf(group).includes(brokerId);

const liveCandidates = (group: ReplicaGroupState, live: LiveView): LiveBroker[] =>
  liveBrokers(live, group).filter((one) => isCandidate(group, one));

/**
 * Whether a replica outside the SyncStateSet has not learned of the last final election, and so may still be serving as
 * the master that this election replaced. If it were named master again, the slaves would return to it, and it could
 * confirm messages in its old epoch, of which the last master knows nothing. Its next poll of the controller ends this
 * state.
 */
function mayBeEarlierMaster(
  group: ReplicaGroupState,
  { brokerId, assignedEpoch, sinceRestartMs }: LiveBroker,
): boolean {
  // Java brokers report no assignment, and a process that has not led since its start is not a master.
  if (assignedEpoch === undefined || sinceRestartMs !== undefined) return false;
  return !lastSyncStateSet(group).includes(brokerId) && assignedEpoch < (group.lastMaster?.epoch ?? 0);
}

/**
 * Whether one of these logs must have every confirmed message. The last master's has. Otherwise each message was on k
 * candidates, so one of those is among the reports if fewer than k are missing.
 */
function includeCompleteLog(group: ReplicaGroupState, reports: readonly LiveBroker[]): boolean {
  const intact = reports.filter((one) => isIntactCandidate(group, one));
  if (intact.some(({ brokerId }) => brokerId === group.lastMaster?.brokerId)) return true;
  return intact.length > 0 && sizeOf(group) - intact.length < ackReplicasOf(group);
}

/** Whether a candidate still has everything that it acknowledged. If not, it counts as missing. */
function isIntactCandidate(
  group: ReplicaGroupState,
  { brokerId, epoch, hasLostTail, isStale, sinceRestartMs }: LiveBroker,
): boolean {
  const wasEmptied = sinceRestartMs !== undefined && epoch < 0;
  return candidatesOf(group).includes(brokerId) && hasLostTail !== true && isStale !== true && !wasEmptied;
}

/**
 * Whether this is the last master, with less than it had synced. Its store was restored, even if it looks like a power
 * loss.
 */
export function lacksSyncedLog(
  { lastMaster }: ReplicaGroupState,
  { brokerId, maxOffset }: Pick<LiveBroker, 'brokerId' | 'maxOffset'>,
): boolean {
  return brokerId === lastMaster?.brokerId && maxOffset < (lastMaster.syncedOffset ?? -1);
}

/**
 * A replica outside the SyncStateSet that kept copying from the last master can have what the members lost with their
 * power.
 */
function followedLastMaster({ everInSync, lastMaster }: ReplicaGroupState, { brokerId, epoch }: LiveBroker): boolean {
  return everInSync.includes(brokerId) && epoch === lastMaster?.epoch;
}

/** A candidate that has kept running ends the wait at once: that is an ordinary failover, which must not be delayed. */
export function awaitsRestart(group: ReplicaGroupState, live: LiveView, candidates = candidatesOf(group)): boolean {
  const alive = liveBrokers(live, group);
  const running = alive.filter(({ brokerId }) => candidates.includes(brokerId));
  const isAbsent = (id: number): boolean => !alive.some(({ brokerId }) => brokerId === id);
  if (running.length === 0 || ![...candidatesOf(group), ...group.everInSync].some(isAbsent)) return false;
  return running.every(({ sinceRestartMs = Infinity }) => sinceRestartMs < RESTART_WAIT_MS);
}

/** The brokers that have failed to take over in the present election, in the order of their failures. */
export const passedOverIn = ({ phase }: ReplicaGroupState): readonly number[] =>
  phase.kind === 'provisional' ? phase.passedOver : [];
