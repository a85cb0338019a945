import type { Clock } from '@batonmq/host';

/** What a slave removed from its log to follow the master of a later epoch. `bytes` may be 0. */
export interface Truncation {
  /** The slave's last epoch before. */
  readonly epoch: number;
  readonly bytes: number;
  /** The part that was confirmed under a rule that promises a second copy. */
  readonly confirmedBytes: number;
}

/** Heartbeats are not acknowledged, so the report is repeated for long enough to outlast a change of the leader. */
const REPEAT_MS = 60_000;

/** The last truncation, for the controllers' history. */
export class TruncationReport {
  /** A power loss may have shortened the log, so that having nothing to truncate proves nothing. */
  hasLostTail = false;
  private last: { readonly truncation: Truncation; readonly atMs: number } | undefined;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  get current(): Truncation | undefined {
    return this.last && this.clock.monotonicMs() - this.last.atMs < REPEAT_MS ? this.last.truncation : undefined;
  }

  recordTruncation(truncation: Truncation): void {
    const isInconclusive = this.hasLostTail || (this.current?.bytes ?? 0) > 0;
    this.hasLostTail = false;
    if (truncation.bytes === 0 && isInconclusive) return;
    this.last = { truncation, atMs: this.clock.monotonicMs() };
  }
}
