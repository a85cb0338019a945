import { NodeTimeShares, type TimeShares } from '@batonmq/host/internals';
import type { EventLoop } from './loop/event-loop';
import type { Prng } from './prng';
import type { SimProcess } from './process';

/** The most CPU time that an ordinary task is charged. */
const QUICK_TASK_MS = 0.1;
/** The most that a slow task is charged: more than its user may spend in two iterations of the event loop. */
const SLOW_TASK_MS = 25;
const SLOW_TASK_PROBABILITY = 0.02;
/** The virtual time between two iterations of the event loop. */
const ITERATION_MS = 0.1;

/**
 * Runs the production scheduler, `NodeTimeShares`, in a simulated process. That scheduler gives each user 10 ms of CPU
 * time per iteration of the event loop, and postpones the user's remaining tasks to a later iteration.
 *
 * Computing takes no virtual time, so no task would ever be postponed. The scheduler therefore gets a clock of its own,
 * which also advances by a seeded cost for each task.
 */
export function simTimeShares(loop: EventLoop, process: SimProcess, prng: Prng): TimeShares {
  let cpuMs = 0;
  let pendingCallbacks = 0;
  const clock = { monotonicMs: () => loop.now() + cpuMs };

  /** The scheduler measures a task until this callback, so the task's cost is added just before it. */
  function afterMicrotasks(callback: () => void): void {
    pendingCallbacks += 1;
    loop.after(0, process, () => {
      pendingCallbacks -= 1;
      cpuMs += prng.next() * (prng.chance(SLOW_TASK_PROBABILITY) ? SLOW_TASK_MS : QUICK_TASK_MS);
      callback();
    });
  }

  /** As in Node.js, the next iteration begins only when no callback of `afterMicrotasks` is pending. */
  function nextIteration(callback: () => void): void {
    loop.after(ITERATION_MS, process, () => {
      if (pendingCallbacks > 0) nextIteration(callback);
      else callback();
    });
  }

  return new NodeTimeShares(clock, { afterMicrotasks, nextIteration });
}
