import type { Timers } from '@batonmq/host';

/** A call that is cancelled while it waits is charged to no budget, so few may wait. */
export const MAX_BATCH_CALLS = 64;

/**
 * Lets the calls of one event-loop tick start together, in the order of their arrival. Each stage of their methods then
 * runs for all of them in a row, which takes about a tenth less CPU time than running each call from within the HTTP/2
 * parser.
 */
export class CallBatcher {
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly timers: Pick<Timers, 'endOfTick'>) {}

  /** Calls `start`, which must not throw, at the end of the tick or when the batch is full. */
  add(start: () => void): void {
    const count = this.waiting.push(start);
    if (count === 1) this.timers.endOfTick(this.flush);
    if (count === MAX_BATCH_CALLS) this.flush();
  }

  private readonly flush = (): void => {
    for (const start of this.waiting.splice(0)) start();
  };
}
