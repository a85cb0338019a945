import { candidatesOf, type BrokerSet } from './broker-set';
import { liveBroker, type LiveView } from './live-view';
import type { Heartbeat } from './liveness-table';

/** How long after its start a stale replica waits for a stopped one that has more: they are often started together. */
export const STOPPED_REPLICA_WAIT_MS = 10_000;
/** A larger gap is left to the operator. The default of `haMaxGapNotInSync`. */
const MAX_LAG_BYTES = 256 << 20;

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
    // Waiting for a replica that cannot be elected needs an operator, which ordinary lag must not.
    const counts = (id: number): boolean =>
      candidatesOf(set).includes(id) || !mayHaveLagged(set, brokerId, own, reportOf(id));
    const aheadId = ids.find(
      (id) => (waitsForStopped || isAlive(id)) && hasMoreAcknowledged(reportOf(id), own) && counts(id),
    );
    return aheadId === undefined ? [] : [{ brokerId, aheadId }];
  });
}

/** If the master acknowledges alone, as by default, a slave in the SyncStateSet may lack the end of its last epoch. */
function mayHaveLagged(
  { lastMaster }: BrokerSet,
  brokerId: number,
  own: LogReport,
  other: LogReport | undefined,
): boolean {
  if (other?.epoch !== own.epoch || other.maxOffset - own.maxOffset > MAX_LAG_BYTES) return false;
  return lastMaster?.ackReplicas === 1 && !(lastMaster.brokerId === brokerId && lastMaster.epoch === own.epoch);
}

/** A longer log of an earlier epoch does not count: a later election has discarded its tail. */
function hasMoreAcknowledged(other: LogReport | undefined, own: LogReport): boolean {
  return other !== undefined && other.epoch >= own.epoch && (other.acknowledgedOffset ?? -1) > own.maxOffset;
}

/** The view for an election. A stale replica cannot be elected, but its report counts towards a quorum. */
export function markStale(live: LiveView, stale: readonly StaleReplica[]): LiveView {
  const isStale = (id: number): boolean => stale.some(({ brokerId }) => brokerId === id);
  return {
    ...live,
    alive: live.alive.map((broker) => (isStale(broker.brokerId) ? { ...broker, isStale: true } : broker)),
  };
}
