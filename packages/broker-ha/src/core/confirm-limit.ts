// What holds a master back although its acknowledgement rule is met. `Mastership` and the exhaustive search both use
// these functions.
import type { Contact, Lease } from './lease';
import type { SyncStateSet } from './sync-state-set';

/**
 * The offset beyond which nothing may be acknowledged or shown to consumers (docs/internals/replication.md, "Fencing").
 */
export function confirmLimit(set: SyncStateSet, lease: Lease, contact: Contact): number {
  return lease.needsAllMembers(contact) ? Math.min(set.confirmOffset, set.replicatedToAll()) : set.confirmOffset;
}

/**
 * Whether acknowledgements also need a local sync. They do while the controller may have shrunk the set, by a proposal
 * or by electing this master again, because the master may then be its only member (`lazy-flush`).
 */
export function waitsForDisk(set: SyncStateSet, isRenewing: boolean): boolean {
  return isRenewing || set.mayHaveShrunk;
}
