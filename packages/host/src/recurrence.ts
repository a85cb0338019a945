/** Events that are closer together than this belong to one occasion, so that a burst counts once. */
const OCCASION_MS = 5000;
/** A series with this many occasions has shown its rhythm. */
const REGULAR_OCCASIONS = 3;
const SLACK_MS = 5000;

/**
 * Follows an event that repeats, and tells whether it still does. Times are monotonic ms.
 *
 * A symptom may come in runs with long pauses, such as those of a job. A second Recurrence then follows the starts of
 * those runs; see `JobRuns`.
 */
export class Recurrence {
  /** The events of the present series. */
  count = 0;
  occasions = 0;
  private firstMs = 0;
  private lastMs = -Infinity;
  private occasionMs = -Infinity;
  /** The longest time without an event in the present occasion and in the one before it, including their starts. */
  private pauseMs = 0;
  private earlierPauseMs = 0;

  /** @param maxPauseMs a series ends after this long without an event, whatever its rhythm was */
  constructor(private readonly maxPauseMs: number) {}

  /** The time from the first event of the series to its last. */
  get spanMs(): number {
    return this.count === 0 ? 0 : this.lastMs - this.firstMs;
  }

  /** Counts one event. It starts a new series if the last one has ended. */
  add(nowMs: number): void {
    if (this.hasEnded(nowMs)) this.restart(nowMs);
    if (nowMs - this.occasionMs >= OCCASION_MS) {
      this.occasions += 1;
      this.occasionMs = nowMs;
      this.earlierPauseMs = this.pauseMs;
      this.pauseMs = 0;
    }
    this.pauseMs = Math.max(this.pauseMs, nowMs - this.lastMs);
    this.lastMs = nowMs;
    this.count += 1;
  }

  /** Whether the next event is not overdue. A retry with exponential backoff may wait twice as long as before. */
  isOngoing(nowMs: number): boolean {
    const expectedMs = 2 * Math.max(this.pauseMs, this.earlierPauseMs) + SLACK_MS;
    return nowMs - this.lastMs <= Math.min(expectedMs, this.maxPauseMs);
  }

  /** Whether the series has shown its rhythm, and still keeps it. */
  isRegular(nowMs: number): boolean {
    return this.occasions >= REGULAR_OCCASIONS && this.isOngoing(nowMs);
  }

  /** Whether a further event would start a new series. */
  hasEnded(nowMs: number): boolean {
    return this.occasions >= REGULAR_OCCASIONS ? !this.isOngoing(nowMs) : nowMs - this.lastMs > this.maxPauseMs;
  }

  private restart(nowMs: number): void {
    this.count = 0;
    this.occasions = 0;
    this.firstMs = nowMs;
    this.lastMs = nowMs;
    this.occasionMs = -Infinity;
    this.pauseMs = 0;
  }
}
