import { sleep } from '@batonmq/host/internals';
import { hostTest, isTrue, same, type It, type MakeHost } from './suite';

/** Defines the conformance tests for Clock and Timers. */
export function timersConformance(it: It, makeHost: MakeHost): void {
  const test = hostTest.bind(undefined, it, makeHost);

  test('timers fire once, in the order of their times, not early', async ({ host }) => {
    const order: string[] = [];
    const began = host.clock.monotonicMs();
    let firstAt = 0;
    host.timers.after(60, () => order.push('late'));
    host.timers.after(20, () => {
      order.push('early');
      firstAt = host.clock.monotonicMs() - began;
    });
    host.timers.after(20, () => order.push('after early'));
    await sleep(host.timers, 100);
    same(order, ['early', 'after early', 'late'], 'order');
    isTrue(firstAt >= 19, `20 ms have passed, give or take libuv's 1 ms (${firstAt})`);
  });

  test('a cancelled timer does not fire; cancelling again or too late does nothing', async ({ host }) => {
    const fired: string[] = [];
    const cancel = host.timers.after(10, () => fired.push('cancelled'));
    cancel();
    cancel();
    const late = host.timers.after(1, () => fired.push('late'));
    await sleep(host.timers, 30);
    late();
    same(fired, ['late'], 'fired');
  });

  test('a negative delay is treated as 0, and the task still runs asynchronously', async ({ host }) => {
    const done = Promise.withResolvers<void>();
    let within = true;
    host.timers.after(-5, () => {
      same(within, false, 'still within the call');
      done.resolve();
    });
    within = false;
    await done.promise;
  });

  test('a periodic task that throws is run again, until cancelled', async ({ host }) => {
    let runs = 0;
    const done = Promise.withResolvers<void>();
    const cancel = host.timers.every(5, () => {
      if (++runs === 3) {
        cancel();
        done.resolve();
      }
      throw new Error('injected by the test');
    });
    await done.promise;
    await sleep(host.timers, 30);
    same(runs, 3, 'runs after cancelling in the third');
  });

  test('a periodic task can have a different initial delay', async ({ host }) => {
    const done = Promise.withResolvers<void>();
    const began = host.clock.monotonicMs();
    const cancel = host.timers.every(60_000, done.resolve, 5);
    await done.promise;
    cancel();
    isTrue(host.clock.monotonicMs() - began < 50_000, 'the first run came before a whole period');
  });

  test('endOfTick tasks run in order, after all microtasks of the tick', async ({ host }) => {
    const order: string[] = [];
    const done = Promise.withResolvers<void>();
    host.timers.after(1, () => {
      host.timers.endOfTick(() => order.push('end 1'));
      host.timers.endOfTick(() => {
        order.push('end 2');
        host.timers.endOfTick(() => {
          order.push('end of the next turn');
          done.resolve();
        });
        void Promise.resolve().then(() => order.push('job of end 2'));
      });
      void (async () => {
        for (let round = 0; round < 100; round++) await undefined;
        order.push('jobs');
      })();
      order.push('handler');
    });
    await done.promise;
    same(order, ['handler', 'jobs', 'end 1', 'end 2', 'job of end 2', 'end of the next turn'], 'order');
  });

  test('clocks go forward; the wall clock shows whole milliseconds', async ({ host }) => {
    const monotonic = host.clock.monotonicMs();
    const wall = host.clock.wallMs();
    await sleep(host.timers, 20);
    isTrue(host.clock.monotonicMs() > monotonic, 'the monotonic clock advanced');
    isTrue(Number.isInteger(wall) && wall > 1.6e12, 'the wall clock is a plausible integer timestamp');
  });
}
