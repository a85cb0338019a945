/** The master and epoch according to the controller. `masterId` is undefined if there is no master. */
export interface RoleAssignment {
  readonly epoch: number;
  readonly masterId: number | undefined;
  readonly masterAddress: string;
  /** The SyncStateSet and its epoch, if included. */
  readonly set?: readonly number[] | undefined;
  readonly setEpoch?: number | undefined;
  /** See `RecordedSet`. */
  readonly hasEligibleReplicas?: boolean | undefined;
}

/**
 * An elected broker's response to its election: it has synced its log and will serve, or it has not served and never
 * will.
 */
export type ElectionResponse =
  | {
      readonly acceptedEpoch: number;
      readonly syncedOffset: number;
      readonly holdsConfirmOffset?: boolean | undefined;
    }
  | { readonly declinedEpoch: number };

/** A replica's replication role; `none` while it is neither master nor slave. */
export type Role = 'master' | 'slave' | 'none';

/** The role that this broker has finished switching to. */
export interface OwnRole {
  readonly role: Role;
  /** 0: none yet. */
  readonly epoch: number;
  readonly masterId: number | undefined;
  readonly masterAddress: string;
}

/**
 * The action for a role assignment. A role switch records the epoch last, so after a failed step the next assignment of
 * the same epoch retries it (`role-before-verdict`).
 */
export type RoleDecision =
  /** Older than what is known, or nothing new. */
  | { readonly kind: 'ignore'; readonly because: 'stale-epoch' | 'known' | 'contradiction' }
  /** Same master, same epoch: take its set if it is newer. */
  | { readonly kind: 'adopt-set' }
  /** There is no master in this epoch: stop acknowledging to the former one, ask for an election. */
  | { readonly kind: 'elect' }
  | { readonly kind: 'become-master' }
  /** Re-elected: writes continue, and a new epoch starts at the log end (`same-master-new-epoch`). */
  | { readonly kind: 'renew-mastership' }
  | { readonly kind: 'become-slave' }
  /** The master is the same, its epoch or address changed. */
  | { readonly kind: 'follow-on' };

/**
 * Decides how broker `selfId` reacts to a role assignment. Pure.
 *
 * | assigned epoch | assigned master | own role | decision |
 * |---|---|---|---|
 * | lower | any | any | ignore: stale |
 * | same | none | any | none: elect; else ignore: known |
 * | same | self | master | adopt-set |
 * | same | self | slave | ignore: contradiction |
 * | same | the one followed | slave | same address: ignore, known; else follow-on |
 * | same | another | master, slave | ignore: contradiction |
 * | same | self / another | none | become-master / become-slave |
 * | higher | none | any | elect |
 * | higher | self | master | renew-mastership |
 * | higher | self | slave, none | become-master |
 * | higher | the one followed | slave | follow-on |
 * | higher | another | any | become-slave |
 */
export function decideRole(assignment: RoleAssignment, own: OwnRole, selfId: number): RoleDecision {
  if (assignment.epoch < own.epoch) return { kind: 'ignore', because: 'stale-epoch' };
  const newer = assignment.epoch > own.epoch;
  if (assignment.masterId === undefined) {
    return newer || own.role === 'none' ? { kind: 'elect' } : { kind: 'ignore', because: 'known' };
  }
  const forSelf = assignment.masterId === selfId;
  if (own.role === 'none') return { kind: forSelf ? 'become-master' : 'become-slave' };
  if (newer) return forNewEpoch(assignment, own, forSelf);
  if (assignment.masterId !== own.masterId) return { kind: 'ignore', because: 'contradiction' };
  if (own.role === 'master') return { kind: 'adopt-set' };
  return assignment.masterAddress === own.masterAddress ? { kind: 'ignore', because: 'known' } : { kind: 'follow-on' };
}

function forNewEpoch(assignment: RoleAssignment, own: OwnRole, forSelf: boolean): RoleDecision {
  if (forSelf) return { kind: own.role === 'master' ? 'renew-mastership' : 'become-master' };
  return { kind: own.role === 'slave' && own.masterId === assignment.masterId ? 'follow-on' : 'become-slave' };
}

/** Whether acknowledgements must stop immediately, before the decision is executed. */
export function mustFence(decision: RoleDecision): boolean {
  switch (decision.kind) {
    case 'become-master':
    case 'become-slave':
    case 'elect':
      return true;
    case 'ignore':
    case 'adopt-set':
    case 'renew-mastership':
    case 'follow-on':
      return false;
    default:
      return decision satisfies never;
  }
}
