import { VirtualTime } from '@batonmq/simulator';
import { Waiters } from './waiters';

let time: VirtualTime;
let waiters: Waiters<void>;

beforeEach(() => {
  time = new VirtualTime();
  waiters = new Waiters(time.host, () => new Error('timed out'));
});

it('expires each waiter at its own deadline, with one timer', async () => {
  const startMs = time.world.now();
  const waitedMs: number[] = [];

  for (const timeoutMs of [20, 10, 30]) {
    waiters.add(timeoutMs, jest.fn(), () => waitedMs.push(time.world.now() - startMs));
  }
  expect(time.pendingTimers()).toBe(1);

  await time.pass(30);
  expect(waitedMs).toEqual([10, 20, 30]);
  expect(time.pendingTimers()).toBe(0);
});

it('expires a waiter that is added after all others have expired', async () => {
  const reject = jest.fn();
  waiters.add(10, jest.fn(), jest.fn());
  await time.pass(10);

  waiters.add(10, jest.fn(), reject);
  await time.pass(10);

  expect(reject).toHaveBeenCalled();
});

it('reports only the first outcome of a waiter, and forgets it', () => {
  const settled = jest.fn();
  const waiter = waiters.add(10, settled, settled);

  waiter.resolve();
  waiter.reject(new Error('too late'));
  waiter.resolve();

  expect(settled).toHaveBeenCalledTimes(1);
  expect(waiters.size).toBe(0);
});
