import { LiteTopicSelector } from './lite-topic-selector';

const routeOf = (...names: string[]) => ({
  brokers: new Map(),
  queues: names.map((brokerName) => ({ brokerName, readQueueNums: 4, writeQueueNums: 4, perm: 6 })),
});

it('moves lite topics only when their replica group has been missing from the route for two minutes', () => {
  let nowMs = 0;
  const selector = new LiteTopicSelector({ monotonicMs: () => nowMs });
  const homes = (...names: string[]) =>
    [...'abcdefghijkl'].map((name) => selector.queueOf('T', routeOf(...names), name)?.brokerName);
  const before = homes('a', 'b');
  expect(new Set(before)).toEqual(new Set(['a', 'b']));
  expect(homes('b')).toEqual(before);
  nowMs += 120_000;
  expect(homes('b')).toEqual(before);
  nowMs += 1;
  expect(new Set(homes('b'))).toEqual(new Set(['b']));
});
