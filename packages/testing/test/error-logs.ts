// Jest setup: a test fails if a cluster logs an error that the test did not declare.
import { onErrorLog } from '../src/error-logs';

const MAX_LINES = 20;
/** The simulator marks the disk errors that a test injects. */
const INJECTED = /\(simulated\)/;
const allowed: RegExp[] = [];
const unexpected: string[] = [];

/** Logged after a wall clock is set back, which is one of the faults that a seed can draw. */
export const CLOCK_WENT_BACK = /the clock went back|clock stepped back/;

/** Logged when a former master truncates an unacknowledged tail that spans a segment boundary. */
export const SEGMENT_TRUNCATED = /moved a segment past the log end to the backup directory/;

/** Logged at a start if the log ends inside a record. That of a killed slave can: it appends bytes as they arrive. */
export const TORN_RECORD = /truncating the log after its last valid record/;

/** Allows matching error lines until the current test ends. Call it in the test or in `beforeEach`. */
export function allowErrorLogs(...patterns: RegExp[]): void {
  allowed.push(...patterns);
}

/** @throws Error listing the unexpected lines since the previous call */
export function checkErrorLogs(): void {
  allowed.length = 0;
  const lines = unexpected.splice(0);
  if (lines.length > 0) throw new Error(`unexpected error logs (see allowErrorLogs):\n${lines.join('\n')}`);
}

onErrorLog((line) => {
  const isExpected = [INJECTED, ...allowed].some((pattern) => pattern.test(line));
  if (!isExpected && unexpected.length < MAX_LINES) unexpected.push(line);
});
afterEach(checkErrorLogs);
afterAll(checkErrorLogs);
