import { clearImmediate, setImmediate } from './real-timers';

let flushes: (() => void)[] = [];
let fallback: NodeJS.Immediate | undefined;

/**
 * Implements `Timers.endOfTick`. What the task writes to sockets is sent directly after it: with an immediate of its
 * own, replication would wait for another event-loop iteration at every hop.
 */
export function endOfTick(task: () => void): void {
  setImmediate(task);
  setImmediate(flushAll);
}

/** Runs `flush` after the I/O callbacks of this tick, or after the running `endOfTick` task and its microtasks. */
export function scheduleFlush(flush: () => void): void {
  if (flushes.push(flush) === 1) fallback = setImmediate(flushAll);
}

function flushAll(): void {
  if (flushes.length === 0) return;
  clearImmediate(fallback);
  const due = flushes;
  flushes = [];
  for (const flush of due) flush();
}
