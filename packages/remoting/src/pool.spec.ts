import { declareLimit } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from './pool';

function fill(pool: Pool, user: string | undefined, isControl = false): number {
  let count = 0;
  while (pool.payer(user, isControl).tryReserve(1) !== undefined) count += 1;
  return count;
}

it('gives a user seven eighths of what the others leave, and everything to callers without a user', () => {
  const pool = new Pool(silentLimits(), declareLimit('queueLocks'), 640);
  expect(['a', 'b', undefined].map((user) => fill(pool, user))).toEqual([560, 70, 10]);
});

it.each([
  ['a', 490, 70],
  [undefined, 560, 80],
])('keeps room for the control requests of the user %s', (user, ordinary, control) => {
  const pool = new Pool(silentLimits(), 'memory.state', 640, true);
  expect([fill(pool, user), fill(pool, user, true)]).toEqual([ordinary, control]);
});

it('names the limit in the error and in the counts', () => {
  const limits = silentLimits();
  expect(() => new Pool(limits, 'memory.state', 8).payer('a').reserve(9)).toThrow(
    expect.objectContaining({
      responseCode: 2,
      responseHeader: { batonLimit: 'memory.state' },
      message: expect.stringMatching(/^\[LIMIT memory.state\] .*maxClientMemoryBytes/),
    }),
  );
  expect(limits.counts()).toEqual([{ limit: 'memory.state', user: 'a', count: 1 }]);
});

it('always renews, keeps a reservation that cannot grow, and releases once', () => {
  const pool = new Pool(silentLimits(), 'memory.state', 800);
  const payer = pool.payer('a');
  const first = payer.reserve(700);
  pool.payer('b').reserve(50);
  expect([payer.tryReserve(701, first), pool.used]).toEqual([undefined, 750]);
  const second = payer.reserve(700, first);
  first.release();
  expect(pool.used).toBe(750);
  second.release();
  second.release();
  expect(pool.used).toBe(50);
});
