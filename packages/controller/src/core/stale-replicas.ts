import type { BrokerSet } from './broker-set';
import { liveBroker, type LiveView } from './live-view';
import type { Heartbeat } from './liveness-table';

/** How long after its start a stale replica waits for a stopped one that has more: they are often started together. */
export const STOPPED_REPLICA_WAIT_MS = 10_000;

export type LogReport = Pick<Heartbeat, 'epoch' | 'maxOffset' | 'acknowledgedOffset' | 'unverifiedForMs'>;

/** A replica that lacks messages which the replica `aheadId` knows to be acknowledged. */
export interface StaleReplica {
  readonly brokerId: number;
  readonly aheadId: number;
}

/**
 * The live replicas that restarted with less than was acknowledged, typically from a backup. Replicas that have
 * replicated since their start are never stale: their heartbeats lag behind their logs, and a failover must not wait.
 * @param reportOf the last heartbeat of a member, alive or not
 */
export function staleReplicas(
  set: BrokerSet,
  live: LiveView,
  reportOf: (brokerId: number) => LogReport | undefined,
): StaleReplica[] {
  const ids = [...set.members.keys()];
  const isAlive = (id: number): boolean => liveBroker(live, set, id) !== undefined;
  return ids.flatMap((brokerId) => {
    const own = reportOf(brokerId);
    if (own?.unverifiedForMs === undefined || brokerId === set.masterBrokerId || !isAlive(brokerId)) return [];
    const waitsForStopped = own.unverifiedForMs < STOPPED_REPLICA_WAIT_MS;
    const aheadId = ids.find((id) => (waitsForStopped || isAlive(id)) && hasMoreAcknowledged(reportOf(id), own));
    return aheadId === undefined ? [] : [{ brokerId, aheadId }];
  });
}

/** A longer log of an earlier epoch does not count: a later election has discarded its tail. */
function hasMoreAcknowledged(other: LogReport | undefined, own: LogReport): boolean {
  return other !== undefined && other.epoch >= own.epoch && (other.acknowledgedOffset ?? -1) > own.maxOffset;
}

/** The view for an election, in which stale replicas count as dead. */
export function withoutStale(live: LiveView, stale: readonly StaleReplica[]): LiveView {
  const excluded = live.alive.filter((broker) => stale.some(({ brokerId }) => brokerId === broker.brokerId));
  return {
    ...live,
    alive: live.alive.filter((broker) => !excluded.includes(broker)),
    lost: [...live.lost, ...excluded.map(({ clusterName, brokerId }) => ({ clusterName, brokerId }))],
  };
}
