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
 * Where a replica group is between two masters (docs/replication.md, "States").
 *
 * RocketMQ shrinks the SyncStateSet to the elected broker at once, so the group has no candidate left if that broker
 * fails before it serves. The two middle phases remember the previous SyncStateSet until that can no longer happen.
 */
export type Phase =
  /** There is no master. The SyncStateSet is that of the last master. */
  | { readonly kind: 'vacant' }
  /** The elected broker has not confirmed its election, so it has acknowledged nothing and can be replaced. */
  | ({
      readonly kind: 'provisional';
      /** An operator or an unclean election chose the broker, so its log is not compared with the others. */
      readonly isImposed: boolean;
    } & Takeover)
  /** The elected broker has confirmed and may be serving. Only the broker itself can still declare that it has not. */
  | ({ readonly kind: 'confirmed'; readonly previousAckReplicas: number | undefined } & Takeover)
  /** The master has changed its SyncStateSet, or its election needed no confirmation. */
  | { readonly kind: 'serving' };

/** What the group falls back on if the elected broker fails to take over. */
export interface Takeover {
  /** The SyncStateSet of the last master. */
  readonly previousSet: readonly number[];
  /** The brokers that were running but failed to take over since that master, the latest last. */
  readonly passedOver: readonly number[];
}

/** The last broker whose election was final. */
export interface LastMaster {
  readonly brokerId: number;
  readonly epoch: number;
  /** Its `Member.ackReplicas` at that time. */
  readonly ackReplicas?: number | undefined;
  /** The log end that it synced for its election or its last shrink. No power loss can leave it with less. */
  readonly syncedOffset?: number | undefined;
  /**
   * How many candidates an operator has removed since its last change of the set. They may have held the other copies.
   */
  readonly removedCandidates?: number | undefined;
}

/**
 * Replicas that left a SyncStateSet which thereby fell below minInSyncReplicas, at the master's request or through an
 * election. The master confirms nothing more while this list exists, so they cannot fall behind and remain candidates.
 * @source Kafka's KIP-966, "Eligible Leader Replicas"
 */
export interface EligibleReplicas {
  readonly ids: readonly number[];
  /** The master's confirm offset when they left. A replica with a shorter log is not complete. */
  readonly confirmOffset: number;
}

/**
 * The replicated state of all brokers with one brokerName. Immutable.
 *
 * Invariants: there is a master unless the phase is `vacant`, and it is in `syncStateSet`. All lists of ids
 * contain only `members`. Epochs never decrease while the set exists. `highestBrokerId` is at least every id ever
 * assigned.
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
  readonly phase: Phase;
  readonly lastMaster?: LastMaster | undefined;
  readonly eligible?: EligibleReplicas | undefined;
  /**
   * The replicas that have ever been in the SyncStateSet, and therefore have the state that the log cannot give them.
   */
  readonly everInSync: readonly number[];
  /**
   * The last epoch whose master was elected although it may lack confirmed messages, as the table of guarantees allows.
   * Replicas of earlier epochs may truncate such messages.
   */
  readonly lossyEpoch?: number | undefined;
  /** Adopted from another controller or a saved state. */
  readonly adopted?: boolean | undefined;
  /** The SyncStateSet is unchanged since adoption; a Java master with a higher set epoch may be ignoring it. */
  readonly isUnchangedSinceAdoption?: boolean | undefined;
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

/** The SyncStateSet of the last master that may have acknowledged messages. */
export function lastSyncStateSet({ phase, syncStateSet }: BrokerSet): readonly number[] {
  return phase.kind === 'provisional' ? phase.previousSet : syncStateSet;
}

/** The replicas among which the last master's acknowledgement rule has placed every confirmed message. */
export function candidatesOf(set: BrokerSet): readonly number[] {
  return [...new Set([...lastSyncStateSet(set), ...(set.eligible?.ids ?? [])])];
}

/** Whether the group has a master whose election is final. The master may have died since. */
export const hasFinalMaster = ({ phase }: Pick<BrokerSet, 'phase'>): boolean =>
  phase.kind === 'confirmed' || phase.kind === 'serving';

/** Describes the invariant that the transition violates; undefined if it is valid. */
export function brokenInvariant(previous: BrokerSet | undefined, next: BrokerSet): string | undefined {
  const { masterBrokerId, members, syncStateSet, phase } = next;
  if (masterBrokerId !== undefined && !members.has(masterBrokerId)) return `master ${masterBrokerId} is not a member`;
  if (masterBrokerId !== undefined && !syncStateSet.includes(masterBrokerId)) {
    return `master ${masterBrokerId} is not in the SyncStateSet`;
  }
  if (!syncStateSet.every((id) => members.has(id))) return 'the SyncStateSet contains non-members';
  if (!candidatesOf(next).every((id) => members.has(id))) return 'the candidates include non-members';
  if ((phase.kind === 'vacant') !== (masterBrokerId === undefined)) {
    return `the phase is ${phase.kind}, but the master is ${masterBrokerId ?? 'none'}`;
  }
  if (previous === undefined) return undefined;
  if (next.masterEpoch < previous.masterEpoch) return 'the master epoch decreased';
  if (next.syncStateSetEpoch < previous.syncStateSetEpoch) return 'the SyncStateSet epoch decreased';
  if (next.highestBrokerId < previous.highestBrokerId) return 'a broker id could be assigned twice';
  if (next.masterBrokerId !== previous.masterBrokerId && next.masterEpoch === previous.masterEpoch) {
    return 'two masters in one epoch';
  }
  return undefined;
}
