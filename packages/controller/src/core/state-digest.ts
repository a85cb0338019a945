import type { Checksums } from '@batonmq/host';
import type { DecisionState } from './past-states';
import type { EligibleReplicas, LastMaster, Phase, RegisteredReplica, ReplicaGroupState } from './replica-group-state';

/** Every field of `T`, so that a new field does not compile until it is listed. */
type Fields<T> = Record<T extends unknown ? keyof T : never, unknown>;

/**
 * A digest of what the controllers' decisions depend on, in hexadecimal.
 *
 * Controllers of different releases compare it, so it must never change for a given state. It therefore does not depend
 * on the snapshot's format or on the order of maps and sets, and a field that is unset or false adds nothing. A later
 * release can thus list a new field, provided that earlier commands leave it unset. The election history is left out,
 * because no decision reads it and a release may reword it.
 */
export function stateDigest(checksums: Pick<Checksums, 'md5'>, { groups, cleaned }: DecisionState): string {
  const sorted = [...groups.values()].sort((a, b) => (a.brokerName < b.brokerName ? -1 : 1));
  const text = JSON.stringify([sorted.map(groupFields), [...cleaned].sort()], (_, value: unknown) =>
    value === false || value === null ? undefined : value,
  );
  return checksums.md5(Buffer.from(text, 'utf8')).toString('hex');
}

const ascending = (ids: readonly number[]): number[] => ids.toSorted((a, b) => a - b);

function groupFields(group: ReplicaGroupState): Fields<ReplicaGroupState> {
  return {
    clusterName: group.clusterName,
    brokerName: group.brokerName,
    highestBrokerId: group.highestBrokerId,
    replicas: [...group.replicas.values()].sort((a, b) => a.brokerId - b.brokerId).map(replicaFields),
    masterBrokerId: group.masterBrokerId,
    masterEpoch: group.masterEpoch,
    syncStateSet: ascending(group.syncStateSet),
    syncStateSetEpoch: group.syncStateSetEpoch,
    phase: phaseFields(group.phase),
    lastMaster: group.lastMaster && lastMasterFields(group.lastMaster),
    eligible: group.eligible && eligibleFields(group.eligible),
    everInSync: ascending(group.everInSync),
    lossyEpoch: group.lossyEpoch,
    unprovenEpoch: group.unprovenEpoch,
    adopted: group.adopted,
    isUnchangedSinceAdoption: group.isUnchangedSinceAdoption,
  };
}

function replicaFields(replica: RegisteredReplica): Fields<RegisteredReplica> {
  return {
    brokerId: replica.brokerId,
    address: replica.address,
    internalAddress: replica.internalAddress,
    registerCheckCode: replica.registerCheckCode,
    acceptsElections: replica.acceptsElections,
    ackReplicas: replica.ackReplicas,
    learner: replica.learner,
    isAdopted: replica.isAdopted,
  };
}

function phaseFields(phase: Phase): Fields<Phase> {
  const takeover = phase.kind === 'provisional' || phase.kind === 'accepted' ? phase : undefined;
  return {
    kind: phase.kind,
    isImposed: phase.kind === 'provisional' && phase.isImposed,
    previousAckReplicas: phase.kind === 'accepted' ? phase.previousAckReplicas : undefined,
    previousSet: takeover && ascending(takeover.previousSet),
    passedOver: takeover?.passedOver,
  };
}

function lastMasterFields(master: LastMaster): Fields<LastMaster> {
  const { brokerId, epoch, ackReplicas, syncedOffset, removedCandidates } = master;
  return { brokerId, epoch, ackReplicas, syncedOffset, removedCandidates };
}

function eligibleFields({ ids, confirmOffset }: EligibleReplicas): Fields<EligibleReplicas> {
  return { ids: ascending(ids), confirmOffset };
}
