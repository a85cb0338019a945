import type { Clock } from '@batonmq/host';

/**
 * Work that has been behind for less than this is a burst. It gets one round per tick, which keeps request latency low.
 */
const BURST_MS = 250;
/** Background time per millisecond spent elsewhere. Copying a message can take twice as long as receiving it. */
const TIME_FACTOR = 2;
const MAX_TICK_MS = 50;
/** One slow request earns more time than `MAX_TICK_MS`. Up to this much is carried over to the following ticks. */
const MAX_CREDIT_MS = 2000;

/**
 * Decides how long background work may run in one event-loop tick.
 *
 * With a fixed amount of work per tick, a busy producer could add timer messages faster than the broker delivers them,
 * and the growing backlog would delay every consumer's retries. So work that stays behind gets time in proportion to
 * the time that the event loop has spent on everything else.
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
    this.behindSinceMs ??= nowMs;
    const isBehind = nowMs - this.behindSinceMs > BURST_MS;
    this.creditMs = isBehind ? Math.min(this.creditMs + TIME_FACTOR * (nowMs - this.pausedMs), MAX_CREDIT_MS) : 0;
    const untilMs = nowMs + Math.min(this.creditMs, MAX_TICK_MS);
    this.creditMs -= untilMs - nowMs;
    for (;;) {
      const waitMs = round();
      this.pausedMs = this.clock.monotonicMs();
      if (waitMs > 0) this.behindSinceMs = undefined;
      // The last condition ends the loop in the simulator, whose clock does not advance during a tick.
      if (waitMs > 0 || this.pausedMs >= untilMs || this.pausedMs === nowMs) return waitMs;
      nowMs = this.pausedMs;
    }
  }
}
