import type { Cancel, Logger, Timers } from '@batonmq/host';
import { repeating } from '@batonmq/host/internals';
import type { EventLoop } from './loop/event-loop';
import type { SimProcess } from './process';

// Cached because a global lookup costs about a microsecond inside the Jest sandbox.
const { min } = Math;

/** The largest setTimeout delay; longer delays are clamped. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Timers of one process. @param rate how many of its milliseconds pass in one virtual millisecond */
export function simTimers(loop: EventLoop, process: SimProcess, rate: number, log: Logger): Timers {
  const after = (delayMs: number, task: () => void): Cancel => {
    if (!process.alive) return () => {};
    const event = loop.after(min(delayMs > 0 ? delayMs : 0, MAX_DELAY_MS) / rate, process, task);
    return () => loop.cancel(event);
  };
  return {
    after,
    every: repeating(after, log),
    endOfTick(task) {
      if (process.alive) loop.endOfTick(process, task);
    },
  };
}
