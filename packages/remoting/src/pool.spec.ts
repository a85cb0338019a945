import { declareLimit } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { retainedEntries } from '@batonmq/simulator/internals';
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

it("charges the whole amount for replacing another user's reservation, and refunds that user", () => {
  const pool = new Pool(silentLimits(), 'memory.state', 800);
  const foreign = pool.payer('a').reserve(600);

  expect(pool.payer('b').tryReserve(600, foreign)).toBeUndefined();

  pool.payer('b').reserve(100, foreign);
  expect([pool.usedBy('a'), pool.usedBy('b')]).toEqual([0, 100]);
});

it.each(['reserve', 'tryReserve'] as const)('%s renews a reservation even above the capacity', (method) => {
  const pool = new Pool(silentLimits(), 'memory.state', 800);
  const first = pool.payer('a').reserve(600);
  pool.capacity = 100;

  expect(pool.payer('a')[method](600, first)).toBeDefined();
  expect(pool.used).toBe(600);
});

it('keeps callers out of the reserve by default, and counts each refusal', () => {
  const limits = silentLimits();
  const pool = new Pool(limits, 'memory.state', 800, true);

  expect(pool.admits(undefined, 800)).toBe(false);
  expect(pool.payer(undefined).tryReserve(800)).toBeUndefined();
  expect(() => pool.requireRoom(undefined, 800)).toThrow('[LIMIT memory.state]');
  expect(limits.counts()).toMatchObject([{ count: 3 }]);
});

it('keeps nothing of a user that has released everything', () => {
  const limits = silentLimits();
  const pool = new Pool(limits, 'memory.state', 800);
  const reservation = pool.payer('a').reserve(1);

  reservation.release();

  expect(retainedEntries(pool, limits)).toBe(0);
});
