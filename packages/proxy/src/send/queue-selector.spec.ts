import { queueOfHash } from '@batonmq/cluster-client/internals';
import { RoundRobinSelector } from './queue-selector';

const routeOf = (...queues: (readonly [string, number])[]) => ({
  brokers: new Map(),
  queues: queues.map(([brokerName, count]) => ({ brokerName, readQueueNums: count, writeQueueNums: count, perm: 6 })),
});

// What Guava 32's Hashing.consistentHash(group.hashCode(), queues) gives.
const CHOSEN_BY_JAVA = [
  ['a', [0, 0, 0, 0, 346]],
  ['order-1', [0, 3, 3, 3, 489]],
  ['order-2', [0, 2, 2, 11, 184]],
  ['user/4711', [0, 2, 6, 14, 687]],
  ['Grüße', [0, 3, 5, 7, 791]],
  ['zzzzzzzzzzzzzzzzzzzz', [0, 3, 3, 10, 916]],
] as const;

describe('queues', () => {
  it.each(CHOSEN_BY_JAVA)("of the group %s are those that Java's proxy takes", (group, expected) => {
    const chosen = [1, 4, 7, 16, 1000].map((count) => queueOfHash(routeOf(['a', count]), group)?.queueId);
    expect(chosen).toEqual(expected);
  });

  it('are selected without listing them', () => {
    const route = routeOf(['a', 2 ** 32], ['b', 1]);
    expect(new RoundRobinSelector().next(route, (name) => name === 'b')).toEqual({ brokerName: 'b', queueId: 0 });
    expect(queueOfHash(route, 'a')?.brokerName).toBe('a');
  });

  it('are selected round-robin, preferring groups with a master', () => {
    const selector = new RoundRobinSelector();
    const route = routeOf(['a', 2], ['b', 1]);
    const next = (hasMaster: (name: string) => boolean): string => {
      const { brokerName = '', queueId } = selector.next(route, hasMaster) ?? {};
      return `${brokerName}${queueId}`;
    };
    expect([1, 2, 3, 4].map(() => next(() => true))).toEqual(['a0', 'a1', 'b0', 'a0']);
    expect([1, 2, 3].map(() => next((name) => name === 'b'))).toEqual(['b0', 'b0', 'b0']);
    expect(next(() => false)).toBe('a1');
    expect(selector.next(routeOf(), () => true)).toBeUndefined();
  });
});
