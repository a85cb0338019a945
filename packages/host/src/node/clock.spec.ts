import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { nodeTimers, nodeScheduler } from './clock';
import { silentLog } from './log';

describe('nodeScheduler', () => {
  it('runs a task after all microtasks, even when scheduled from another such task', async () => {
    const order: string[] = [];
    const jobs = async (name: string): Promise<void> => {
      for (let round = 0; round < 1000; round++) await undefined;
      order.push(name);
    };
    await new Promise<void>((done) => {
      void jobs('first jobs');
      nodeScheduler.afterMicrotasks(() => {
        order.push('first');
        void jobs('second jobs');
        nodeScheduler.afterMicrotasks(() => {
          order.push('second');
          nodeScheduler.nextIteration(done);
        });
      });
    });
    expect(order).toEqual(['first jobs', 'first', 'second jobs', 'second']);
  });
});

describe('nodeTimers', () => {
  it('keeps nothing of cancelled timers with distinct delays', () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const usedBytes = (): number => {
      collect();
      return process.memoryUsage().heapUsed;
    };
    const timers = nodeTimers(silentLog);
    const before = usedBytes();
    for (let count = 0; count < 100_000; count++) timers.after(1e9 + count, () => {})();
    expect(usedBytes() - before).toBeLessThan(5e6);
  });

  it('logs what a periodic task throws, and waits for a delay longer than setTimeout takes', async () => {
    const lines: string[] = [];
    const timers = nodeTimers({
      ...silentLog,
      error: (fields, message) => lines.push(`${message}: ${fields['error']}`),
    });
    let early = false;
    const cancelLong = timers.after(2 ** 40, () => {
      early = true;
    });
    await new Promise<void>((done) => {
      const cancel = timers.every(1, () => {
        if (lines.length > 0) {
          cancel();
          done();
        }
        throw new Error('injected by the test');
      });
    });
    cancelLong();
    expect(early).toBe(false);
    expect(lines[0]).toBe('periodic task failed; retrying at the next interval: injected by the test');
  });
});
