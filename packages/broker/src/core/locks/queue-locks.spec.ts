import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { QueueLocks } from './queue-locks';

describe('QueueLocks', () => {
  let now = 0;
  const queue = (queueId: number) => ({ topic: 'Orders', brokerName: 'broker-a', queueId });
  const clock = { monotonicMs: () => now, wallMs: () => 0 };
  const held = (locks: QueueLocks, client: string, ...ids: number[]): number[] =>
    locks.lock('readers', client, ids.map(queue)).map((one) => one.queueId);

  beforeEach(() => {
    now = 0;
  });

  it('gives a queue to one client of a group', () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    expect(held(locks, 'one', 0, 1)).toEqual([0, 1]);
    expect(held(locks, 'two', 1, 2)).toEqual([2]);
    expect(held(locks, 'one', 0, 1)).toEqual([0, 1]);
    expect(locks.lock('others', 'two', [queue(0)])).toHaveLength(1);
  });

  it("counts inherited locks in their user's share, and those with long names several times", () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    const budget = new Pool(silentLimits(), 'memory.state', 1 << 30);
    const clientId = 'c'.repeat(128 * 24);
    for (let id = 0; id < 17_500; id++) locks.inherit('g', queue(id), { clientId, user: 'a' });
    const granted = (user: string, id: number) => locks.lock('g', clientId, [queue(id)], budget.payer(user)).length;
    expect([granted('a', 0), granted('a', 17_500), granted('b', 17_500)]).toEqual([1, 0, 1]);
  });

  it('removes many expired locks in steps, and treats the rest as free', () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    held(locks, 'one', ...Array(30_000).keys());
    let changes = 0;
    locks.onChange(() => changes++);
    now = 60_001;
    locks.expire();
    expect([changes, locks.anyHeld('readers')]).toEqual([25_000, false]);
    expect(held(locks, 'two', 29_999)).toEqual([29_999]);
  });

  it.each([
    [60_000, []],
    [60_001, [0]],
  ])('after %i ms without renewal another client gets %j', (passed, given) => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    held(locks, 'one', 0);
    now = passed;
    expect(locks.anyHeld('readers')).toBe(given.length === 0);
    expect(held(locks, 'two', 0)).toEqual(given);
  });

  it('extends a lock on renewal', () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    held(locks, 'one', 0);
    now = 50_000;
    held(locks, 'one', 0);
    now = 100_000;
    expect(held(locks, 'two', 0)).toEqual([]);
  });

  it('releases only what the client holds', () => {
    const locks = new QueueLocks({ clock, limits: silentLimits() });
    held(locks, 'one', 0);
    locks.unlock('readers', 'two', [queue(0)]);
    expect(locks.anyHeld('readers')).toBe(true);
    locks.unlock('readers', 'one', [queue(0)]);
    expect(locks.anyHeld('readers')).toBe(false);
    expect(held(locks, 'two', 0)).toEqual([0]);
  });
});

it('ends all locks of a deleted topic at once, but removes them in parts', () => {
  const locks = new QueueLocks({ clock: { monotonicMs: () => 0 }, limits: silentLimits() } as never);
  locks.lock(
    'g',
    'c',
    Array.from({ length: 1500 }, (_, queueId) => ({ topic: 'T', brokerName: 'b', queueId })),
  );
  const onChange = jest.fn();
  locks.onChange(onChange);
  locks.removeTopic('T');
  expect([locks.anyHeld('g'), onChange.mock.calls.length]).toEqual([false, 1000]);
  locks.expire();
  expect(onChange).toHaveBeenCalledTimes(1500);
});

it('changes few locks with long names per request, but renews and ends all', () => {
  const locks = new QueueLocks({ clock: { monotonicMs: () => 0 }, limits: silentLimits() } as never);
  const payer = new Pool(silentLimits(), 'memory.state', Infinity).payer('tenant');
  const clientId = 'c'.repeat(2000);
  const queues = Array.from({ length: 300 }, (_, queueId) => ({ topic: 'T', brokerName: 'b', queueId }));
  expect([1, 2, 3].map(() => locks.lock('g', clientId, queues, payer).length)).toEqual([128, 256, 300]);
  const onChange = jest.fn();
  locks.onChange(onChange);
  locks.unlock('g', clientId, queues);
  expect([locks.anyHeld('g'), onChange.mock.calls.length]).toEqual([false, 128]);
  locks.expire(160);
  expect(onChange).toHaveBeenCalledTimes(138);
});
