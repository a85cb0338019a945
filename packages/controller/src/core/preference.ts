import { hasFinalMaster, type BrokerSet } from './broker-set';
import { electable, liveBroker, type LiveView } from './live-view';

/**
 * The member with the lowest brokerElectionPriority, if it should replace the live master. undefined while any member
 * except a learner is dead or out of sync, an election is unconfirmed, or that member is damaged. RocketMQ uses
 * priorities only to break ties.
 */
export function preferredOver(set: BrokerSet, live: LiveView): number | undefined {
  const { masterBrokerId, members, syncStateSet } = set;
  if (masterBrokerId === undefined || !hasFinalMaster(set) || live.isInGracePeriod) return undefined;
  if ([...members.values()].some(({ brokerId, learner }) => learner !== true && !syncStateSet.includes(brokerId))) {
    return undefined;
  }
  const alive = syncStateSet.map((id) => liveBroker(live, set, id));
  if (alive.some((broker) => broker === undefined)) return undefined;
  const priorityOf = (id: number): number => electable(live, set, id)?.electionPriority ?? Infinity;
  const best = syncStateSet.reduce((a, b) => (priorityOf(b) < priorityOf(a) ? b : a), masterBrokerId);
  return best === masterBrokerId || liveBroker(live, set, best)?.isDamaged === true ? undefined : best;
}
