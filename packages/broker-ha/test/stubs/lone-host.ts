import type { Cancel, Host, Timers } from '@batonmq/host';
import { World } from '@batonmq/simulator';

/** One simulated machine with a durable `/store`, for testing a component against stubs. */
export function loneHost(seed = 1) {
  const world = new World({ seed, traceLevel: 'none' });
  const machine = world.machine('broker');
  const booted = machine.boot();
  booted.files.makeDirs('/store');
  booted.files.syncDir('/');

  const pending = new Set<Cancel>();
  const track = (cancel: Cancel): Cancel => {
    pending.add(cancel);
    return () => {
      pending.delete(cancel);
      cancel();
    };
  };
  const timers: Timers = {
    ...booted.timers,
    every: (periodMs, task, firstMs) => track(booted.timers.every(periodMs, task, firstMs)),
    after: (delayMs, task) => {
      const fire = (): void => {
        cancel();
        task();
      };
      const cancel = track(booted.timers.after(delayMs, fire));
      return cancel;
    },
  };

  const host: Host = { ...booted, timers };
  return {
    world,
    machine,
    host,
    pendingTimers: (): number => pending.size,
    /** Runs all work that waits for neither a timer nor the disk. */
    settle: () => world.run(1),
  };
}
