import {
  candidatesOf,
  hasFinalMaster,
  lastSyncStateSet,
  type ReplicaGroupState,
  type EligibleReplicas,
  type RegisteredReplica,
  type Phase,
  type StoredGroup,
} from './replica-group-state';
import type { Ground } from './candidates';

/** What an accepted request changes in one replica group (controller.md 4.2). */
export type Event =
  | {
      readonly kind: 'replicaAdded';
      readonly clusterName: string;
      readonly brokerName: string;
      readonly replica: RegisteredReplica;
    }
  | { readonly kind: 'replicaUpdated'; readonly brokerName: string; readonly replica: RegisteredReplica }
  | {
      readonly kind: 'syncStateSetAltered';
      readonly brokerName: string;
      readonly syncStateSet: readonly number[];
      readonly eligible?: EligibleReplicas | undefined;
      readonly syncedOffset?: number | undefined;
    }
  | MasterElected
  /** The elected broker has synced its log and starts serving. See `MasterElected` for the two flags. */
  | {
      readonly kind: 'electionAccepted';
      readonly brokerName: string;
      readonly isLossy?: boolean | undefined;
      readonly isUnproven?: boolean | undefined;
      readonly eligible?: EligibleReplicas | undefined;
      readonly syncedOffset?: number | undefined;
    }
  /** The elected broker runs, but has not served and never will in this epoch. Any acceptance of it is void. */
  | { readonly kind: 'masterPassedOver'; readonly brokerName: string }
  /** A broker that was passed over has restarted, so whatever held it up may be gone. */
  | { readonly kind: 'replicaRestarted'; readonly brokerName: string; readonly brokerId: number }
  /** From another controller or a saved state; replaces any existing group. */
  | { readonly kind: 'groupAdopted'; readonly brokerName: string; readonly group: StoredGroup }
  /** Without ids, removes the whole group. */
  | {
      readonly kind: 'brokerDataCleaned';
      readonly brokerName: string;
      readonly brokerIds: readonly number[] | undefined;
    };

/** If `masterBrokerId` is undefined, no successor was found and the candidates are unchanged. */
export interface MasterElected {
  readonly kind: 'masterElected';
  readonly brokerName: string;
  readonly masterBrokerId: number | undefined;
  readonly masterEpoch: number;
  /** For the history: why this broker, or none, was chosen. */
  readonly because?: string | undefined;
  /**
   * For the history. `forced`: the settings promised that nothing is lost, and this election cannot keep that promise.
   */
  readonly ground?: Ground | 'forced' | undefined;
  /** What makes the election final: nothing more, the broker's acceptance, or also a comparison of the logs. */
  readonly acceptance?: 'none' | 'unchecked' | 'checked' | undefined;
  /** See `ReplicaGroupState.lossyEpoch`. */
  readonly isLossy?: boolean | undefined;
  /** See `ReplicaGroupState.unprovenEpoch`. */
  readonly isUnproven?: boolean | undefined;
}

/**
 * The group after the event; undefined: there is no such group any more. Never fails: an event for a group that has
 * vanished meanwhile leaves nothing (controller.md 15.25).
 */
export function applyEvent(group: ReplicaGroupState | undefined, event: Event): ReplicaGroupState | undefined {
  switch (event.kind) {
    case 'replicaAdded':
      return withReplica(group ?? emptyGroup(event.clusterName, event.brokerName), event.replica);
    case 'replicaUpdated':
      return group?.replicas.has(event.replica.brokerId) === true ? withReplica(group, event.replica) : group;
    case 'syncStateSetAltered':
      return group && altered(group, event);
    case 'masterElected':
      return group && elected(group, event);
    case 'electionAccepted':
      return group && withLoss({ ...accepted(group, event.syncedOffset), eligible: event.eligible }, event);
    case 'masterPassedOver':
      return group && passedOver(group);
    case 'replicaRestarted':
      return group && { ...group, phase: withIds(group.phase, 'passedOver', (id) => id !== event.brokerId) };
    case 'groupAdopted':
      return { ...event.group, replicas: new Map(event.group.replicas.map((replica) => [replica.brokerId, replica])) };
    case 'brokerDataCleaned':
      return event.brokerIds === undefined || group === undefined ? undefined : without(group, event.brokerIds);
    default:
      return event satisfies never;
  }
}

function emptyGroup(clusterName: string, brokerName: string): ReplicaGroupState {
  return {
    clusterName,
    brokerName,
    highestBrokerId: 0,
    replicas: new Map(),
    masterBrokerId: undefined,
    masterEpoch: 0,
    syncStateSet: [],
    syncStateSetEpoch: 0,
    phase: { kind: 'vacant' },
    everInSync: [],
  };
}

function withReplica(group: ReplicaGroupState, replica: RegisteredReplica): ReplicaGroupState {
  return {
    ...group,
    highestBrokerId: Math.max(group.highestBrokerId, replica.brokerId),
    replicas: new Map(group.replicas).set(replica.brokerId, replica),
  };
}

function withSyncStateSet(group: ReplicaGroupState, ids: readonly number[]): ReplicaGroupState {
  return { ...group, syncStateSet: ascending(ids), syncStateSetEpoch: group.syncStateSetEpoch + 1 };
}

function withLoss(group: ReplicaGroupState, terms: Pick<MasterElected, 'isLossy' | 'isUnproven'>): ReplicaGroupState {
  if (terms.isUnproven === true) return { ...group, unprovenEpoch: group.masterEpoch };
  return terms.isLossy === true ? { ...group, lossyEpoch: group.masterEpoch } : group;
}

