import type { Timers } from '@batonmq/host';

/**
 * Timers whose `endOfTick` tasks run as one. The host writes to its sockets after each task, so the acknowledgement of
 * a job and the pop of the next then share a write, and the broker stores both records together.
 */
export function withSharedTick(timers: Timers): Pick<Timers, 'after' | 'endOfTick'> {
  const tasks: (() => void)[] = [];
  const runAll = (): void => {
    for (const task of tasks.splice(0)) task();
  };
  return {
    after: (delayMs, task) => timers.after(delayMs, task),
    endOfTick(task) {
      if (tasks.length === 0) timers.endOfTick(runAll);
      tasks.push(task);
    },
  };
}
