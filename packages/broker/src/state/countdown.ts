import { CLOCK_TOLERANCE_MS } from '@batonmq/broker-store';
import type { Now } from './state-machine';

/**
 * Waits for a delay that began at a recorded wall time. A start in the future was recorded by a clock that was ahead, so
 * the delay then counts on the monotonic clock, from when that was noticed (docs/decisions/0017). Pure.
 */
export class Countdown {
  private noticedMs: number | undefined;

  /**
   * Can be reused for later starts: those that are in the future too were recorded before the clock was corrected.
   * @returns the milliseconds that are left; 0 or less once the delay is over
   */
  remainingMs(startMs: number, delayMs: number, now: Now): number {
    if (startMs <= now.wallMs + CLOCK_TOLERANCE_MS) {
      this.noticedMs = undefined;
      return startMs + delayMs - now.wallMs;
    }
    return (this.noticedMs ??= now.monotonicMs) + delayMs - now.monotonicMs;
  }
}
