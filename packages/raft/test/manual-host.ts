import { silentLog, type Timers } from '@batonmq/host';
import { nodeChecksums } from '@batonmq/host/internals';

interface Timer {
  readonly dueMs: number;
  readonly task: () => void;
}

/** Resolves after all pending promise callbacks have run. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A host on which time passes and ticks end only when the test says so. It has no jitter. */
export class ManualHost {
  /** Setting it moves the clock without running timers. */
  nowMs = 1000;
  private readonly armed = new Set<Timer>();
  private readonly atEndOfTick: (() => void)[] = [];
  private draws = 0;

  readonly log = silentLog;
  readonly checksums = nodeChecksums;
  readonly clock = { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs };
  readonly random = { next: () => 0, bytes: (length: number) => Buffer.alloc(length, ++this.draws) };
  readonly timers: Timers = {
    after: (delayMs, task) => {
      const timer = { dueMs: this.nowMs + delayMs, task };
      this.armed.add(timer);
      return () => void this.armed.delete(timer);
    },
    every: () => {
      throw new Error('a ManualHost has no repeating timers');
    },
    endOfTick: (task) => void this.atEndOfTick.push(task),
  };

  get timerCount(): number {
    return this.armed.size;
  }

  endTick(): void {
    for (const task of this.atEndOfTick.splice(0)) task();
  }

  /** Advances the clock, and runs each timer at its time. */
  pass(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      const [next] = [...this.armed].sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined || next.dueMs > endMs) break;
      this.armed.delete(next);
      this.nowMs = Math.max(this.nowMs, next.dueMs);
      next.task();
    }
    this.nowMs = endMs;
  }
}
