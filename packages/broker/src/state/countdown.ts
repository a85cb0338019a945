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

/**
 * Waits for delays whose recorded start cannot be corrected, by the monotonic clock if need be. Pure.
 *
 * A start in the future may also mean that this broker's clock is behind for a moment. The recorded start is therefore
 * never changed, and counts again as soon as it is in the past.
 */
export class Countdown {
  /**
   * @param noticedMs a monotonic time by which all the delays had begun. Default: when a start is first found to be in
   * the future
   * @param startedMs see {@link startedAt}
   */
  constructor(
    private noticedMs?: number,
    readonly startedMs?: number,
  ) {}

  /** For one delay that this process has started itself, at a monotonic time. No step of the clock affects it. */
  static startedAt(monotonicMs: number): Countdown {
    return new Countdown(undefined, monotonicMs);
  }

  /**
   * One instance can serve a sequence of delays. All starts that lie in the future were recorded before the clock was
   * corrected, so all of them count from the moment when the first one was noticed.
   * @param startMs a wall time
   * @returns the milliseconds that are left; 0 or less once the delay is over
   */
  remainingMs(startMs: number, delayMs: number, now: Now): number {
    if (this.startedMs !== undefined) return this.startedMs + delayMs - now.monotonicMs;
    const byWallClock = startMs + delayMs - now.wallMs;
    if (aheadByMs(startMs, now.wallMs) > 0) this.noticedMs ??= now.monotonicMs;
    else if (startMs <= now.wallMs) this.noticedMs = undefined;
    return this.noticedMs === undefined ? byWallClock : this.noticedMs + delayMs - now.monotonicMs;
  }

  /**
   * How far the clock has stepped since `startMs`, in whole milliseconds; negative if it went back. Add it to the wall
   * times that were counted from `startMs` before they are recorded beside times that are counted from `now`.
   */
  stepSince(startMs: number, now: Now): number {
    return Math.trunc(now.wallMs + this.remainingMs(startMs, 0, now) - startMs);
  }
}
