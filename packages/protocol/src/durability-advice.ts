/** The keys of a broker that decide how many replicas have a message when it is acknowledged. */
interface Acknowledgements {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
}

/**
 * The settings that a replica needs so that a failover loses no acknowledged message (docs/evaluation/durability.md).
 * @param replicas the size of its group, without learners
 * @returns `key=value` for each; empty if nothing is missing
 */
export function durabilityAdvice(keys: Acknowledgements, replicas: number): string[] {
  return replicas < 2 || keys.allAckInSyncStateSet || keys.inSyncReplicas >= 2 ? [] : ['allAckInSyncStateSet=true'];
}
