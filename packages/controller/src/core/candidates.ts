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

/**
 * The number of candidates that had each message when the last master confirmed it. undefined if all had it. Java
 * brokers send no reports, so a group with one is treated like that too, which elects by heartbeats as RocketMQ does.
 */
export function ackReplicasOf(group: ReplicaGroupState): number | undefined {
  if (!allSendReports(group)) return undefined;
  if (group.lastMaster !== undefined) return group.lastMaster.ackReplicas;
  // The last master of an adopted group is unknown, so the weakest rule among the candidates counts.
  const rules = candidatesOf(group).flatMap((id) => group.replicas.get(id)?.ackReplicas ?? []);
  return rules.length === 0 ? undefined : Math.min(...rules);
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
  const copies = ackReplicasOf(group) ?? 1;
  return copies > 1 ? Math.max(1, sizeOf(group) - copies + 1) : 1;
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

/** Why `broker` may be elected, given these reports; undefined if it may not. */
export function groundOf(
  group: ReplicaGroupState,
  broker: LiveBroker,
  live: LiveView,
  reports: readonly LiveBroker[],
): Ground | undefined {
  if (mayBeEarlierMaster(group, broker)) return undefined;
  const candidates = candidatesOf(group);
  const isCandidate = candidates.includes(broker.brokerId);
  const isCovered = (other: LiveBroker): boolean => compareLogs(broker, other) >= 0;
  const reachesHold = broker.maxOffset >= (group.eligible?.confirmOffset ?? -Infinity);
  if (isCandidate && reachesHold && includeCompleteLog(group, reports.filter(isCovered))) return 'complete';

  const rivals = liveBrokers(live, group).filter(({ brokerId }) => candidates.includes(brokerId));
  const members = lastSyncStateSet(group);
  const haveAllReported = members.length > 0 && members.every((id) => reports.some(({ brokerId }) => brokerId === id));
  if (haveAllReported && !includeCompleteLog(group, reports) && rivals.every(isCovered)) {
    // A restored member's real store may still exist, so only an operator may replace it from outside the SyncStateSet.
    const isAhead = rivals.every((rival) => rival.isStale !== true && compareLogs(broker, rival) > 0);
    if (isCandidate || (isAhead && followedLastMaster(group, broker))) return 'all-reported';
  }

  if (ackReplicasOf(group) !== 1 || !isCandidate) return undefined;
  // Nothing is promised here, so a broker with the longest log that fails to take over must not block the others.
  const mayServe = ({ brokerId }: LiveBroker): boolean =>
    electable(live, group, brokerId) !== undefined && !passedOverIn(group).includes(brokerId);
  return rivals.filter(mayServe).every(isCovered) ? 'best-effort' : undefined;
}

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
  return intact.length > 0 && sizeOf(group) - intact.length < (ackReplicasOf(group) ?? Infinity);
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
