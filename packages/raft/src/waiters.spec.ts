import { ManualHost } from '../test/manual-host';
import { Waiters } from './waiters';

let host: ManualHost;
let waiters: Waiters<void>;

beforeEach(() => {
  host = new ManualHost();
  waiters = new Waiters(host, () => new Error('timed out'));
});

it('expires each waiter at its own deadline, with one timer', () => {
  const startMs = host.nowMs;
  const waitedMs: number[] = [];

  for (const timeoutMs of [20, 10, 30]) waiters.add(timeoutMs, jest.fn(), () => waitedMs.push(host.nowMs - startMs));
  expect(host.timerCount).toBe(1);

  host.pass(30);
  expect(waitedMs).toEqual([10, 20, 30]);
  expect(host.timerCount).toBe(0);
});

it('expires a waiter that is added after all others have expired', () => {
  const reject = jest.fn();
  waiters.add(10, jest.fn(), jest.fn());
  host.pass(10);

  waiters.add(10, jest.fn(), reject);
  host.pass(10);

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
