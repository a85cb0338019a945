import { World } from '@batonmq/simulator';

export const MINUTE_MS = 60_000;
/** Longer than a stopped remoting client lets its connections drain. */
export const DRAIN_MS = 2500;

/** One simulated machine, whose time passes only when a test says so. */
export class VirtualTime {
  readonly world = new World({ seed: 1, traceLevel: 'none', network: { lossRate: 0 } });
  readonly computer = this.world.machine('n0', { clockDrift: 0 });
  readonly host = this.computer.boot();

  /** The default is enough for everything that waits for no timer. */
  async pass(ms = 1): Promise<void> {
    await this.world.run(ms);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.world.after(ms, resolve));
  }

  async endsWithin(limitMs: number, work: Promise<unknown>): Promise<boolean> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await this.world.run(limitMs, () => hasEnded);
    return hasEnded;
  }

  async settle<T>(work: Promise<T>): Promise<T> {
    expect(await this.endsWithin(MINUTE_MS, work)).toBe(true);
    return work;
  }

  /** Whether no timer fires and no packet arrives in the next minute. */
  async staysIdle(): Promise<boolean> {
    const before = this.world.events;
    await this.pass(MINUTE_MS);
    return this.world.events === before;
  }
}
