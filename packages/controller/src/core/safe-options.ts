// The replicas among which an election may choose without risking a message (docs/internals/replication.md, "Who is
// elected"). Nothing here prefers one of them; `election-preferences.ts` does.
import { allSendReports, groundOf, passedOverIn } from './candidates';
import { electable, liveBrokers, type LiveBroker, type LiveView } from './live-view';
import { candidatesOf, lastSyncStateSet, type ReplicaGroupState } from './replica-group-state';

/** A replica that may be elected provisionally, because it is `baseline` or is as safe as `baseline`. */
export interface SafeOption {
  readonly replica: LiveBroker;
  /** A replica that may be elected in its own right. */
  readonly baseline: LiveBroker;
  /** False if the replica's log seems shorter, so that only its acceptance can show that it is as safe. */
  readonly isProven: boolean;
}

/**
 * All safe outcomes of an election. There is at least one.
 * @param best the replica that `chooseByReports` has named
 */
export function safeOptions(group: ReplicaGroupState, live: LiveView, best: LiveBroker): SafeOption[] {
  const replicas = [...group.replicas.keys()].flatMap((id) => electable(live, group, id) ?? []);
  const options: SafeOption[] = [];
  for (const baseline of [best, ...substitutesFor(group, live, best)]) {
    for (const replica of replicas) {
      const isProven = replica === baseline || isAsSafe(group, live, replica, baseline);
      if (isProven || mayProveAsSafe(group, live, replica, baseline)) options.push({ replica, baseline, isProven });
    }
  }
  return options;
}

/**
 * The replicas that may be tried first if the one with the best log is damaged or stopping. Heartbeats are up to a
 * second old, so that log may only seem longer. If it is longer, the acceptance shows that.
 */
function substitutesFor(group: ReplicaGroupState, live: LiveView, best: LiveBroker): LiveBroker[] {
  if (best.isDamaged !== true && best.isStopping !== true) return [];
  return candidatesOf(group)
    .filter((id) => id !== best.brokerId && !passedOverIn(group).includes(id))
    .flatMap((id) => electable(live, group, id) ?? [])
    .filter((one) => isCheckedLater(group, one) || groundOf(group, one, live, liveBrokers(live, group)) === 'complete');
}

/** Whether this member may be elected provisionally without a ground, because its acceptance will need one. */
function isCheckedLater(group: ReplicaGroupState, { brokerId }: LiveBroker): boolean {
  return lastSyncStateSet(group).includes(brokerId) && group.replicas.get(brokerId)?.acceptsElections === true;
}

/**
 * Whether `wanted` may be elected in place of `baseline`. Both must be electable on the same ground, and `wanted`
 * must be no worse in any other respect that affects messages or the length of the failover.
 *
 * A shorter log is acceptable, because a ground that admits it proves that the difference was never confirmed. A group
 * with a Java broker is the exception: its acknowledgement rule is unknown, so every byte may have been acknowledged.
 */
function isAsSafe(group: ReplicaGroupState, live: LiveView, wanted: LiveBroker, baseline: LiveBroker): boolean {
  const ground = (one: LiveBroker) => groundOf(group, one, live, liveBrokers(live, group));
  const failure = ({ brokerId }: LiveBroker) => passedOverIn(group).indexOf(brokerId);
  if (ground(wanted) !== ground(baseline) || failure(wanted) !== failure(baseline) || wanted.epoch !== baseline.epoch) {
    return false;
  }
  if (ground(wanted) === undefined && !isCheckedLater(group, wanted)) return false;
  if (wanted.isDamaged === true || wanted.isStopping === true) return false;
  if (wanted.hasLostTail === true && baseline.hasLostTail !== true) return false;
  return wanted.maxOffset >= baseline.maxOffset || (ground(wanted) === 'complete' && allSendReports(group));
}

/**
 * Whether a member is as safe as `baseline`, except that its log seems shorter. Under traffic, that is so for whichever
 * sent its heartbeat earlier. Such a member can be tried first: if its log is really shorter, its acceptance elects the
 * longer one.
 */
function mayProveAsSafe(group: ReplicaGroupState, live: LiveView, wanted: LiveBroker, baseline: LiveBroker): boolean {
  if (!allSendReports(group) || !isCheckedLater(group, wanted) || wanted.sinceRestartMs !== undefined) return false;
  return isAsSafe(group, live, { ...wanted, maxOffset: baseline.maxOffset }, baseline);
}
