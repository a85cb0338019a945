/**
 * The one remedy for times that a wrong clock has recorded: a delay that starts in the future starts again when that is
 * noticed (docs/decisions/0017).
 */
import type { Now } from './state-machine';

/** Clocks that are closer than this are taken as they are, so a delay can be this much longer. */
export const MAX_CLOCK_SKEW_MS = 5000;

/** By how much a recorded wall time must be corrected; 0 unless it is in the future by more than the clocks may differ. */
export const aheadByMs = (recordedMs: number, nowMs: number): number =>
  recordedMs - nowMs > MAX_CLOCK_SKEW_MS ? recordedMs - nowMs : 0;

/** Waits for delays whose recorded start cannot be corrected, by the monotonic clock if need be. Pure. */
export class Countdown {
  private noticedMs: number | undefined;

  /**
   * Can be reused for later starts: those that are in the future too were recorded before the clock was corrected.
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
