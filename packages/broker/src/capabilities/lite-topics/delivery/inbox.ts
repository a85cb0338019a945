import type { Cancel, Timers } from '@batonmq/host';
import { ChurnSet } from '@batonmq/host/internals';

/** A notification takes nothing, so one message can answer any number of them, and each reads it. */
const RETRIES_PER_WAKE = 8;

/** A suspended request. */
export interface Waiter {
  /** Runs the request again. @returns whether it was answered */
  retry(): boolean;
  /** Answers it without messages. */
  end(): void;
}

/**
 * The lite topics that may have work for a consumer, and its suspended requests. An entry is only a reason to look at
 * the cursor, so a superfluous one is harmless. It is removed only when some consumer has looked.
 */
export class Inbox {
  /** Those that had a batch to deliver when a pop looked, and still wait for it. They are older than the candidates. */
  readonly waiting = new ChurnSet<string>();
  /** All others. */
  readonly candidates = new ChurnSet<string>();
  /** By attempt id, or by an object of the request. */
  readonly waiters = new Map<unknown, Waiter>();
  private cancelWake: Cancel | undefined;

  constructor(private readonly timers: Pick<Timers, 'after'>) {}

  get isEmpty(): boolean {
    return this.waiting.size === 0 && this.candidates.size === 0;
  }

  /** Oldest first. */
  *[Symbol.iterator](): Iterator<string> {
    yield* this.waiting;
    yield* this.candidates;
  }

  add(liteTopic: string): void {
    if (!this.waiting.has(liteTopic)) this.candidates.add(liteTopic);
    this.wake();
  }

  /** Records that a candidate has a batch to deliver. */
  confirm(liteTopic: string): void {
    this.candidates.delete(liteTopic);
    this.waiting.add(liteTopic);
  }

  delete(liteTopic: string): void {
    if (!this.waiting.delete(liteTopic)) this.candidates.delete(liteTopic);
  }

  /** Retries the suspended requests in the next tick, so that the messages of one tick are delivered together. */
  wake(): void {
    if (this.waiters.size === 0) return;
    this.cancelWake ??= this.timers.after(0, () => {
      this.cancelWake = undefined;
      let left = RETRIES_PER_WAKE;
      for (const waiter of this.waiters.values()) {
        if (left-- === 0) return this.wake();
        if (!waiter.retry()) return;
      }
    });
  }

  close(): void {
    this.cancelWake?.();
    for (const waiter of [...this.waiters.values()]) waiter.end();
  }
}
