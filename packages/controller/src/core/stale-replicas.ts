import { lastSyncStateSet, type ReplicaGroupState } from './replica-group-state';
import { ALL_CANDIDATES, ackReplicasOf, lacksSyncedLog, RESTART_WAIT_MS } from './candidates';
import { liveBroker, type LiveView } from './live-view';
import type { Heartbeat } from './liveness-table';

export type LogReport = Pick<
  Heartbeat,
  'epoch' | 'maxOffset' | 'acknowledgedOffset' | 'sinceRestartMs' | 'hasLostTail'
>;

/** A replica that lacks messages which the replica `aheadId` knows to be acknowledged. */
export interface StaleReplica {
  readonly brokerId: number;
  readonly aheadId: number;
}

/**
 * The members that restarted with less than they must have had, without a power loss that explains it. Such a store
 * was restored from a backup or replaced, and the replica cannot know that itself. Replicas that have caught up since
 * their start are never stale: their heartbeats lag behind their logs, and a failover must not wait.
 *
 * For `RESTART_WAIT_MS`, the last heartbeat of a stopped replica counts as evidence too, because it may be about to
 * start.
 * @param reportOf the last heartbeat of a member, alive or not
 */
export function staleReplicas(
  group: ReplicaGroupState,
  live: LiveView,
  reportOf: (brokerId: number) => LogReport | undefined,
): StaleReplica[] {
  const isAlive = (id: number): boolean => liveBroker(live, group, id) !== undefined;
  return lastSyncStateSet(group).flatMap((brokerId) => {
    const own = reportOf(brokerId);
    if (own?.sinceRestartMs === undefined || !isAlive(brokerId)) return [];
    const isRestored = lacksSyncedLog(group, { brokerId, maxOffset: own.maxOffset });
    const [eligibleId] = group.eligible?.ids ?? [];
    if (isRestored && eligibleId !== undefined) return [{ brokerId, aheadId: eligibleId }];
    if (own.hasLostTail === true && !isRestored) return [];
    const waitsForStopped = own.sinceRestartMs < RESTART_WAIT_MS;
    const aheadId = [...group.replicas.keys()].find(
      (id) => (waitsForStopped || isAlive(id)) && showsLoss(group, brokerId, own, reportOf(id)),
    );
    return aheadId === undefined ? [] : [{ brokerId, aheadId }];
  });
}

function showsLoss(group: ReplicaGroupState, brokerId: number, own: LogReport, other: LogReport | undefined): boolean {
  if (other === undefined || (other.acknowledgedOffset ?? -1) <= own.maxOffset) return false;
  // The surplus of an earlier epoch may have been discarded by a later election.
  if (other.epoch < Math.max(own.epoch, group.lossyEpoch ?? -1)) return false;
  // Unless every member acknowledges, a slave may lack the end of the epoch that it joined in.
  return ackReplicasOf(group) === ALL_CANDIDATES || brokerId === group.lastMaster?.brokerId || own.epoch < other.epoch;
}

/** The view for an election, in which a stale replica can be neither elected nor trusted. */
export function markStale(live: LiveView, stale: readonly StaleReplica[]): LiveView {
  const isStale = (id: number): boolean => stale.some(({ brokerId }) => brokerId === id);
  return {
    ...live,
    alive: live.alive.map((broker) => (isStale(broker.brokerId) ? { ...broker, isStale: true } : broker)),
  };
}
