import { lastSyncStateSet, type ReplicaGroupState } from './replica-group-state';
import type { DepartureReason } from './departure';
import { addressIn, MAX_LISTED, reasonOf } from './election-record';
import type { Event } from './event';
import { liveBroker, type LiveView } from './live-view';

/** A replica has joined or left the SyncStateSet, other than by an election. */
export interface SyncStateChange {
  /** Unix time by the proposing leader's clock. */
  readonly timeMs: number;
  readonly clusterName: string;
  readonly brokerName: string;
  readonly brokerId: number;
  readonly address: string;
  /**
   * Anything but `caught-up` means that it has left.
   * - behind: it was alive, but did not keep up with the master.
   * - lost: it is gone, and the controller cannot tell why.
   * - power-loss: it restarted after a power loss, without its unsynced data.
   * - removed: mqadmin cleanBrokerMetadata.
   */
  readonly cause: 'caught-up' | 'behind' | 'lost' | 'power-loss' | 'removed' | DepartureReason;
  /** After the change. */
  readonly syncStateSet: readonly number[];
}

/** The changes that `event` made to a group. */
export function syncStateChanges(
  before: ReplicaGroupState,
  after: ReplicaGroupState,
  event: Event,
  live: LiveView,
): SyncStateChange[] {
  const causeOfLeaving = (id: number): SyncStateChange['cause'] => {
    if (event.kind === 'brokerDataCleaned') return 'removed';
    if (liveBroker(live, before, id)?.hasLostTail === true) return 'power-loss';
    return reasonOf(before, live, id) ?? (liveBroker(live, before, id) === undefined ? 'lost' : 'behind');
  };
  const isProposed = event.kind === 'syncStateSetAltered';
  if (!isProposed && event.kind !== 'brokerDataCleaned') return [];
  const from = isProposed ? before.syncStateSet : lastSyncStateSet(before);
  const to = lastSyncStateSet(after);
  const left = from.filter((id) => !to.includes(id));
  const joined = isProposed ? to.filter((id) => !from.includes(id)) : [];
  return [...left, ...joined].slice(0, MAX_LISTED).map((brokerId) => ({
    timeMs: live.atMs ?? 0,
    clusterName: before.clusterName,
    brokerName: before.brokerName,
    brokerId,
    address: addressIn(before, brokerId),
    cause: to.includes(brokerId) ? 'caught-up' : causeOfLeaving(brokerId),
    syncStateSet: to.slice(0, MAX_LISTED),
  }));
}
