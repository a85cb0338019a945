// Which replica may become master (docs/replication.md, "Who is elected").
//
// Every rule here uses only what replicas report about their own logs. Whether a replica seems alive decides when an
// election starts and which reports exist, but never who is assumed to have a message: a controller that has just
// restarted, or is cut off, has no reliable knowledge of that.
import { candidatesOf, lastSyncStateSet, type BrokerSet } from './broker-set';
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
export type Basis = 'complete' | 'all-reported' | 'best-effort';

/**
 * The outcome of a search for a master. The reasons to wait:
 * - no-live-candidate: no candidate runs.
 * - too-few-reports: the absent candidates may have acknowledged messages that the running ones lack. No timeout ends
 *   this.
 * - restart: the group has restarted, and an absent replica with a more complete log may be about to start.
 */
export type Choice =
  | { readonly kind: 'elect'; readonly brokerId: number; readonly basis: Basis }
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
export function ackReplicasOf(set: BrokerSet): number | undefined {
  return allSendReports(set) ? set.lastMaster?.ackReplicas : undefined;
}

const allSendReports = (set: BrokerSet): boolean =>
  candidatesOf(set).every((id) => set.members.get(id)?.confirmsMastership === true);

/** The number of candidates over which the copies were spread. Removing one does not put its copies on the others. */
const sizeOf = (set: BrokerSet): number => candidatesOf(set).length + (set.lastMaster?.removedCandidates ?? 0);

/**
 * How many candidates an election needs if the last master is gone: any n - k + 1 of n include one of the k that had a
 * message.
 */
export function quorumOf(set: BrokerSet): number {
  const copies = ackReplicasOf(set) ?? 1;
  return copies > 1 ? Math.max(1, sizeOf(set) - copies + 1) : 1;
}

/**
 * The live replicas whose log ends are final, because they know of the present election and have stopped acknowledging
 * the last master. An earlier heartbeat proves nothing: the replica may have acknowledged more since.
 */
export function finalReports(set: BrokerSet, live: LiveView): LiveBroker[] {
  return liveBrokers(live, set).filter(
    ({ brokerId, assignedEpoch = -1 }) =>
      assignedEpoch >= set.masterEpoch || set.members.get(brokerId)?.confirmsMastership !== true,
  );
}

/**
 * Chooses the broker for a provisional election, by the latest heartbeats. The choice is checked against final reports
 * when that broker confirms.
 */
export function chooseMaster(set: BrokerSet, live: LiveView): Choice {
  const choice = chooseByReports(set, live, liveBrokers(live, set));
  if (choice.kind === 'wait') return choice;
  const chosen = electable(live, set, choice.brokerId) as LiveBroker;
  if (chosen.isDamaged !== true) {
    const wanted = live.policyChoice === undefined ? undefined : electable(live, set, live.policyChoice);
    return wanted && isAsSafe(set, live, wanted, chosen) ? { ...choice, brokerId: wanted.brokerId } : choice;
  }
  // Heartbeats are up to a second old, so the damaged log may only seem longer. If it is longer, the confirmation shows
  // that.
  const others = lastSyncStateSet(set)
    .filter((id) => set.members.get(id)?.confirmsMastership === true && !passedOverIn(set).includes(id))
    .flatMap((id) => electable(live, set, id) ?? []);
  return { ...choice, brokerId: (preferredOf([chosen, ...others]) as LiveBroker).brokerId };
}

/**
 * Whether an election policy may replace the built-in choice `chosen` by `wanted`. Both must be electable on the same
 * ground, and `wanted` must be no worse in any other respect that affects messages or the length of the failover.
 *
 * A shorter log is acceptable, because a ground that admits it proves that the difference was never confirmed. A group
 * with a Java broker is the exception: its acknowledgement rule is unknown, so every byte may have been acknowledged.
 */
function isAsSafe(set: BrokerSet, live: LiveView, wanted: LiveBroker, chosen: LiveBroker): boolean {
  const basis = (one: LiveBroker) => basisOf(set, one, live, liveBrokers(live, set));
  const failure = ({ brokerId }: LiveBroker) => passedOverIn(set).indexOf(brokerId);
  if (basis(wanted) !== basis(chosen) || failure(wanted) !== failure(chosen) || wanted.epoch !== chosen.epoch) {
    return false;
  }
  if (wanted.isDamaged === true || (wanted.hasLostTail === true && chosen.hasLostTail !== true)) return false;
  return wanted.maxOffset >= chosen.maxOffset || (basis(wanted) === 'complete' && allSendReports(set));
}

/**
 * Chooses among the replicas that `reports` allow. Brokers that failed to take over come last, in the order of their
 * failures.
 */
export function chooseByReports(set: BrokerSet, live: LiveView, reports: readonly LiveBroker[]): Choice {
  const allowed = liveBrokers(live, set).filter(
    (one) => electable(live, set, one.brokerId) !== undefined && basisOf(set, one, live, reports) !== undefined,
  );
  const failureOf = ({ brokerId }: LiveBroker): number => passedOverIn(set).indexOf(brokerId);
  const earliest = Math.min(...allowed.map(failureOf));
  const best = preferredOf(allowed.filter((one) => failureOf(one) === earliest));
  if (best === undefined) {
    const isAnyAlive = candidatesOf(set).some((id) => electable(live, set, id) !== undefined);
    return { kind: 'wait', because: isAnyAlive ? 'too-few-reports' : 'no-live-candidate' };
  }
  const basis = basisOf(set, best, live, reports) as Basis;
  if (basis !== 'complete' && awaitsRestart(set, live)) return { kind: 'wait', because: 'restart' };
  return { kind: 'elect', brokerId: best.brokerId, basis };
}

