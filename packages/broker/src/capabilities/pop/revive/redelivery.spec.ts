import { NotLoaded } from '@batonmq/broker-store/internals';
import { Redelivery } from './redelivery';

function failingWith(error: Error) {
  const warn = jest.fn();
  const putPoint = jest.fn(() => 1);
  const table = { get: () => ({}), deletedAt() {} };
  const getMessages = jest.fn((): never => {
    throw error;
  });
  const deps = {
    host: { log: { warn } },
    store: { reads: { attempt: (read: () => unknown) => read() } },
    topics: table,
    groups: table,
    offsets: { lastReset() {} },
    readers: [{ getMessages }],
    points: { putPoint },
    onLoaded() {},
    onRevived() {},
  };
  const settings = { skipWhenCKRePutReachMaxTimes: true, useSeparateRetryQueue: false, timerMaxDelaySec: 7200 };
  const point = {
    topic: 'Orders',
    group: 'readers',
    queueId: 0,
    popTime: 0,
    invisibleTime: 1000,
    rePutTimes: 17,
    offsets: [0, 1, 5],
  };
  const redelivery = new Redelivery(deps as never, () => settings);
  const reviveAt = (monotonicMs: number) =>
    redelivery.revive({ point, writtenAt: 0 } as never, 0, 0, { now: () => ({ wallMs: 60_000, monotonicMs }) });
  return { getMessages, putPoint, warn, reviveAt };
}

it.each([
  ['keeps a late message that is only waiting for its download', new NotLoaded(() => Promise.resolve()), 1],
  ['drops a message that cannot be read', new Error('damaged'), 0],
])('after the last attempt, skipWhenCKRePutReachMaxTimes %s', (_, error, checkpoints) => {
  const { putPoint, reviveAt } = failingWith(error);
  reviveAt(0);
  expect(putPoint).toHaveBeenCalledTimes(checkpoints);
});

it('logs few failures per second, and the number of the others', () => {
  const { warn, reviveAt } = failingWith(new Error('damaged'));
  for (let ms = 0; ms <= 1000; ms += 10) reviveAt(ms);
  expect(warn.mock.calls.map(([{ suppressed }]) => suppressed)).toEqual([...Array(20).fill(0), 80]);
});

it('splits only the consecutive messages of its checkpoint from an inner batch', () => {
  const { getMessages, reviveAt } = failingWith(new Error('damaged'));
  reviveAt(0);
  expect(getMessages).toHaveBeenCalledWith('Orders', 0, 0, 2, 1);
});
