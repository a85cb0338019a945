import type { OwnRole, Proposal, ProposalOutcome } from '@batonmq/broker-ha/internals';
import type { ReplicaGroupState } from '@batonmq/controller/internals';
import type { SharedSyncStateSet } from './shared-sync-state-set';

/** The keys that decide when a send is acknowledged. */
export interface AckRule {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
  readonly minInSyncReplicas: number;
}

/** What limits one search. */
export interface Bounds {
  readonly replicas: number;
  readonly rule: AckRule;
  readonly faults: number;
  readonly sends: number;
  /** enableElectUncleanMaster */
  readonly unclean?: boolean | undefined;
}

/** A replica's heartbeat, as far as elections read it. */
export interface Report {
  readonly epoch: number;
  readonly maxOffset: number;
  readonly acknowledgedOffset: number;
  readonly assignedEpoch: number;
  readonly hasLostTail: boolean;
  readonly sinceRestartMs: number | undefined;
}

/** The master role of a replica. */
export interface Mastership {
  readonly set: SharedSyncStateSet;
  /** The slaves whose connections the master believes to be open. */
  readonly links: readonly number[];
  /** With one copy: the connection to a member has closed since the last response of the controller. */
  readonly hasSeenClose?: boolean | undefined;
  /** A proposal that the controller has decided, while the response is on its way. */
  readonly pending?: { readonly proposal: Proposal; readonly outcome: ProposalOutcome } | undefined;
}

/** One broker. A log is a string with one letter for each record, so that offsets count records. */
export interface Replica {
  readonly id: number;
  readonly process: 'down' | 'unregistered' | 'registered';
  readonly log: string;
  readonly synced: number;
  readonly confirm: number;
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  readonly hasLostTail: boolean;
  /** Set until it has led or caught up since its start. `waited`: the wait for the other replicas is over. */
  readonly restart?: 'waiting' | 'waited' | undefined;
  /** Its assignment file. */
  readonly assignment: { readonly epoch: number; readonly masterId: number | undefined };
  readonly role: OwnRole;
  /** It has learned of its election. `setEpoch` is set once the controller has accepted its acceptance. */
  readonly takeover?:
    | { readonly epoch: number; readonly setEpoch?: number | undefined; readonly hasEligibleReplicas?: boolean }
    | undefined;
  /** On a connected slave: the master's log end at the handshake. */
  readonly catchUpEnd?: number | undefined;
  readonly mastership?: Mastership | undefined;
  /** What the controller believes. A report is the last heartbeat of a process whose death it has not noticed. */
  readonly seenAs: 'alive' | 'lost' | 'unknown' | Report;
}

/** What the checks know independently of the controller's state. */
export interface Facts {
  /** The log that masters have confirmed, less the losses that the table of guarantees has excused. */
  readonly confirmed: string;
  /** The last SyncStateSet that a master has asked for and obtained. */
  readonly members: readonly number[];
  readonly lastMasterId: number;
  /** The members that left when the set fell below minInSyncReplicas, if the master has confirmed nothing since. */
  readonly lastToLeave: readonly number[];
  /** The replicas that have lost a confirmed record with their power. */
  readonly haveLostData: readonly number[];
  /**
   * A sole member has shown consumers an unsynced record, whose send it did not acknowledge if more copies are
   * promised.
   */
  readonly hasConfirmedAlone: boolean;
  /**
   * The epoch of the last unclean election, or 0. What earlier masters have confirmed, or still confirm, may be lost.
   */
  readonly uncleanEpoch: number;
}

/** One state of a replica group and its controller. Immutable. */
export interface State {
  readonly group: ReplicaGroupState;
  readonly replicas: readonly Replica[];
  readonly facts: Facts;
  readonly faults: number;
  readonly sends: number;
}

/**
 * A transition.
 * - progress: happens eventually in a healthy cluster.
 * - start: the same, if the machine returns.
 * - optional: may happen in a healthy cluster, but recovery must not depend on it.
 * - fault: counts towards `Bounds.faults`.
 */
export interface Step {
  readonly kind: 'progress' | 'start' | 'optional' | 'fault';
  readonly name: string;
  readonly next: State;
  /** The property that this transition breaks. */
  readonly violation?: string | undefined;
}

export const NO_ROLE: OwnRole = { role: 'none', epoch: 0, masterId: undefined, masterAddress: '' };

export const replicaOf = (state: State, id: number): Replica => state.replicas[id - 1] as Replica;

/**
 * Before the first fault, slaves with equal logs are interchangeable, so only the first of them needs to take a step.
 */
export function hasTwin({ faults, replicas }: State, { id, log }: Replica): boolean {
  return faults === 0 && id > 2 && replicas[id - 2]?.log === log;
}

export const lastEpochOf = ({ epochs }: Replica): number => epochs.at(-1)?.epoch ?? -1;

/** Copies field by field, so that all replicas have one shape. A spread makes the search several times slower. */
export function withReplica(
  { group, replicas, facts, faults, sends }: State,
  id: number,
  change: Partial<Replica>,
): State {
  const old = replicas[id - 1] as Replica;
  const copy = {
    id,
    process: old.process,
    log: old.log,
    synced: old.synced,
    confirm: old.confirm,
    epochs: old.epochs,
    hasLostTail: old.hasLostTail,
    restart: old.restart,
    assignment: old.assignment,
    role: old.role,
    takeover: old.takeover,
    catchUpEnd: old.catchUpEnd,
    mastership: old.mastership,
    seenAs: old.seenAs,
  };
  return { group, replicas: replicas.with(id - 1, Object.assign(copy, change)), facts, faults, sends };
}

export const withFacts = (state: State, change: Partial<Facts>): State => ({
  ...state,
  facts: { ...state.facts, ...change },
});

/** As `EpochFile.append`: a new epoch replaces those without data. */
export function withEpoch({ epochs }: Replica, epoch: number, startOffset: number): Replica['epochs'] {
  return [...epochs.filter((entry) => entry.startOffset < startOffset), { epoch, startOffset }];
}

/** Ends a replica's master role, and with it the connections of its slaves. */
export function withoutMastership(state: State, id: number): State {
  if (replicaOf(state, id).mastership === undefined) return state;
  const slaves = state.replicas.filter(({ role, catchUpEnd }) => role.masterId === id && catchUpEnd !== undefined);
  const ended = withReplica(state, id, { mastership: undefined });
  return slaves.reduce((next, slave) => withReplica(next, slave.id, { catchUpEnd: undefined }), ended);
}

export function reportOf(replica: Replica): Report {
  return {
    epoch: lastEpochOf(replica),
    maxOffset: replica.log.length,
    acknowledgedOffset: replica.confirm,
    // A new process reports no epoch until it has received one.
    assignedEpoch: Math.max(replica.role.epoch, replica.takeover?.epoch ?? 0),
    hasLostTail: replica.hasLostTail,
    sinceRestartMs: replica.restart && (replica.restart === 'waiting' ? 0 : Infinity),
  };
}
