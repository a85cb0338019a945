import { pair } from '@batonmq/message';
import { TimerShares, timerWeightOf } from './timer-shares';

it.each([
  ['a small message', 10, 'a', 1],
  ['a large body', 8192, '', 2],
  ['properties in bytes', 0, '单'.repeat(256), 3],
  ['keys, which are indexed again', 0, `KEYS\u0001${'k '.repeat(160)}\u0002`, 11],
  ['keys behind a short list', 0, `KEYS\u0001k\u0002KEYS\u0001${'k '.repeat(160)}`, 11],
])('weighs %s', (_, bodyBytes, properties, weight) => {
  expect(timerWeightOf({ body: Buffer.alloc(bodyBytes), properties })).toBe(weight);
});

it("spreads a user's postponed retries over the timer's range, and leaves room for its renewals and for others", () => {
  const shares = new TimerShares({ wallMs: () => 0 });
  shares.settings = { timerCongestNumEachSlot: 2, timerPrecisionMs: 1000, timerMaxDelaySec: 3 };
  expect([1, 1, 9, 2, 2].map((weight) => shares.postpone('a', 1000, weight))).toEqual([1000, 1000, 2000, 3000, 3000]);
  expect(() => shares.requireRoom('a', 2000, true)).not.toThrow();
  expect(shares.postpone('b', 1000, 1)).toBe(1000);
});

it('charges for a batch queue that the delivery will create', () => {
  const shares = new TimerShares({ wallMs: () => 0 });
  shares.settings = { timerCongestNumEachSlot: 10, timerPrecisionMs: 1000, timerMaxDelaySec: 3 };
  shares.isNewBatchQueue = (topic, queueId) => topic === 'T' && queueId === 7;
  const scheduleFor = (queueId: number): void =>
    shares.schedule('a', 1000, {
      body: Buffer.alloc(1),
      properties: pair('REAL_TOPIC', 'T') + pair('REAL_QID', `${queueId}`),
    });
  [0, 1, 7].forEach(scheduleFor);
  expect(() => scheduleFor(0)).toThrow('flow control');
});

it('reports retries that have cost more than can be scheduled, for their user and slot only', () => {
  const shares = new TimerShares({ wallMs: () => 5000 });
  shares.settings = { timerCongestNumEachSlot: 100, timerPrecisionMs: 1000, timerMaxDelaySec: 60 };
  shares.retried('heavy', 1000, () => 300);
  expect(shares.retryOverrun('heavy', 1000)).toBeUndefined();
  shares.retried('heavy', 1000, () => 100);
  expect([
    shares.retryOverrun('heavy', 1000),
    shares.retryOverrun('heavy', 2000),
    shares.retryOverrun('light', 1000),
  ]).toEqual([200, undefined, undefined]);
});

it('counts a message once more per four LMQs', () => {
  const properties = `INNER_MULTI_DISPATCH\u0001${Array(12).fill('%LMQ%a').join()}`;
  expect(timerWeightOf({ body: Buffer.alloc(0), properties })).toBe(4);
});