/** Why `broker` may be elected, given these reports; undefined if it may not. */
export function basisOf(
  set: BrokerSet,
  broker: LiveBroker,
  live: LiveView,
  reports: readonly LiveBroker[],
): Basis | undefined {
  if (mayBeEarlierMaster(set, broker)) return undefined;
  const candidates = candidatesOf(set);
  const isCandidate = candidates.includes(broker.brokerId);
  const isCovered = (other: LiveBroker): boolean => compareLogs(broker, other) >= 0;
  const reachesHold = broker.maxOffset >= (set.eligible?.confirmOffset ?? -Infinity);
  if (isCandidate && reachesHold && includeCompleteLog(set, reports.filter(isCovered))) return 'complete';

  const rivals = liveBrokers(live, set).filter(({ brokerId }) => candidates.includes(brokerId));
  const members = lastSyncStateSet(set);
  const haveAllReported = members.length > 0 && members.every((id) => reports.some(({ brokerId }) => brokerId === id));
  if (haveAllReported && !includeCompleteLog(set, reports) && rivals.every(isCovered)) {
    // A restored member's real store may still exist, so only an operator may replace it from outside the SyncStateSet.
    const isAhead = rivals.every((rival) => rival.isStale !== true && compareLogs(broker, rival) > 0);
    if (isCandidate || (isAhead && followedLastMaster(set, broker))) return 'all-reported';
  }

  if (ackReplicasOf(set) !== 1 || !isCandidate) return undefined;
  // Nothing is promised here, so a broker with the longest log that fails to take over must not block the others.
  const mayServe = ({ brokerId }: LiveBroker): boolean =>
    electable(live, set, brokerId) !== undefined && !passedOverIn(set).includes(brokerId);
  return rivals.filter(mayServe).every(isCovered) ? 'best-effort' : undefined;
}

/**
 * Whether a replica outside the SyncStateSet has not learned of the last final election, and so may still be serving as
 * the master that this election replaced. If it were named master again, the slaves would return to it, and it could
 * confirm messages in its old epoch, of which the last master knows nothing. Its next poll of the controller ends this
 * state.
 */
function mayBeEarlierMaster(set: BrokerSet, { brokerId, assignedEpoch, sinceRestartMs }: LiveBroker): boolean {
  // Java brokers report no assignment, and a process that has not led since its start is not a master.
  if (assignedEpoch === undefined || sinceRestartMs !== undefined) return false;
  return !lastSyncStateSet(set).includes(brokerId) && assignedEpoch < (set.lastMaster?.epoch ?? 0);
}

/**
 * Whether one of these logs must have every confirmed message. The last master's has. Otherwise each message was on k
 * candidates, so one of those is among the reports if fewer than k are missing.
 */
function includeCompleteLog(set: BrokerSet, reports: readonly LiveBroker[]): boolean {
  const intact = reports.filter((one) => isIntactCandidate(set, one));
  if (intact.some(({ brokerId }) => brokerId === set.lastMaster?.brokerId)) return true;
  return intact.length > 0 && sizeOf(set) - intact.length < (ackReplicasOf(set) ?? Infinity);
}

/** Whether a candidate still has everything that it acknowledged. If not, it counts as missing. */
function isIntactCandidate(
  set: BrokerSet,
  { brokerId, epoch, hasLostTail, isStale, sinceRestartMs }: LiveBroker,
): boolean {
  const wasEmptied = sinceRestartMs !== undefined && epoch < 0;
  return candidatesOf(set).includes(brokerId) && hasLostTail !== true && isStale !== true && !wasEmptied;
}

/**
 * Whether this is the last master, with less than it had synced. Its store was restored, even if it looks like a power
 * loss.
 */
export function lacksSyncedLog(
  { lastMaster }: BrokerSet,
  { brokerId, maxOffset }: Pick<LiveBroker, 'brokerId' | 'maxOffset'>,
): boolean {
  return brokerId === lastMaster?.brokerId && maxOffset < (lastMaster.syncedOffset ?? -1);
}

/**
 * A replica outside the SyncStateSet that kept copying from the last master can have what the members lost with their
 * power.
 */
function followedLastMaster({ everInSync, lastMaster }: BrokerSet, { brokerId, epoch }: LiveBroker): boolean {
  return everInSync.includes(brokerId) && epoch === lastMaster?.epoch;
}

/** A candidate that has kept running ends the wait at once: that is an ordinary failover, which must not be delayed. */
export function awaitsRestart(set: BrokerSet, live: LiveView): boolean {
  const alive = liveBrokers(live, set);
  const running = alive.filter(({ brokerId }) => candidatesOf(set).includes(brokerId));
  const isAbsent = (id: number): boolean => !alive.some(({ brokerId }) => brokerId === id);
  if (running.length === 0 || ![...candidatesOf(set), ...set.everInSync].some(isAbsent)) return false;
  return running.every(({ sinceRestartMs = Infinity }) => sinceRestartMs < RESTART_WAIT_MS);
}

const passedOverIn = ({ phase }: BrokerSet): readonly number[] =>
  phase.kind === 'provisional' ? phase.passedOver : [];
