/** One broker of a group. Its id is permanent; its address may change. */
export interface RegisteredReplica {
  readonly brokerId: number;
  /** `ip:port` from its last registration. */
  readonly address: string;
  /** `brokerIP2:listenPort`, used if `address` is unreachable. Only BatonMQ brokers register one. */
  readonly internalAddress?: string | undefined;
  /** `ip:port;ms` from the id application; distinguishes a retry from another broker's application. */
  readonly registerCheckCode: string;
  /** Accepts its election before acknowledging any send. True only for BatonMQ brokers. */
  readonly acceptsElections?: boolean;
  /** Its inSyncReplicas; undefined with allAckInSyncStateSet, and for Java brokers. */
  readonly ackReplicas?: number | undefined;
  /** An asyncLearner, which only an operator can make master. Java brokers do not report it. */
  readonly learner?: boolean | undefined;
  /** Other controllers assigned its id, so `everInSync` may lack it although it has been a member. */
  readonly isAdopted?: boolean | undefined;
}

/** What a BatonMQ broker adds to RocketMQ's registration. */
export type ElectionSettings = Pick<
  RegisteredReplica,
  'internalAddress' | 'acceptsElections' | 'ackReplicas' | 'learner'
>;

/**
 * Where a replica group is between two masters (docs/internals/replication.md, "States").
 *
 * RocketMQ shrinks the SyncStateSet to the elected broker at once, so the group has no candidate left if that broker
 * fails before it serves. The two middle phases remember the previous SyncStateSet until that can no longer happen.
 */
export type Phase =
  /** There is no master. The SyncStateSet is that of the last master. */
  | { readonly kind: 'vacant' }
  /** The elected broker has not accepted its election, so it has acknowledged nothing and can be replaced. */
  | ({
      readonly kind: 'provisional';
      /** An operator or an unclean election chose the broker, so its log is not compared with the others. */
      readonly isImposed: boolean;
    } & Takeover)
  /** The elected broker has accepted and may be serving. Only the broker itself can still declare that it has not. */
  | ({ readonly kind: 'accepted'; readonly previousAckReplicas: number | undefined } & Takeover)
  /** The master has changed its SyncStateSet, or its election needed no acceptance. */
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
  /** Its `RegisteredReplica.ackReplicas` at that time. */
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
 * contain only `replicas`. Epochs never decrease while the group exists. `highestBrokerId` is at least every id ever
 * assigned.
 * @source BrokerReplicaInfo, SyncStateInfo (controller.md 4.1)
 */
export interface ReplicaGroupState {
  /** Set by the first broker that applied; never changes. */
  readonly clusterName: string;
  readonly brokerName: string;
  /** The next id is one higher, even after out-of-order applications or removals (controller.md 15.22). */
  readonly highestBrokerId: number;
  readonly replicas: ReadonlyMap<number, RegisteredReplica>;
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
  /**
   * The last epoch from which the masters may lack any amount of the group's history: the group was adopted, or a store
   * that is new, emptied or restored was elected. Under no acknowledgement rule does a replica of an earlier epoch
   * truncate confirmed messages for that, even after a later lossy election.
   */
  readonly unprovenEpoch?: number | undefined;
  /** Adopted from another controller or a saved state. */
  readonly adopted?: boolean | undefined;
  /** The SyncStateSet is unchanged since adoption; a Java master with a higher set epoch may be ignoring it. */
  readonly isUnchangedSinceAdoption?: boolean | undefined;
}

/** The JSON form of a replica group. */
export interface StoredGroup extends Omit<ReplicaGroupState, 'replicas'> {
  readonly replicas: readonly RegisteredReplica[];
}

/** Replica groups by brokerName. */
export type ReplicaGroups = ReadonlyMap<string, ReplicaGroupState>;

/** The address of the recorded master; undefined without one. */
export function masterAddressOf(group: ReplicaGroupState): string | undefined {
  return group.masterBrokerId === undefined ? undefined : group.replicas.get(group.masterBrokerId)?.address;
}

/** The internal address of the broker that advertises `address`. A replaced disk leaves older ids with that address. */
export function internalAddressIn(groups: ReplicaGroups, address: string): string | undefined {
  const replicas = [...groups.values()].flatMap((group) => [...group.replicas.values()]);
  return replicas.findLast((replica) => replica.address === address)?.internalAddress;
}

/** The SyncStateSet of the last master that may have acknowledged messages. */
export function lastSyncStateSet({ phase, syncStateSet }: ReplicaGroupState): readonly number[] {
  return phase.kind === 'provisional' ? phase.previousSet : syncStateSet;
}

/** The replicas among which the last master's acknowledgement rule has placed every confirmed message. */
export function candidatesOf(group: ReplicaGroupState): readonly number[] {
  return [...new Set([...lastSyncStateSet(group), ...(group.eligible?.ids ?? [])])];
}

/** Whether the group has a master whose election is final. The master may have died since. */
export const hasFinalMaster = ({ phase }: Pick<ReplicaGroupState, 'phase'>): boolean =>
  phase.kind === 'accepted' || phase.kind === 'serving';

/** Describes the invariant that the transition violates; undefined if it is valid. */
export function brokenInvariant(previous: ReplicaGroupState | undefined, next: ReplicaGroupState): string | undefined {
  const { masterBrokerId, replicas, syncStateSet, phase } = next;
  if (masterBrokerId !== undefined && !replicas.has(masterBrokerId)) {
    return `master ${masterBrokerId} is not registered`;
  }
  if (masterBrokerId !== undefined && !syncStateSet.includes(masterBrokerId)) {
    return `master ${masterBrokerId} is not in the SyncStateSet`;
  }
  if (!syncStateSet.every((id) => replicas.has(id))) return 'the SyncStateSet contains unregistered replicas';
  if (!candidatesOf(next).every((id) => replicas.has(id))) return 'the candidates include unregistered replicas';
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
