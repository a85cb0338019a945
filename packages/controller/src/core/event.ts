import {
  candidatesOf,
  hasFinalMaster,
  lastSyncStateSet,
  type BrokerSet,
  type EligibleReplicas,
  type Member,
  type Phase,
  type StoredSet,
} from './broker-set';
import type { Basis } from './candidates';

/** What an accepted request changes in one replica group (controller.md 4.2). */
export type Event =
  | {
      readonly kind: 'memberAdded';
      readonly clusterName: string;
      readonly brokerName: string;
      readonly member: Member;
    }
  | { readonly kind: 'memberUpdated'; readonly brokerName: string; readonly member: Member }
  | {
      readonly kind: 'syncStateSetAltered';
      readonly brokerName: string;
      readonly syncStateSet: readonly number[];
      readonly eligible?: EligibleReplicas | undefined;
      readonly syncedOffset?: number | undefined;
    }
  | MasterElected
  /** The elected broker has synced its log and starts serving. `isLossy`: see `BrokerSet.lossyEpoch`. */
  | {
      readonly kind: 'masterConfirmed';
      readonly brokerName: string;
      readonly isLossy?: boolean | undefined;
      readonly eligible?: EligibleReplicas | undefined;
      readonly syncedOffset?: number | undefined;
    }
  /** The elected broker runs, but has not served and never will in this epoch. Any confirmation of it is void. */
  | { readonly kind: 'masterPassedOver'; readonly brokerName: string }
  /** A broker that was passed over has restarted, so whatever held it up may be gone. */
  | { readonly kind: 'memberRestarted'; readonly brokerName: string; readonly brokerId: number }
  /** From another controller or a saved state; replaces any existing set. */
  | { readonly kind: 'setAdopted'; readonly brokerName: string; readonly set: StoredSet }
  /** Without ids, removes the whole set. */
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
  readonly basis?: Basis | 'forced' | undefined;
  /** What makes the election final: nothing more, the broker's confirmation, or also a comparison of the logs. */
  readonly confirmation?: 'none' | 'unchecked' | 'checked' | undefined;
  /** See `BrokerSet.lossyEpoch`. */
  readonly isLossy?: boolean | undefined;
}

/**
 * The set after the event; undefined: there is no such set any more. Never fails: an event for a set that has vanished
 * meanwhile leaves nothing (controller.md 15.25).
 */
export function applyEvent(set: BrokerSet | undefined, event: Event): BrokerSet | undefined {
  switch (event.kind) {
    case 'memberAdded':
      return withMember(set ?? emptySet(event.clusterName, event.brokerName), event.member);
    case 'memberUpdated':
      return set?.members.has(event.member.brokerId) === true ? withMember(set, event.member) : set;
    case 'syncStateSetAltered':
      return set && altered(set, event);
    case 'masterElected':
      return set && elected(set, event);
    case 'masterConfirmed':
      return set && withLoss({ ...confirmed(set, event.syncedOffset), eligible: event.eligible }, event.isLossy);
    case 'masterPassedOver':
      return set && passedOver(set);
    case 'memberRestarted':
      return set && { ...set, phase: withIds(set.phase, 'passedOver', (id) => id !== event.brokerId) };
    case 'setAdopted':
      return { ...event.set, members: new Map(event.set.members.map((member) => [member.brokerId, member])) };
    case 'brokerDataCleaned':
      return event.brokerIds === undefined || set === undefined ? undefined : without(set, event.brokerIds);
    default:
      return event satisfies never;
  }
}

function emptySet(clusterName: string, brokerName: string): BrokerSet {
  return {
    clusterName,
    brokerName,
    highestBrokerId: 0,
    members: new Map(),
    masterBrokerId: undefined,
    masterEpoch: 0,
    syncStateSet: [],
    syncStateSetEpoch: 0,
    phase: { kind: 'vacant' },
    everInSync: [],
  };
}

function withMember(set: BrokerSet, member: Member): BrokerSet {
  return {
    ...set,
    highestBrokerId: Math.max(set.highestBrokerId, member.brokerId),
    members: new Map(set.members).set(member.brokerId, member),
  };
}

function withSyncStateSet(set: BrokerSet, ids: readonly number[]): BrokerSet {
  return { ...set, syncStateSet: ascending(ids), syncStateSetEpoch: set.syncStateSetEpoch + 1 };
}

const withLoss = (set: BrokerSet, isLossy = false): BrokerSet =>
  isLossy ? { ...set, lossyEpoch: set.masterEpoch } : set;

