/** The keys of a broker that decide how many replicas have a message when it is acknowledged. */
interface Acknowledgements {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
  readonly minInSyncReplicas: number;
}

/**
 * The settings that a replica needs so that a failover loses no acknowledged message (docs/evaluation/durability.md).
 * @param replicas the size of its group, without learners
 * @returns `key=value` for each; empty if nothing is missing
 */
export function durabilityAdvice(keys: Acknowledgements, replicas: number): string[] {
  const { allAckInSyncStateSet, inSyncReplicas, minInSyncReplicas } = keys;
  if (replicas < 2 || (!allAckInSyncStateSet && inSyncReplicas >= 2)) return [];
  const advice = allAckInSyncStateSet ? [] : ['allAckInSyncStateSet=true'];
  // With two replicas, this minimum would turn each failure of one into an outage.
  if (replicas > 2 && minInSyncReplicas < 2) advice.push('minInSyncReplicas=2');
  return advice;
}
