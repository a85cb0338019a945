import { candidatesOf, type BrokerSet, type Member, type StoredSet } from './broker-set';

/** What an accepted request changes in one replica group (controller.md 4.2). */
export type Event =
  | {
      readonly kind: 'memberAdded';
      readonly clusterName: string;
      readonly brokerName: string;
      readonly member: Member;
    }
  | { readonly kind: 'memberUpdated'; readonly brokerName: string; readonly member: Member }
  | { readonly kind: 'syncStateSetAltered'; readonly brokerName: string; readonly syncStateSet: readonly number[] }
  /** If `masterBrokerId` is undefined, no successor was found and the candidates are unchanged. */
  | {
      readonly kind: 'masterElected';
      readonly brokerName: string;
      readonly masterBrokerId: number | undefined;
      readonly masterEpoch: number;
      /** The reason returned by the election policy. */
      readonly because?: string | undefined;
      /** Until it confirms, another member of the previous SyncStateSet may replace the master. */
      readonly unconfirmed?: boolean;
      /** See `BrokerSet`. */
      readonly awaitsReports?: boolean | undefined;
      /** The settings promised that no acknowledged message is lost, and this election cannot keep that promise. */
      readonly mayLoseMessages?: boolean | undefined;
    }
  /** The elected broker has synced its log and starts serving. */
  | { readonly kind: 'masterConfirmed'; readonly brokerName: string }
  /** The elected broker has not served and never will in this epoch, so its confirmation is void. */
  | { readonly kind: 'electionDeclined'; readonly brokerName: string }
  /** A member may have lost confirmed messages in a power failure. */
  | {
      readonly kind: 'tailLost';
      readonly brokerName: string;
      readonly brokerId: number;
      /** The recorded master is down too, so it has acknowledged nothing without this member. */
      readonly isMasterDown?: boolean | undefined;
    }
  /** From another controller or a saved state; replaces any existing set. */
  | { readonly kind: 'setAdopted'; readonly brokerName: string; readonly set: StoredSet }
  /** Without ids, removes the whole set. */
  | {
      readonly kind: 'brokerDataCleaned';
      readonly brokerName: string;
      readonly brokerIds: readonly number[] | undefined;
    };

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
      return (
        set &&
        withSyncStateSet({ ...confirmed(set), formerElectorate: undefined, untaken: undefined }, event.syncStateSet)
      );
    case 'masterElected': {
      if (set === undefined) return undefined;
      const { masterBrokerId, masterEpoch, unconfirmed, awaitsReports } = event;
      if (masterBrokerId === undefined) return { ...vacant(set), masterEpoch };
      const elected = withSyncStateSet({ ...set, masterBrokerId, masterEpoch, formerElectorate: undefined }, [
        masterBrokerId,
      ]);
      return unconfirmed === true ? { ...elected, electorate: candidatesOf(set), awaitsReports } : final(elected);
    }
    case 'masterConfirmed':
      return set && { ...confirmed(set), formerElectorate: set.electorate };
    case 'electionDeclined':
      return set && { ...set, electorate: set.formerElectorate ?? candidatesOf(set), formerElectorate: undefined };
    case 'tailLost':
      return set && withoutTail(withoutFormer(set, [event.brokerId]), event.brokerId, event.isMasterDown);
    case 'setAdopted':
      return { ...event.set, members: new Map(event.set.members.map((member) => [member.brokerId, member])) };
    case 'brokerDataCleaned':
      return event.brokerIds === undefined || set === undefined
        ? undefined
        : without(withoutFormer(set, event.brokerIds), event.brokerIds);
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

/** A serving master makes the earlier candidates obsolete. */
function confirmed(set: BrokerSet): BrokerSet {
  return { ...final(set), doubtful: undefined };
}

function final(set: BrokerSet): BrokerSet {
  const { brokerId, ackReplicas } = set.members.get(set.masterBrokerId as number) as Member;
  const lastMaster = { brokerId, ackReplicas, epoch: set.masterEpoch };
  return { ...set, electorate: undefined, awaitsReports: undefined, lastMaster };
}

/** Clears the master and restores the SyncStateSet from before an unconfirmed election. */
function vacant(set: BrokerSet): BrokerSet {
  const next = {
    ...set,
    masterBrokerId: undefined,
    electorate: undefined,
    awaitsReports: undefined,
    formerElectorate: undefined,
  };
  return set.electorate === undefined ? next : withSyncStateSet(next, set.electorate);
}

function withoutFormer(set: BrokerSet, ids: readonly number[]): BrokerSet {
  return { ...set, formerElectorate: set.formerElectorate?.filter((id) => !ids.includes(id)) };
}

function withCandidates(set: BrokerSet, ids: readonly number[]): BrokerSet {
  return set.electorate === undefined ? withSyncStateSet(set, ids) : { ...set, electorate: ascending(ids) };
}

/** Removes a candidate. If it is the last, all have lost their tails, and those removed earlier are eligible again. */
function withoutTail(set: BrokerSet, brokerId: number, isMasterDown = false): BrokerSet {
  const candidates = candidatesOf(set);
  if (!candidates.includes(brokerId)) return set;
  const rest = candidates.filter((id) => id !== brokerId);
  const lost = ascending([...(set.doubtful ?? []), brokerId]);
  if (rest.length === 0) return { ...withCandidates(set, lost), doubtful: undefined };
  const served = set.masterBrokerId !== undefined && set.electorate === undefined && !isMasterDown;
  return { ...withCandidates(set, rest), doubtful: served ? undefined : lost };
}

/** Unlike RocketMQ, raises the affected epochs; otherwise brokers would not notice the change (controller.md 15.21). */
function without(set: BrokerSet, brokerIds: readonly number[]): BrokerSet | undefined {
  const members = new Map(set.members);
  for (const id of brokerIds) members.delete(id);
  if (members.size === 0) return undefined;
  const present = (ids: readonly number[] | undefined) => ids?.filter((id) => members.has(id));
  const masterGone = set.masterBrokerId !== undefined && !members.has(set.masterBrokerId);
  const base = masterGone ? { ...vacant(set), masterEpoch: set.masterEpoch + 1 } : set;
  const next = { ...base, members, electorate: present(base.electorate), doubtful: present(base.doubtful) };
  const left = next.syncStateSet.filter((id) => members.has(id));
  // By removing the last complete replica, the operator accepts those with a lost tail.
  if (left.length === 0 && next.doubtful?.length) {
    return { ...withSyncStateSet(next, next.doubtful), doubtful: undefined };
  }
  return left.length < next.syncStateSet.length ? withSyncStateSet(next, left) : next;
}

/** Each id once, in ascending order. */
export function ascending(ids: readonly number[]): number[] {
  return [...new Set(ids)].sort((a, b) => (a < b ? -1 : 1));
}
