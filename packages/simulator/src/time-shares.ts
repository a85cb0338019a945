import { NodeTimeShares, type TimeShares } from '@batonmq/host/internals';
import type { EventLoop } from './loop/event-loop';
import type { Prng } from './prng';
import type { SimProcess } from './process';

/** Most tasks take microseconds. This share of them uses up one or two turns. */
const SLOW_RATE = 0.02;
const QUICK_MS = 0.1;
const SLOW_MS = 25;
/** The virtual time for which an owner waits after it has used up a turn. */
const ITERATION_MS = 0.1;

/**
 * Runs the production scheduler in a simulated process. Computing takes no virtual time, so the scheduler gets a clock
 * of its own, on which each task has a seeded cost.
 */
export function simTimeShares(loop: EventLoop, process: SimProcess, prng: Prng): TimeShares {
  let cpuMs = 0;
  let pendingSteps = 0;
  const afterMicrotasks = (step: () => void): void => {
    pendingSteps += 1;
    loop.after(0, process, () => {
      pendingSteps -= 1;
      cpuMs += prng.next() * (prng.chance(SLOW_RATE) ? SLOW_MS : QUICK_MS);
      step();
    });
  };
  // As in Node.js, the next iteration of the event loop begins only after all those steps.
  const nextIteration = (task: () => void): void =>
    void loop.after(ITERATION_MS, process, () => (pendingSteps > 0 ? nextIteration(task) : task()));
  return new NodeTimeShares({ monotonicMs: () => loop.now() + cpuMs }, { afterMicrotasks, nextIteration });
}
