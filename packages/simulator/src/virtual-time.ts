import type { Cancel, Host, Timers } from '@batonmq/host';
import type { SimMachine } from './machine';
import { World } from './world';

const MINUTE_MS = 60_000;

/**
 * One simulated machine, whose time passes only when a test says so. Use it to test a component with timers; a test
 * with several machines needs a {@link World}.
 * @example
 * const time = new VirtualTime();
 * time.host.timers.after(5000, task);
 * await time.pass(5000); // task has run, and time.pendingTimers() is 0
 */
export class VirtualTime {
  readonly world: World;
  readonly computer: SimMachine;
  /** The host of the machine's first process. */
  readonly host: Host;
  private readonly pending = new Set<Cancel>();

  /** @param seed determines the host's random numbers, and what its disk loses in a crash */
  constructor(seed = 1) {
    this.world = new World({ seed, traceLevel: 'none', network: { lossRate: 0 } });
    this.computer = this.world.machine('n0');
    const host = this.computer.boot();
    this.host = { ...host, timers: this.counted(host.timers) };
  }

  /** Returns the number of the host's timers that have neither fired for the last time nor been cancelled. */
  readonly pendingTimers = (): number => this.pending.size;

  /** Runs the events of the next `ms`. The default is enough for work that waits for neither a timer nor the disk. */
  readonly pass = async (ms = 1): Promise<void> => {
    await this.world.run(ms);
  };

  /** Resolves once the test has let `ms` pass. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.world.after(ms, resolve));
  }

  /** Lets time pass until `work` has resolved or rejected. Returns false if that takes longer than `limitMs`. */
  async endsWithin(limitMs: number, work: Promise<unknown>): Promise<boolean> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await this.world.run(limitMs, () => hasEnded);
    return hasEnded;
  }

  /** Lets time pass until `work` has ended, and returns its result. Rejects if that takes longer than a minute. */
  async settle<T>(work: Promise<T>): Promise<T> {
    if (await this.endsWithin(MINUTE_MS, work)) return work;
    throw new Error('expected the work to end within a minute of virtual time, but it is still pending');
  }

  /** Returns whether no timer fires and no packet arrives in the next minute. */
  async staysIdle(): Promise<boolean> {
    const before = this.world.events;
    await this.pass(MINUTE_MS);
    return this.world.events === before;
  }

  private counted(timers: Timers): Timers {
    return {
      ...timers,
      every: (periodMs, task, firstMs) => this.count(timers.every(periodMs, task, firstMs)),
      after: (delayMs, task) => {
        const fire = (): void => {
          cancel();
          task();
        };
        const cancel = this.count(timers.after(delayMs, fire));
        return cancel;
      },
    };
  }

  private count(cancel: Cancel): Cancel {
    this.pending.add(cancel);
    return () => {
      this.pending.delete(cancel);
      cancel();
    };
  }
}
