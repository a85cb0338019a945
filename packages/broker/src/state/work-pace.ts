import type { Clock } from '@batonmq/host';

/** A shorter backlog is a burst, for which one round per tick keeps request latency low. */
const BURST_MS = 250;
/** Copying a message can take twice as long as receiving it. */
const TIME_FACTOR = 2;
const MAX_TICK_MS = 50;
/** The time that one slow request earns is used over several ticks. */
const MAX_CREDIT_MS = 2000;

/**
 * Gives work that stays behind more time than the requests that cause it. With a fixed amount per event loop tick, a busy
 * producer would build a backlog in front of everyone's retries.
 */
export class WorkPace {
  /** Monotonic times. */
  private behindSinceMs: number | undefined;
  private pausedMs = 0;
  private creditMs = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Runs one or more rounds. @param round returns the milliseconds until the next one @returns its last result */
  run(round: () => number): number {
    let nowMs = this.clock.monotonicMs();
    const isBehind = nowMs - (this.behindSinceMs ??= nowMs) > BURST_MS;
    this.creditMs = isBehind ? Math.min(this.creditMs + TIME_FACTOR * (nowMs - this.pausedMs), MAX_CREDIT_MS) : 0;
    const untilMs = nowMs + Math.min(this.creditMs, MAX_TICK_MS);
    this.creditMs -= untilMs - nowMs;
    for (;;) {
      const waitMs = round();
      this.pausedMs = this.clock.monotonicMs();
      if (waitMs > 0) this.behindSinceMs = undefined;
      // A simulated clock stands still during a tick.
      if (waitMs > 0 || this.pausedMs >= untilMs || this.pausedMs === nowMs) return waitMs;
      nowMs = this.pausedMs;
    }
  }
}
