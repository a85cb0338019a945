import type { BackgroundReads } from './background-reads';

const MAX_FUTILE_STEPS = 64;

/**
 * Keeps one endless reader, such as the delivery of timer messages, from repeating the same step forever.
 *
 * A lookup starts over after each load, so it ends only if all its pages are loaded at the same time. That never
 * happens if the page cache is too small for them, or if other readers keep evicting them. A step is futile if it was
 * interrupted without progress, and loaded pages have been evicted since the previous step. After 64 futile steps, one
 * step waits for the disk. A reader that makes progress, or whose loads stay in the page cache, never does.
 */
export class ProgressGuard {
  private futileSteps = 0;
  private evictions = 0;

  /** @param position a number that a step changes when it makes progress */
  constructor(
    private readonly reads: BackgroundReads,
    private readonly position: () => number,
  ) {}

  /** Runs one step, which may throw NotCached or catch it. */
  run<T>(step: () => T): T {
    const { reads } = this;
    if (this.futileSteps >= MAX_FUTILE_STEPS) {
      this.futileSteps = 0;
      return reads.insist(step);
    }
    const { interruptions } = reads;
    const position = this.position();
    try {
      return step();
    } finally {
      if (this.position() !== position) this.futileSteps = 0;
      else if (reads.interruptions > interruptions && reads.evictions > this.evictions) this.futileSteps++;
      this.evictions = reads.evictions;
    }
  }
}
