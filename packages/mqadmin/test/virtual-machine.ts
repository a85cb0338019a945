import type { Host } from '@batonmq/host';
import { World } from '@batonmq/simulator';

/** How much virtual time one test may take. */
const LIMIT_MS = 300_000;
const FIRST_PORT = 20_000;
/** Leaves room for the ports next to a broker's own. */
const PORT_DISTANCE = 10;

/**
 * A simulated machine that takes the place of the real one for `startCluster`, the clients and mqadmin. No pause of the
 * real machine can then start an election or end a request. A spec installs it with `jest.mock('@batonmq/host')`.
 */
class VirtualMachine {
  private readonly world = new World({ seed: 1, traceLevel: 'none', network: { lossRate: 0 } });
  readonly host: Host = this.world.machine('localhost', { address: '127.0.0.1' }).boot();
  private lastPort = FIRST_PORT;

  freePorts(count: number): number[] {
    const ports = Array.from({ length: count }, (_, index) => this.lastPort + (index + 1) * PORT_DISTANCE);
    this.lastPort += count * PORT_DISTANCE;
    return ports;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.world.after(ms, resolve));
  }

  /** Wraps a test or a hook, so that time passes while it runs. It must await no real I/O. */
  run<Args extends unknown[]>(body: (...args: Args) => Promise<void>): (...args: Args) => Promise<void> {
    return async (...args) => {
      let hasEnded = false;
      const end = (): void => {
        hasEnded = true;
      };
      const work = body(...args);
      work.then(end, end);
      if (await this.world.run(LIMIT_MS, () => hasEnded)) return work;
      throw new Error(`expected the test to end within ${LIMIT_MS} virtual ms`);
    };
  }
}

export const virtual = new VirtualMachine();
