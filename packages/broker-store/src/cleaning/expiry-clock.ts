import type { Clock } from '@batonmq/host';

/** Smaller steps of the wall clock are followed at once. */
const TOLERANCE_MS = 60_000;
/** How long a larger step forward must last before it counts as a correction. */
const GRACE_MS = 3_600_000;
/** The mark for the next start is this coarse, so that an idle store rarely has to save it. */
const MARK_STEP_MS = 600_000;

/** The wall clock without its recent steps forward, so that a wrong clock does not expire the whole log. */
export class ExpiryClock {
  /** Wall time minus monotonic time. */
  private trustedOffsetMs: number;
  private aheadSinceMs: number | undefined;

  constructor(private readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>) {
    this.trustedOffsetMs = clock.wallMs() - clock.monotonicMs();
  }

  /**
   * Treats the time since an earlier process's `mark` as a step. A start cannot tell a long stop from a wrong clock.
   * @param markMs epoch milliseconds; 0 if there is none
   */
  resumeFrom(markMs: number): void {
    if (markMs > 0) this.trustedOffsetMs = Math.min(this.trustedOffsetMs, markMs - this.clock.monotonicMs());
  }

  /** A time for `resumeFrom` that `nowMs` has nearly reached. */
  mark(): number {
    return Math.ceil(this.nowMs() / MARK_STEP_MS) * MARK_STEP_MS;
  }

  /** Epoch milliseconds. Call it regularly: steps are noticed only here. */
  nowMs(): number {
    const wallMs = this.clock.wallMs();
    const monotonicMs = this.clock.monotonicMs();
    const isAhead = wallMs - monotonicMs > this.trustedOffsetMs + TOLERANCE_MS;
    if (isAhead) {
      this.aheadSinceMs ??= monotonicMs;
      if (monotonicMs - this.aheadSinceMs < GRACE_MS) return monotonicMs + this.trustedOffsetMs;
    }
    this.aheadSinceMs = undefined;
    this.trustedOffsetMs = wallMs - monotonicMs;
    return wallMs;
  }
}
