import type { Timers } from '@batonmq/host';
import type { Entry } from './core/types';

/** Entries applied per event-loop tick; a few milliseconds of work. */
const SLICE = 256;

type Step = { readonly entries: readonly Entry[]; next: number } | { readonly run: () => void };

/**
 * Applies committed entries in order, a bounded number per tick, so that heartbeats stay on time. Callbacks that depend
 * on those entries share the queue.
 */
export class ApplyQueue {
  /** Index of the last applied entry or restored snapshot. */
  appliedIndex = 0;
  /** Index of the entry that is being applied. It stays set if that throws. */
  applyingIndex: number | undefined;
  private readonly queue: Step[] = [];
  private scheduled = false;
  private left = SLICE;

  /** @param failed receives errors thrown in a later tick */
  constructor(
    private readonly timers: Timers,
    private readonly apply: (entry: Entry) => void,
    private readonly failed: (error: unknown) => void,
  ) {}

  entries(entries: readonly Entry[]): void {
    this.queue.push({ entries, next: 0 });
    this.advance();
  }

  /** Runs `run` after all queued entries are applied; synchronously if possible. */
  then(run: () => void): void {
    this.queue.push({ run });
    this.advance();
  }

  clear(): void {
    this.queue.length = 0;
  }

  private advance(): void {
    for (let step = this.queue[0]; step !== undefined && this.left > 0; step = this.queue[0]) {
      if ('run' in step) {
        this.queue.shift();
        step.run();
        continue;
      }
      const end = Math.min(step.entries.length, step.next + this.left);
      this.left -= end - step.next;
      while (step.next < end) {
        const entry = step.entries[step.next++] as Entry;
        this.appliedIndex = entry.index;
        this.applyingIndex = entry.index;
        this.apply(entry);
        this.applyingIndex = undefined;
      }
      if (step.next === step.entries.length && this.queue[0] === step) this.queue.shift();
    }
    this.schedule();
  }

  private schedule(): void {
    if (this.scheduled || (this.left === SLICE && this.queue.length === 0)) return;
    this.scheduled = true;
    this.timers.endOfTick(() => {
      this.scheduled = false;
      this.left = SLICE;
      try {
        this.advance();
      } catch (error) {
        this.failed(error);
      }
    });
  }
}
