/** The keys that decide when a send is acknowledged. */
export interface AckRule {
  readonly allAckInSyncStateSet: boolean;
  /** Replicas that must have a message, including the master. Ignored with `allAckInSyncStateSet`. */
  readonly inSyncReplicas: number;
  readonly minInSyncReplicas: number;
}

/** Whether a slave has each acknowledged message, so that no failover may lose one. */
export function promisesCopies(rule: Pick<AckRule, 'allAckInSyncStateSet' | 'inSyncReplicas'>): boolean {
  return rule.allAckInSyncStateSet || rule.inSyncReplicas > 1;
}

/**
 * Whether a set of this size rejects sends under a rule that promises copies, so that those who leave it can stay
 * eligible.
 */
export function mayHoldConfirmOffset(rule: AckRule, size: number): boolean {
  return promisesCopies(rule) && size < rule.minInSyncReplicas;
}

/** How many of the other members an election needs if the master of a set of this size sends no report. */
export function electionQuorum({ allAckInSyncStateSet, inSyncReplicas }: AckRule, size: number): number {
  return allAckInSyncStateSet || inSyncReplicas <= 1 ? 1 : Math.max(1, size - inSyncReplicas + 1);
}

/** The smallest SyncStateSet with which sends succeed. */
export function requiredMembers({ allAckInSyncStateSet, inSyncReplicas, minInSyncReplicas }: AckRule): number {
  return Math.max(minInSyncReplicas, allAckInSyncStateSet ? 1 : inSyncReplicas);
}

/**
 * Computes the commit log offset up to which sends may be acknowledged.
 *
 * @param written end of the master's own written log
 * @param memberAcks acks of the other members of the set (old and proposed together); -1 for one without a report
 * @returns -1 when nothing may be acknowledged now
 *
 * | rule | acknowledged up to |
 * |---|---|
 * | allAck | the smallest of all; nothing while a member has not reported |
 * | inSyncReplicas <= 1 | own end |
 * | inSyncReplicas = n | what n of the set, master included, have |
 *
 * RocketMQ counts connections. Here an ack counts once per replica, and only for SyncStateSet members, since only they
 * can be elected (`ack-from-nobody`).
 * @source GroupTransferService.doWaitTransfer, CommitLog.handleHA
 */
export function ackedOffset(rule: AckRule, written: number, memberAcks: readonly number[]): number {
  if (rule.allAckInSyncStateSet) return memberAcks.reduce((least, ack) => Math.min(least, ack), written);
  if (rule.inSyncReplicas <= 1) return written;
  const others = [...memberAcks].sort((a, b) => b - a);
  return Math.min(written, others[rule.inSyncReplicas - 2] ?? -1);
}

/**
 * The offset up to which the log survives every clean election from a set with these members. A set smaller than
 * `inSyncReplicas` acknowledges no sends, but what all its members have is safe.
 */
export function safeOffset(rule: AckRule, written: number, memberAcks: readonly number[]): number {
  return Math.max(ackedOffset(rule, written, memberAcks), Math.min(written, ...memberAcks));
}

/** Whether a send may be appended at all. The set counts with the larger of old and proposed size while it changes. */
export function enoughInSync(rule: AckRule, localSize: number, proposedSize: number): boolean {
  return Math.max(localSize, proposedSize) >= rule.minInSyncReplicas;
}
