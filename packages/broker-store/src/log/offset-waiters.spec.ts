import { OffsetWaiters } from './offset-waiters';

const ERROR = new Error('truncated');
let waiters: OffsetWaiters;
let outcomes: string[];

beforeEach(() => {
  waiters = new OffsetWaiters();
  outcomes = [];
  for (const [name, offset] of Object.entries({ d: 3, b: 2, a: 1, c: 2, e: 4 })) {
    waiters.wait(offset).then(
      () => outcomes.push(name),
      () => outcomes.push(`${name} failed`),
    );
  }
});

it('resolves the waiters up to an offset, by offset and then by arrival', async () => {
  waiters.reach(2);
  await Promise.resolve();

  expect(outcomes).toEqual(['a', 'b', 'c']);
  expect(waiters.count).toBe(2);
});

it('rejects only the waiters above a truncation', async () => {
  waiters.failAbove(2, ERROR);
  await Promise.resolve();

  expect(outcomes).toEqual(['d failed', 'e failed']);
  expect(waiters.count).toBe(3);
});

it('rejects and forgets all waiters after a failure', async () => {
  waiters.fail(ERROR);
  await Promise.resolve();

  expect(outcomes).toEqual(['a failed', 'b failed', 'c failed', 'd failed', 'e failed']);
  expect(waiters.count).toBe(0);
});
