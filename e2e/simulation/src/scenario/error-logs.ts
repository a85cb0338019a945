import type { Fault } from '../faults/fault';
import type { Disruptions } from '../model/disruptions';

/** An error-level line that is the right reaction to a fault, from its injection until the cluster has recovered. */
interface Expected {
  readonly line: RegExp;
  /** Faults of the node that logs it. */
  readonly own?: readonly Fault['kind'][];
  /** Faults of any node. */
  readonly any?: readonly Fault['kind'][];
  /** Faults of a controller. */
  readonly controller?: readonly Fault['kind'][];
}

const DISK: readonly Fault['kind'][] = ['bad-disk', 'full-disk'];
const POWER: readonly Fault['kind'][] = ['crash', 'crash-all'];
/** A slow disk stalls a broker during a role change. */
const DELAYS: readonly Fault['kind'][] = [
  'isolate',
  'split',
  'freeze',
  'slow-disk',
  'hung-sync',
  'reset',
  'close-ports',
  'pause-controllers',
];
const CLOCK_WENT_BACK = /the clock went back|clock stepped back/;

const EXPECTED: readonly Expected[] = [
  // Injected errors carry this mark.
  { line: /\(simulated\)/, own: DISK },
  // A role assignment that a partition delayed is rejected.
  { line: /the controller reports epoch \d+, this log has seen/, any: DELAYS },
  // The controllers failed right after an election.
  {
    line: /role change failed; retrying .* error=request 1002/,
    any: [...DELAYS, 'kill', 'crash', 'site', 'lose-store'],
  },
  // A broker that has suspended its heartbeats declines: its disk failed after the election, or heartbeats were forged.
  // Or the assignment was delayed until the controller had replaced it, and the group has no master to name instead.
  // Or the controller that elected it has failed, and the next leader rejects the acceptance.
  // Or it has lost power, and a member whose report must rule out a loss has failed too (seed 112000057).
  {
    line: /role change failed; retrying .* could not be accepted/,
    own: [...DISK, ...POWER, 'impersonate'],
    any: DELAYS,
    controller: ['kill', 'crash'],
  },
  // A heartbeat from before its readmission reaches an empty controller, which then asks again (seed 112000070).
  { line: /entries to be durable here, but the log ends at 0:|the Raft node stopped; restarting/, own: ['lose-store'] },
  // A start can find what a failed write has left of the index (seed 85000073).
  { line: /the key index is corrupt; rebuilding/, own: DISK },
  { line: /the rest must be restored/, own: [...POWER, ...DISK] },
  // A slave appends bytes as they arrive, so its log can end inside a record.
  {
    line: /truncating the log after its last valid record/,
    own: [...POWER, ...DISK, 'kill', 'kill-all', 'stop'],
  },
  // Any replica that was ahead of the new master truncates its log.
  {
    line: /moved a segment past the log end/,
    any: [...POWER, ...DISK, ...DELAYS, 'kill', 'kill-all', 'stop', 'switch', 'replace-disk', 'impersonate'],
  },
  { line: /commit log not writable; stepping down/, own: DISK },
  { line: /stepping down .* reason=the disk has not responded/, own: ['slow-disk', 'hung-sync'] },
];

export const FAULT_ERROR_LOGS = [CLOCK_WENT_BACK, ...EXPECTED.map(({ line }) => line)];

/** With `inSyncReplicas` above 1, an election waits for the reports of members, which a failed one cannot send. */
export function awaitsFailedMember(line: string, disruptions: Disruptions): boolean {
  const failures: readonly Fault['kind'][] = [...POWER, ...DISK, 'kill', 'kill-all', 'stop'];
  return line.includes('could not be accepted') && failures.some((kind) => disruptions.isInEffect(kind));
}

/** Decides which error-level lines a fault explains, on which node and until when. */
export class ErrorLogs {
  private readonly excuses: { readonly line: RegExp; readonly isExplained: (node: string) => boolean }[] = [];
  /** By broker: until when its clock may be behind its log. */
  private readonly behindUntilMs = new Map<string, number>();

  constructor(
    private readonly disruptions: Disruptions,
    private readonly now: () => number,
  ) {
    this.expect(CLOCK_WENT_BACK, (node) => now() <= (this.behindUntilMs.get(node) ?? -1));
  }

  /** For faults that a workload injects. @param isExplained asked when a matching line is logged */
  expect(line: RegExp, isExplained: (node: string) => boolean): void {
    this.excuses.push({ line, isExplained });
  }

  /**
   * The timestamps of a clock that was ahead reach the log of every replica, where they are in the future for that
   * long.
   */
  clockJumped({ aheadMs, ms }: Extract<Fault, { kind: 'clock' }>, broker: string, replicas: readonly string[]): void {
    for (const name of aheadMs > 0 ? replicas : [broker]) {
      const fromMs = Math.max(this.now(), this.behindUntilMs.get(name) ?? 0);
      this.behindUntilMs.set(name, fromMs + ms + Math.max(0, aheadMs));
    }
  }

  /** @param line starts with the name of the machine and a colon */
  isExpected(line: string): boolean {
    const { disruptions } = this;
    const node = line.slice(0, line.indexOf(':'));
    if (this.excuses.some(({ line: pattern, isExplained }) => pattern.test(line) && isExplained(node))) return true;
    return EXPECTED.some(
      ({ line: pattern, own = [], any = [], controller = [] }) =>
        pattern.test(line) &&
        (own.some((kind) => disruptions.isInEffect(kind, node)) ||
          any.some((kind) => disruptions.isInEffect(kind)) ||
          controller.some((kind) => disruptions.isInEffectOnController(kind))),
    );
  }
}
