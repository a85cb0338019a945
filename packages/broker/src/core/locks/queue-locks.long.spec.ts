import { silentLimits } from '@batonmq/host/internals';
import { QueueLocks } from './queue-locks';

describe('QueueLocks', () => {
  let now = 0;
  const queue = (queueId: number) => ({ topic: 'Orders', brokerName: 'broker-a', queueId });
  const clock = { monotonicMs: () => now, wallMs: () => 0 };
  const held = (locks: QueueLocks, client: string, ...ids: number[]): number[] =>
    locks.lock('readers', client, ids.map(queue)).map((one) => one.queueId);

  it('grants at most 500,000 unexpired locks', () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    const many = Array.from({ length: 10_000 }, (_, at) => queue(at));
    for (let group = 0; group < 50; group += 1) expect(locks.lock(`g${group}`, 'greedy', many)).toHaveLength(10_000);
    expect(held(locks, 'one', 0)).toEqual([]);
    expect(locks.lock('g0', 'greedy', many.slice(0, 1))).toHaveLength(1);
    now = 60_001;
    expect(held(locks, 'one', 0)).toEqual([0]);
  });
});
