/**
 * How a transaction ended, as its op message records it (docs/decisions/0045).
 *
 * - `commit` and `rollback` are final. A rollback is the sender's own.
 * - `check-rollback` and `discard` only end the checks. The sender's local transaction may still be running.
 * - `move`: the half message was appended again, and the transaction goes on with that copy.
 */
export const OUTCOMES = ['commit', 'rollback', 'check-rollback', 'discard', 'move'] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** What a request can ask for. */
export type Resolution = Extract<Outcome, 'commit' | 'rollback' | 'check-rollback'>;

export type FinalOutcome = Extract<Outcome, 'commit' | 'rollback' | 'move'>;

export const isFinal = (outcome: Outcome | undefined): outcome is FinalOutcome =>
  outcome === 'commit' || outcome === 'rollback' || outcome === 'move';

/** `apply` replaces the outcome, `repeat` succeeds without a change, and `conflict` fails. */
export type LateVerdict = 'apply' | 'repeat' | 'conflict';

/**
 * Decides a request for a transaction that has ended.
 * @param outcome undefined if an earlier release or a Java broker ended it, and its message is not found in its topic
 */
export function decideLate(outcome: Outcome | undefined, wanted: Resolution): LateVerdict {
  // The answer to a check often crosses the sender's own commit.
  if (wanted === 'check-rollback' || wanted === outcome) return 'repeat';
  return isFinal(outcome) ? 'conflict' : 'apply';
}
