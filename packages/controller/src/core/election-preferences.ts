// Which of the safe options an election takes (docs/internals/replication.md, "Who is elected"). Nothing here decides
// whether a replica may be elected.
import { preferredOf } from './compare-logs';
import { lacksFilesOf } from './fitness';
import type { LiveBroker, LiveView } from './live-view';
import type { SafeOption } from './safe-options';

/** Whether an option is preferred among those that the earlier preferences have left. */
type Preference = (option: SafeOption, remaining: readonly SafeOption[], live: LiveView) => boolean;

/** In order of importance. A preference that no remaining option meets is skipped. */
const PREFERENCES: readonly Preference[] = [
  // 1. It is as safe as a replica that keeps running.
  ({ baseline }) => baseline.isStopping !== true,
  // 2. It is as safe as the best of those replicas, which is an undamaged one if possible.
  ({ baseline }, remaining) => baseline === preferredOf(remaining.map((one) => one.baseline)),
  // 3. It could acknowledge sends.
  ({ replica }) => replica.unfit === undefined,
  // 4. It has all unexpired files.
  ({ replica }, remaining) => !remaining.some((other) => lacksFilesOf(replica, other.replica)),
  // 5. Its slaves reached it when it was last master.
  ({ replica }) => replica.wasUnreachable !== true,
  // 6. The operator's election policy has chosen it.
  ({ replica, isProven }, _, live) => isProven && replica.brokerId === live.policyChoice,
  // 7. It may be elected in its own right.
  ({ replica, baseline }) => replica === baseline,
  // 8. It has the most complete log, then the lowest brokerElectionPriority, then the lowest id.
  ({ replica }, remaining) => replica === preferredOf(remaining.map((one) => one.replica)),
];

/** The replica to elect; undefined only if there is no option. */
export function mostPreferred(options: readonly SafeOption[], live: LiveView): LiveBroker | undefined {
  let remaining = options;
  for (const isPreferred of PREFERENCES) {
    const preferred = remaining.filter((option, _, all) => isPreferred(option, all, live));
    if (preferred.length > 0) remaining = preferred;
  }
  return remaining[0]?.replica;
}
