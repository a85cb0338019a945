/** One broker of a set. Its id is permanent; its address may change. */
export interface Member {
  readonly brokerId: number;
  /** `ip:port` from its last registration. */
  readonly address: string;
  /** `brokerIP2:listenPort`, used if `address` is unreachable. Only BatonMQ brokers register one. */
  readonly internalAddress?: string | undefined;
  /** `ip:port;ms` from the id application; distinguishes a retry from another broker's application. */
  readonly registerCheckCode: string;
  /** Confirms its election before acknowledging any send. True only for BatonMQ brokers. */
  readonly confirmsMastership?: boolean;
  /** Its inSyncReplicas; undefined with allAckInSyncStateSet, and for Java brokers. */
  readonly ackReplicas?: number | undefined;
  /** An asyncLearner, which only an operator can make master. Java brokers do not report it. */
  readonly learner?: boolean | undefined;
}

/**
 * The replicated state of all brokers with one brokerName. Immutable.
 *
 * Invariants: the master is in `members`, `syncStateSet` and any `electorate`. Both lists are ascending and contain
 * only members. Epochs never decrease while the set exists. `highestBrokerId` is at least every id ever assigned.
 * @source BrokerReplicaInfo, SyncStateInfo (controller.md 4.1)
 */
export interface BrokerSet {
  /** Set by the first broker that applied; never changes. */
  readonly clusterName: string;
  readonly brokerName: string;
  /** The next id is one higher, even after out-of-order applications or removals (controller.md 15.22). */
  readonly highestBrokerId: number;
  readonly members: ReadonlyMap<number, Member>;
  readonly masterBrokerId: number | undefined;
  /** 0: there never was a master. */
  readonly masterEpoch: number;
  /** The members that have all confirmed messages. */
  readonly syncStateSet: readonly number[];
  readonly syncStateSetEpoch: number;
  /**
   * The SyncStateSet that the master was elected from, until it confirms. It has acknowledged nothing yet, so any of
   * these members may replace it.
   */
  readonly electorate?: readonly number[] | undefined;
  /** The elected broker may confirm only after the candidates have reported their log ends (`log-reports.ts`). */
  readonly awaitsReports?: boolean | undefined;
  /** The last broker whose election was final, with its epoch and its acknowledgement rule at that time. */
  readonly lastMaster?: (Pick<Member, 'brokerId' | 'ackReplicas'> & { readonly epoch: number }) | undefined;
  /**
   * The electorate of a master that has confirmed and not yet changed the SyncStateSet. These members still have all
   * acknowledged messages if that master declares that it has not served.
   */
  readonly formerElectorate?: readonly number[] | undefined;
  /**
   * Members removed for a lost log tail while no master was serving. They become candidates again if all lost theirs.
   */
  readonly doubtful?: readonly number[] | undefined;
  /** Adopted from another controller or a saved state. */
  readonly adopted?: boolean | undefined;
  /** The SyncStateSet is unchanged since adoption; a Java master with a higher set epoch may be ignoring it. */
  readonly untaken?: boolean | undefined;
}

/** The JSON form of a replica group. */
export interface StoredSet extends Omit<BrokerSet, 'members'> {
  readonly members: readonly Member[];
}

/** Replica groups by brokerName. */
export type BrokerSets = ReadonlyMap<string, BrokerSet>;

/** The address of the recorded master; undefined without one. */
export function masterAddressOf(set: BrokerSet): string | undefined {
  return set.masterBrokerId === undefined ? undefined : set.members.get(set.masterBrokerId)?.address;
}

/** The internal address of the broker that advertises `address`. A replaced disk leaves older ids with that address. */
export function internalAddressIn(sets: BrokerSets, address: string): string | undefined {
  const members = [...sets.values()].flatMap((set) => [...set.members.values()]);
  return members.findLast((member) => member.address === address)?.internalAddress;
}

/** The members eligible for a clean election. */
export function candidatesOf(set: BrokerSet): readonly number[] {
  return set.electorate ?? set.syncStateSet;
}

/** Describes the invariant that the transition violates; undefined if it is valid. */
export function brokenInvariant(previous: BrokerSet | undefined, next: BrokerSet): string | undefined {
  const { masterBrokerId, members, syncStateSet, electorate } = next;
  if (masterBrokerId !== undefined && !members.has(masterBrokerId)) return `master ${masterBrokerId} is not a member`;
  if (masterBrokerId !== undefined && !syncStateSet.includes(masterBrokerId)) {
    return `master ${masterBrokerId} is not in the SyncStateSet`;
  }
  if (!syncStateSet.every((id) => members.has(id))) return 'the SyncStateSet contains non-members';
  if (electorate?.every((id) => members.has(id)) === false) return 'the electorate contains non-members';
  if (electorate !== undefined && masterBrokerId === undefined) return 'an electorate without an elected master';
  if (previous === undefined) return undefined;
  if (next.masterEpoch < previous.masterEpoch) return 'the master epoch decreased';
  if (next.syncStateSetEpoch < previous.syncStateSetEpoch) return 'the SyncStateSet epoch decreased';
  if (next.highestBrokerId < previous.highestBrokerId) return 'a broker id could be assigned twice';
  if (next.masterBrokerId !== previous.masterBrokerId && next.masterEpoch === previous.masterEpoch) {
    return 'two masters in one epoch';
  }
  return undefined;
}
