import { hasFinalMaster, type ReplicaGroupState } from './replica-group-state';
import { lacksFilesOf } from './fitness';
import { electable, liveBroker, type LiveBroker, type LiveView } from './live-view';

/**
 * The replica with the lowest brokerElectionPriority, if it should replace the live master. undefined while any replica
 * except a learner is dead, stopping or out of sync, an election is provisional, or that replica would serve worse.
 * RocketMQ uses priorities only to break ties.
 */
export function preferredOver(group: ReplicaGroupState, live: LiveView): number | undefined {
  const { masterBrokerId, replicas, syncStateSet } = group;
  if (masterBrokerId === undefined || !hasFinalMaster(group) || live.isInGracePeriod) return undefined;
  if ([...replicas.values()].some(({ brokerId, learner }) => learner !== true && !syncStateSet.includes(brokerId))) {
    return undefined;
  }
  const alive = syncStateSet.map((id) => liveBroker(live, group, id));
  if (alive.some((broker) => broker === undefined || broker.isStopping === true)) return undefined;
  const priorityOf = (id: number): number => electable(live, group, id)?.electionPriority ?? Infinity;
  const best = syncStateSet.reduce((a, b) => (priorityOf(b) < priorityOf(a) ? b : a), masterBrokerId);
  if (best === masterBrokerId) return undefined;
  const preferred = liveBroker(live, group, best) as LiveBroker;
  if (preferred.isDamaged === true || preferred.unfit !== undefined || preferred.wasUnreachable === true) {
    return undefined;
  }
  return lacksFilesOf(preferred, liveBroker(live, group, masterBrokerId) ?? {}) ? undefined : best;
}
