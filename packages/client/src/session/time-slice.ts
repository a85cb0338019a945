import type { Host } from '@batonmq/host';

const SLICE_MS = 10;

/**
 * Limits how long handlers are started without a turn of the event loop. Promises chain one call to the next, so
 * synchronous handlers would otherwise hold up the application's timers, requests and signals for a whole backlog.
 */
export class TimeSlice {
  /** Undefined if no handler was due since the last turn of the event loop. */
  private startMs: number | undefined;
  private readonly waiting = new Set<() => void>();

  constructor(private readonly host: Pick<Host, 'clock' | 'timers'>) {}

  /** Call before each handler. The first call after a turn of the event loop starts a slice. */
  isUsedUp(): boolean {
    const nowMs = this.host.clock.monotonicMs();
    if (this.startMs !== undefined) return nowMs - this.startMs >= SLICE_MS;
    this.startMs = nowMs;
    this.host.timers.endOfTick(() => this.end());
    return false;
  }

  /** Runs `resume` once when the slice that is used up has ended, however often it is passed. */
  afterwards(resume: () => void): void {
    this.waiting.add(resume);
  }

  /** Resolves when the slice that is used up has ended. Other callers may use up the next one first. */
  ended(): Promise<void> {
    return new Promise((resolve) => this.afterwards(resolve));
  }

  private end(): void {
    const waiting = [...this.waiting];
    this.waiting.clear();
    this.startMs = undefined;
    for (const resume of waiting) resume();
  }
}
