import type { Clock, Timers } from './host';

interface TimeSliceHost {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'endOfTick'>;
}

/**
 * Limits how long one kind of work may keep the event loop from handling I/O. A slice begins with its first use, and
 * ends with that event-loop tick. Several loops can share one. It measures elapsed time, so in the simulator, where
 * computing takes none, it is never used up.
 *
 * @example
 * for (const item of items) {
 *   if (slice.isUsedUp()) await slice.next();
 *   visit(item);
 * }
 */
export class TimeSlice {
  /** Undefined if no slice has begun in this tick. */
  private beganMs: number | undefined;
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly host: TimeSliceHost,
    private readonly lengthMs: number,
  ) {}

  /** Begins this tick's slice, unless it has begun. A loop that checks after each step calls this before the first. */
  begin(): void {
    if (this.beganMs !== undefined) return;
    this.beganMs = this.host.clock.monotonicMs();
    this.host.timers.endOfTick(() => this.end());
  }

  /** Whether the work must wait for the next slice. */
  isUsedUp(): boolean {
    if (this.beganMs !== undefined) return this.host.clock.monotonicMs() - this.beganMs >= this.lengthMs;
    this.begin();
    return false;
  }

  /** Runs `resume` once when this tick's slice has ended, however often it is passed. */
  afterwards(resume: () => void): void {
    this.begin();
    this.waiting.add(resume);
  }

  /** Resolves when the next slice has begun. If the slice is shared, other work may have used that one up too. */
  async next(): Promise<void> {
    await new Promise<void>((resolve) => this.afterwards(resolve));
    this.begin();
  }

  private end(): void {
    const waiting = [...this.waiting];
    this.waiting.clear();
    this.beganMs = undefined;
    for (const resume of waiting) resume();
  }
}
