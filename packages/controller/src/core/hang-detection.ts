import { hasFinalMaster, type ReplicaGroupState } from './replica-group-state';
import { quorumOf } from './candidates';

/** A member with a heartbeat within this time is healthy enough to become master. */
const FRESH_MS = 700;

export interface HeartbeatAges {
  /** Milliseconds since the broker's last heartbeat of any kind; undefined if it has no watchdog. */
  silenceOf(brokerId: number): number | undefined;
  readonly limitMs: number;
}

/**
 * Whether the master's watchdog has timed out while enough members for an election are healthy. If all are silent, the
 * network is the likely cause. Applies only to groups of BatonMQ brokers, which switch roles quickly and without loss.
 */
export function isHung(group: ReplicaGroupState, { silenceOf, limitMs }: HeartbeatAges): boolean {
  const { masterBrokerId, replicas, syncStateSet } = group;
  if (masterBrokerId === undefined || !hasFinalMaster(group)) return false;
  if ((silenceOf(masterBrokerId) ?? 0) < limitMs) return false;
  if (!syncStateSet.every((id) => replicas.get(id)?.acceptsElections === true)) return false;
  const healthy = syncStateSet.filter((id) => id !== masterBrokerId && (silenceOf(id) ?? Infinity) < FRESH_MS);
  return healthy.length >= quorumOf(group);
}
