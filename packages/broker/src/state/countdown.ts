/**
 * Handles start times that were recorded while a clock was ahead (docs/decisions/0017).
 *
 * If a master's clock is a year ahead for a moment, a delay that starts in that moment would end a year late. So a
 * delay whose start lies in the future starts again when the broker notices that.
 */
import type { Now } from './state-machine';

/**
 * A start time that is at most this far in the future is accepted, so a delay can be this much longer than requested.
 */
export const MAX_CLOCK_SKEW_MS = 5000;

/**
 * By how much a recorded wall time must be corrected; 0 unless it is in the future by more than the clocks may differ.
 */
export const aheadByMs = (recordedMs: number, nowMs: number): number =>
  recordedMs - nowMs > MAX_CLOCK_SKEW_MS ? recordedMs - nowMs : 0;

/** Waits for delays whose recorded start cannot be corrected, by the monotonic clock if need be. Pure. */
export class Countdown {
  private noticedMs: number | undefined;

  /**
   * One instance can serve a sequence of delays. All starts that lie in the future were recorded before the clock was
   * corrected, so all of them count from the moment when the first one was noticed.
   * @param startMs a wall time
   * @returns the milliseconds that are left; 0 or less once the delay is over
   */
  remainingMs(startMs: number, delayMs: number, now: Now): number {
    const byWallClock = startMs + delayMs - now.wallMs;
    if (aheadByMs(startMs, now.wallMs) > 0) this.noticedMs ??= now.monotonicMs;
    else if (startMs <= now.wallMs) this.noticedMs = undefined;
    return this.noticedMs === undefined ? byWallClock : this.noticedMs + delayMs - now.monotonicMs;
  }
}
