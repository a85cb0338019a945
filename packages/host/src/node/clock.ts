import type { Cancel, Clock, Logger, Random, Timers, Scheduler } from '../host';
import { repeating } from '../repeating';
import { endOfTick } from './end-of-tick';
import { cryptoModule } from './lazy-modules';
import { clearTimeout, monotonicMs, nextTick, setImmediate, setInterval, setTimeout, wallMs } from './real-timers';

export const nodeClock: Clock = {
  monotonicMs,
  wallMs,
};

export const nodeRandom: Random = {
  next: () => Math.random(),
  bytes: (length) => cryptoModule().randomBytes(length),
};

/** Longest delay setTimeout takes; longer ones would fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** libuv rounds delays, so a timer may fire up to 1 ms early. Check the clock where precision matters. */
export function nodeTimers(log: Logger): Timers {
  const after = (delayMs: number, task: () => void): Cancel => {
    const timer = setTimeout(task, Math.min(Math.max(delayMs, 0), MAX_DELAY_MS));
    timer.unref();
    // Otherwise Node.js keeps an empty list for this delay until it has passed, and clients choose delays.
    return () => clearTimeout(timer.ref());
  };
  return {
    after,
    every: repeating(after, log),
    endOfTick,
  };
}

let holds = 0;
let holdTimer: NodeJS.Timeout | undefined;

/** All holds share one timer, because a client takes one per request. */
export function nodeKeepAlive(): Cancel {
  let isHeld = true;
  holdTimer ??= setInterval(() => {}, MAX_DELAY_MS);
  const timer = holdTimer;
  if (holds++ === 0) timer.ref();
  return () => {
    if (isHeld && --holds === 0) timer.unref();
    isHeld = false;
  };
}

const ready = Promise.resolve();

/** Scheduling on the Node.js event loop. */
export const nodeScheduler: Scheduler = {
  // nextTick waits for the microtask queue to drain only if it is called from a microtask.
  afterMicrotasks: (task) => void ready.then(() => nextTick(task)),
  nextIteration: (task) => void setImmediate(task),
};
