import type { FailoverOutcome } from '../failover-run';

/** Assertions that hold for every official client after the master is killed under traffic. */
export function expectNothingLost(outcome: FailoverOutcome, messages: number): void {
  expect(outcome.lost).toEqual([]);
  expect(outcome.foreign).toBe(0);
  expect(outcome.acknowledged + outcome.unacknowledged).toBe(messages);
  // Sends are retried for a minute, so a final failure would mean that the group did not recover.
  expect(outcome.unacknowledged).toBe(0);
  expect(outcome.epochAfter).toBeGreaterThan(outcome.epochBefore);
  expect(outcome.inSyncAfter).toBe(3);
}
