import { ReplicationWaiters } from './replication-waiters';

it('keeps the offset and deadline of each waiter when they arrive out of order and the ring grows', () => {
  const ends = Array.from({ length: 1100 }, (_, index) => index + 1);
  const waiters = new ReplicationWaiters();
  const settled = { ok: [] as number[], timeout: [] as number[], 'not-master': [] as number[] };
  waiters.add(0, 0, () => {});
  waiters.resolveUpTo(0);
  for (const end of [...ends.slice(1), 1]) waiters.add(end, end, (outcome) => settled[outcome].push(end));

  waiters.resolveUpTo(2);
  waiters.expire(4);
  waiters.failAll('not-master');

  expect(settled).toEqual({ ok: [1, 2], timeout: [3, 4], 'not-master': ends.slice(4) });
});

it('does not fail a waiter that the callback of a failed one adds', () => {
  const waiters = new ReplicationWaiters();
  waiters.add(1, 0, () => waiters.add(2, 0, () => {}));

  waiters.failAll('not-master');

  expect(waiters.size).toBe(1);
});