/** Makes the master's election final. From now on it may acknowledge messages that only its own SyncStateSet has. */
function withFinalMaster(set: BrokerSet, phase: Phase, syncedOffset?: number): BrokerSet {
  const { brokerId, ackReplicas } = set.members.get(set.masterBrokerId as number) as Member;
  const lastMaster = { brokerId, ackReplicas, epoch: set.masterEpoch, syncedOffset };
  const everInSync = ascending([...set.everInSync, ...set.syncStateSet]);
  return { ...set, phase, lastMaster, eligible: undefined, everInSync };
}

function altered(set: BrokerSet, event: Extract<Event, { kind: 'syncStateSetAltered' }>): BrokerSet {
  const {
    syncStateSet,
    eligible,
    syncedOffset = hasFinalMaster(set) ? set.lastMaster?.syncedOffset : undefined,
  } = event;
  const next = withFinalMaster(withSyncStateSet(set, syncStateSet), { kind: 'serving' }, syncedOffset);
  return { ...next, eligible, isUnchangedSinceAdoption: undefined };
}

function elected(
  set: BrokerSet,
  { masterBrokerId, masterEpoch, confirmation = 'none', isLossy }: MasterElected,
): BrokerSet {
  if (masterBrokerId === undefined) return { ...vacant(set), masterEpoch };
  const next = withLoss(withSyncStateSet({ ...set, masterBrokerId, masterEpoch }, [masterBrokerId]), isLossy);
  if (confirmation === 'none') return withFinalMaster(next, { kind: 'serving' });
  const phase: Phase = {
    kind: 'provisional',
    isImposed: confirmation === 'unchecked',
    previousSet: lastSyncStateSet(set),
    passedOver: set.phase.kind === 'provisional' ? set.phase.passedOver : [],
  };
  return { ...next, phase };
}

function confirmed(set: BrokerSet, syncedOffset: number | undefined): BrokerSet {
  if (set.phase.kind !== 'provisional') return set;
  const { previousSet, passedOver } = set.phase;
  const phase: Phase = {
    kind: 'confirmed',
    // An elected replica from outside the SyncStateSet now has at least what the members had.
    previousSet: ascending([...previousSet, ...set.syncStateSet]),
    passedOver,
    previousAckReplicas: set.lastMaster?.ackReplicas,
  };
  return withFinalMaster(set, phase, syncedOffset);
}

/** Makes the election provisional again, and moves the broker to the end of the list of those that failed. */
function passedOver(set: BrokerSet): BrokerSet {
  const { phase, lastMaster, syncStateSet } = set;
  const { previousSet, passedOver: before } =
    'previousSet' in phase ? phase : { previousSet: syncStateSet, passedOver: [] };
  const masterId = set.masterBrokerId as number;
  return {
    ...set,
    phase: {
      kind: 'provisional',
      isImposed: false,
      previousSet,
      passedOver: [...before.filter((id) => id !== masterId), masterId],
    },
    eligible: phase.kind === 'confirmed' ? undefined : set.eligible,
    // The confirmed messages were placed by the earlier master's rule, since this one has acknowledged none.
    lastMaster:
      phase.kind === 'confirmed' && lastMaster ? { ...lastMaster, ackReplicas: phase.previousAckReplicas } : lastMaster,
  };
}

/** Clears the master and restores the SyncStateSet from before a provisional election. */
function vacant(set: BrokerSet): BrokerSet {
  const next: BrokerSet = { ...set, masterBrokerId: undefined, phase: { kind: 'vacant' } };
  return set.phase.kind === 'provisional' ? withSyncStateSet(next, set.phase.previousSet) : next;
}

function withIds(phase: Phase, list: 'previousSet' | 'passedOver', keeps: (id: number) => boolean): Phase {
  return 'previousSet' in phase ? { ...phase, [list]: phase[list].filter(keeps) } : phase;
}

/** Unlike RocketMQ, raises the affected epochs; otherwise brokers would not notice the change (controller.md 15.21). */
function without(set: BrokerSet, brokerIds: readonly number[]): BrokerSet | undefined {
  const remains = (id: number): boolean => !brokerIds.includes(id);
  const members = new Map([...set.members].filter(([id]) => remains(id)));
  if (members.size === 0) return undefined;
  const isMasterGone = set.masterBrokerId !== undefined && !remains(set.masterBrokerId);
  const base = isMasterGone ? { ...vacant(set), masterEpoch: set.masterEpoch + 1 } : set;
  const removedCandidates =
    (set.lastMaster?.removedCandidates ?? 0) + candidatesOf(set).filter((id) => !remains(id)).length;
  const next: BrokerSet = {
    ...base,
    members,
    lastMaster: set.lastMaster && { ...set.lastMaster, removedCandidates: removedCandidates || undefined },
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
