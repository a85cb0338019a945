import { candidatesOf, type BrokerSet } from './broker-set';
import { outranks } from './election-policy';
import { liveBroker, type LiveBroker, type LiveView } from './live-view';

// Without allAckInSyncStateSet, the members of a SyncStateSet have logs of different lengths, and heartbeats are too old
// to tell which is the longest. A provisional election makes every member stop acknowledging the old master and report
// its log end. The elected broker may confirm only if enough have reported, and none has more
// (docs/decisions/0033-elections-on-log-reports.md).

/**
 * The number of members that had each message that the last master acknowledged. undefined if logs need no comparison,
 * because all had it, or cannot be compared, because Java brokers do not report.
 */
export function ackReplicasOf(set: BrokerSet): number | undefined {
  const allReport = candidatesOf(set).every((id) => set.members.get(id)?.confirmsMastership === true);
  return allReport ? set.lastMaster?.ackReplicas : undefined;
}

/** Whether acknowledged messages must survive the loss of the master although not every member has them. */
export const needsQuorum = (set: BrokerSet): boolean => (ackReplicasOf(set) ?? 1) > 1;

/**
 * How many candidates include one with every acknowledged message: n - k + 1 of n, if k had each. Members that have lost
 * their log tail still count towards n, because they may have been among the k.
 */
export function quorumOf(set: BrokerSet): number {
  if (!needsQuorum(set)) return 1;
  const { length } = candidatesOf(set);
  const quorum = length + (set.doubtful?.length ?? 0) - (ackReplicasOf(set) as number) + 1;
  return Math.max(1, Math.min(length, quorum));
}

/** Whether so many members have lost their log tails that no candidate need have every acknowledged message. */
export const hasLostAllCopies = (set: BrokerSet): boolean =>
  needsQuorum(set) && (set.doubtful?.length ?? 0) >= (ackReplicasOf(set) as number);

/** Whether one of these candidates must have every acknowledged message. The last master has them by itself. */
export function isQuorum(set: BrokerSet, brokers: readonly LiveBroker[]): boolean {
  const hasLastMaster = brokers.some(({ brokerId, isStale }) => brokerId === set.lastMaster?.brokerId && !isStale);
  return hasLastMaster || brokers.length >= quorumOf(set);
}

export function liveCandidates(set: BrokerSet, live: LiveView): LiveBroker[] {
  return candidatesOf(set).flatMap((id) => liveBroker(live, set, id) ?? []);
}

/** The live candidates whose log end is final, because they know of the present election. */
export function reportsOf(set: BrokerSet, live: LiveView): LiveBroker[] {
  return liveCandidates(set, live).filter(({ assignedEpoch = -1 }) => assignedEpoch >= set.masterEpoch);
}

/** Whether a further report could change the outcome of a confirmation. */
export function lacksReports(set: BrokerSet, live: LiveView): boolean {
  const reports = reportsOf(set, live);
  if (!reports.some(({ brokerId }) => brokerId === set.masterBrokerId)) return true;
  return needsQuorum(set) ? !isQuorum(set, reports) : reports.length < liveCandidates(set, live).length;
}

/**
 * The best of the logs that are longer than `own`. Members' logs are prefixes of the last master's, so a higher epoch
 * alone adds no message, while a longer log of a lower epoch is an abandoned history.
 */
export function longerThan(own: LiveBroker, reports: readonly LiveBroker[]): LiveBroker | undefined {
  const longer = reports.filter(({ epoch, maxOffset }) => maxOffset > own.maxOffset && epoch >= own.epoch);
  return longer.reduce<LiveBroker | undefined>(
    (best, next) => (best && !outranks(next, best) ? best : next),
    undefined,
  );
}
