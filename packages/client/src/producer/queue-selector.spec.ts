import { nextQueue, onBroker, writableQueueOfKey } from './queue-selector';

function queueOfKey(...given: Parameters<typeof writableQueueOfKey>) {
  const queue = writableQueueOfKey(...given);
  return queue && onBroker(queue.brokerName, queue.queueId)(given[0]);
}

const queue = (brokerName: string, writeQueueNums = 2, perm = 6) => ({
  brokerName,
  readQueueNums: writeQueueNums,
  writeQueueNums,
  perm,
});
const broker = (brokerName: string, id = 0): [string, { brokerName: string; addresses: Map<number, string> }] => [
  brokerName,
  { brokerName, addresses: new Map([[id, `${brokerName}:1`]]) },
];
const names = (target: { brokerName: string; queueId: number } | undefined) =>
  target && `${target.brokerName}${target.queueId}`;

describe('queue selection', () => {
  const route = { brokers: new Map([broker('a'), broker('b')]), queues: [queue('a'), queue('b')] };

  it('selects brokers and queues round-robin', () => {
    expect([0, 1, 2, 3, 4].map((roundRobin) => names(nextQueue(route, roundRobin, {})))).toEqual([
      'a0',
      'b0',
      'a1',
      'b1',
      'a0',
    ]);
  });

  it('gives each queue the same share, although brokers have different numbers of queues or no master', () => {
    const brokers = new Map([broker('a'), broker('b', 1), broker('c')]);
    const uneven = { brokers, queues: [queue('a', 1), queue('b'), queue('c', 3)] };
    const selected = [0, 1, 2, 3, 4].map((roundRobin) => names(nextQueue(uneven, roundRobin, {})));
    expect(selected).toEqual(['a0', 'c0', 'c1', 'c2', 'a0']);
  });

  it('uses the broker that a message specifies', () => {
    expect([0, 1, 2].map((roundRobin) => names(nextQueue(route, roundRobin, { brokerName: 'b' })))).toEqual([
      'b0',
      'b1',
      'b0',
    ]);
  });

  it('skips groups without a master or write permission', () => {
    const brokers = new Map([broker('a', 1), broker('b'), broker('c')]);
    const some = { brokers, queues: [queue('a'), queue('b', 2, 4), queue('c')] };
    expect([0, 1, 2].map((roundRobin) => nextQueue(some, roundRobin, { queueId: 1 })?.address)).toEqual([
      'c:1',
      'c:1',
      'c:1',
    ]);
    expect(nextQueue({ ...some, queues: [queue('a')] }, 0, {})).toBeUndefined();
  });

  it('keeps the queue of a key, as Java’s SelectMessageQueueByHash', () => {
    expect(['customer-1', 'customer-2', 'polygenelubricants'].map((key) => names(queueOfKey(route, key)))).toEqual([
      expect.any(String),
      expect.any(String),
      'a0',
    ]);
    expect(names(queueOfKey(route, 'customer-1'))).not.toBe(names(queueOfKey(route, 'customer-2')));
  });

  it('waits for the broker of a key rather than take another', () => {
    const headless = { ...route, brokers: new Map([broker('a', 1), broker('b', 1)]) };
    expect(queueOfKey(headless, 'customer-1')).toBeUndefined();
  });
});

it('selects no queue of an outdated order list that the broker lacks', () => {
  const shrunk = {
    brokers: new Map([['a', { addresses: new Map([[0, 'a:1']]) } as never]]),
    queues: [{ brokerName: 'a', readQueueNums: 2, writeQueueNums: 2, perm: 6 }],
    orderTopicConf: 'a:8',
  };
  expect(new Set([...'abcdefgh'].map((key) => queueOfKey(shrunk, key)?.queueId))).toEqual(new Set([0, 1]));
});
