/** RocketMQ's default for `transactionCheckMax`. Without that key, the checks after these become rarer. */
export const FREQUENT_CHECKS = 15;

/** What a round does with an open transaction that is old enough to be checked. */
export type CheckStep = 'check' | 'wait' | 'discard';

/**
 * Without a maximum, each further check waits one round longer than the one before. With rounds of 30 s, a decision
 * is then about 8 minutes late after an outage of an hour, and three days take about 150 checks.
 * @param count the checks so far
 * @param roundsSince the rounds since the last of them
 */
export function nextStep(count: number, roundsSince: number, checkMax: number | undefined): CheckStep {
  if (checkMax !== undefined) return count >= checkMax ? 'discard' : 'check';
  return roundsSince > count - FREQUENT_CHECKS ? 'check' : 'wait';
}
