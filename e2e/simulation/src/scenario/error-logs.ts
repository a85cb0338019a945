import type { Fault } from '../faults/fault';
import type { Disruptions } from '../model/disruptions';

/** Error-level lines that are the right reaction to a fault of the given kinds, or of any kind. */
const EXPECTED: readonly (readonly [RegExp, ...Fault['kind'][]])[] = [
  [/the clock went back|clock stepped back/, 'clock'],
  // A role assignment that a partition delayed is rejected.
  [/the controller reports epoch \d+, this log has seen/, 'isolate', 'split', 'freeze'],
  // The controllers failed right after an election.
  [/role change failed; retrying .* error=request 1002/],
  // A broker that has suspended its heartbeats declines: its disk failed after the election, or heartbeats were forged.
  [/role change failed; retrying .* could not be confirmed/, 'bad-disk', 'full-disk', 'impersonate'],
  // The assignment was delayed until the controller had replaced it, and the group has no master to name instead.
  [/role change failed; retrying .* could not be confirmed/, 'isolate', 'split', 'freeze'],
  [/moved a segment past the log end/],
  [/truncating the log after its last valid record|the rest must be restored/, 'crash', 'bad-disk', 'full-disk'],
  // A slave appends bytes as they arrive, so its log can end inside a record.
  [/truncating the log after its last valid record/, 'kill', 'kill-all', 'stop'],
  [/commit log not writable; stepping down/, 'bad-disk', 'full-disk'],
];

export const FAULT_ERROR_LOGS = EXPECTED.map(([pattern]) => pattern);

export function isExpectedErrorLog(line: string, disruptions: Disruptions): boolean {
  // Injected errors carry this mark.
  if (line.includes('(simulated)')) return true;
  return EXPECTED.some(
    ([pattern, ...kinds]) =>
      pattern.test(line) &&
      (kinds.length === 0 ? disruptions.since(0) : kinds.some((kind) => disruptions.since(0, kind))),
  );
}