/** Makes the master's election final. From now on it may acknowledge messages that only its own SyncStateSet has. */
function withFinalMaster(group: ReplicaGroupState, phase: Phase, syncedOffset?: number): ReplicaGroupState {
  const { brokerId, ackReplicas } = group.replicas.get(group.masterBrokerId as number) as RegisteredReplica;
  const lastMaster = { brokerId, ackReplicas, epoch: group.masterEpoch, syncedOffset };
  const everInSync = ascending([...group.everInSync, ...group.syncStateSet]);
  return { ...group, phase, lastMaster, eligible: undefined, everInSync };
}

function altered(group: ReplicaGroupState, event: Extract<Event, { kind: 'syncStateSetAltered' }>): ReplicaGroupState {
  const {
    syncStateSet,
    eligible,
    syncedOffset = hasFinalMaster(group) ? group.lastMaster?.syncedOffset : undefined,
  } = event;
  const next = withFinalMaster(withSyncStateSet(group, syncStateSet), { kind: 'serving' }, syncedOffset);
  return { ...next, eligible, isUnchangedSinceAdoption: undefined };
}

function elected(group: ReplicaGroupState, event: MasterElected): ReplicaGroupState {
  const { masterBrokerId, masterEpoch, acceptance = 'none' } = event;
  if (masterBrokerId === undefined) return { ...vacant(group), masterEpoch };
  const next = withLoss(withSyncStateSet({ ...group, masterBrokerId, masterEpoch }, [masterBrokerId]), event);
  if (acceptance === 'none') return withFinalMaster(next, { kind: 'serving' });
  const phase: Phase = {
    kind: 'provisional',
    isImposed: acceptance === 'unchecked',
    previousSet: lastSyncStateSet(group),
    passedOver: group.phase.kind === 'provisional' ? group.phase.passedOver : [],
  };
  return { ...next, phase };
}

function accepted(group: ReplicaGroupState, syncedOffset: number | undefined): ReplicaGroupState {
  if (group.phase.kind !== 'provisional') return group;
  const { previousSet, passedOver } = group.phase;
  const phase: Phase = {
    kind: 'accepted',
    // An elected replica from outside the SyncStateSet now has at least what the members had.
    previousSet: ascending([...previousSet, ...group.syncStateSet]),
    passedOver,
    previousAckReplicas: group.lastMaster?.ackReplicas,
  };
  return withFinalMaster(group, phase, syncedOffset);
}

/** Makes the election provisional again, and moves the broker to the end of the list of those that failed. */
function passedOver(group: ReplicaGroupState): ReplicaGroupState {
  const { phase, lastMaster, syncStateSet } = group;
  const { previousSet, passedOver: before } =
    'previousSet' in phase ? phase : { previousSet: syncStateSet, passedOver: [] };
  const masterId = group.masterBrokerId as number;
  return {
    ...group,
    phase: {
      kind: 'provisional',
      isImposed: false,
      previousSet,
      passedOver: [...before.filter((id) => id !== masterId), masterId],
    },
    eligible: phase.kind === 'accepted' ? undefined : group.eligible,
    // The confirmed messages were placed by the earlier master's rule, since this one has acknowledged none.
    lastMaster:
      phase.kind === 'accepted' && lastMaster ? { ...lastMaster, ackReplicas: phase.previousAckReplicas } : lastMaster,
  };
}

/** Clears the master and restores the SyncStateSet from before a provisional election. */
function vacant(group: ReplicaGroupState): ReplicaGroupState {
  const next: ReplicaGroupState = { ...group, masterBrokerId: undefined, phase: { kind: 'vacant' } };
  return group.phase.kind === 'provisional' ? withSyncStateSet(next, group.phase.previousSet) : next;
}

function withIds(phase: Phase, list: 'previousSet' | 'passedOver', keeps: (id: number) => boolean): Phase {
  return 'previousSet' in phase ? { ...phase, [list]: phase[list].filter(keeps) } : phase;
}

/** Unlike RocketMQ, raises the affected epochs; otherwise brokers would not notice the change (controller.md 15.21). */
function without(group: ReplicaGroupState, brokerIds: readonly number[]): ReplicaGroupState | undefined {
  const remains = (id: number): boolean => !brokerIds.includes(id);
  const replicas = new Map([...group.replicas].filter(([id]) => remains(id)));
  if (replicas.size === 0) return undefined;
  const isMasterGone = group.masterBrokerId !== undefined && !remains(group.masterBrokerId);
  const base = isMasterGone ? { ...vacant(group), masterEpoch: group.masterEpoch + 1 } : group;
  const removedCandidates =
    (group.lastMaster?.removedCandidates ?? 0) + candidatesOf(group).filter((id) => !remains(id)).length;
  const next: ReplicaGroupState = {
    ...base,
    replicas,
    lastMaster: group.lastMaster && { ...group.lastMaster, removedCandidates: removedCandidates || undefined },
    phase: withIds(withIds(base.phase, 'previousSet', remains), 'passedOver', remains),
    eligible: base.eligible && { ...base.eligible, ids: base.eligible.ids.filter(remains) },
    everInSync: base.everInSync.filter(remains),
  };
  return next.syncStateSet.every(remains) ? next : withSyncStateSet(next, next.syncStateSet.filter(remains));
}

/** Each id once, in ascending order. */
export function ascending(ids: readonly number[]): number[] {
  return [...new Set(ids)].sort((a, b) => (a < b ? -1 : 1));
}
