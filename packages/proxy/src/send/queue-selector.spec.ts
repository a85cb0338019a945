import { queueOfHash } from '@batonmq/cluster-client';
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

const STOPPED = { monotonicMs: () => 0 };

describe('queues', () => {
  it.each(CHOSEN_BY_JAVA)("of the group %s are those that Java's proxy takes", (group, expected) => {
    const chosen = [1, 4, 7, 16, 1000].map((count) => queueOfHash(routeOf(['a', count]), group)?.queueId);
    expect(chosen).toEqual(expected);
  });

  it('are selected without listing them', () => {
    const route = routeOf(['a', 2 ** 32], ['b', 1]);
    expect(new RoundRobinSelector(STOPPED).next(route, (name) => name === 'b')).toEqual({
      brokerName: 'b',
      queueId: 0,
    });
    expect(queueOfHash(route, 'a')?.brokerName).toBe('a');
  });

  it('are selected round-robin, preferring groups with a master', () => {
    const selector = new RoundRobinSelector(STOPPED);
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

  it('rotate separately for each topic', () => {
    const selector = new RoundRobinSelector(STOPPED);
    const routes = [routeOf(['a', 2]), routeOf(['a', 2])];
    const turn = () => routes.map((route) => selector.next(route, () => true)?.queueId);
    expect([...turn(), ...turn()]).toEqual([0, 1, 1, 0]);
  });

  it('rotate for a topic whose route is refreshed between its messages', () => {
    const selector = new RoundRobinSelector(STOPPED);
    expect([1, 2, 3].map(() => selector.next(routeOf(['a', 3]), () => true)?.queueId)).toEqual([0, 1, 2]);
  });
});

describe('runs of messages to one queue', () => {
  const QUEUES = 8;

  /** @returns a function that selects queues for `count` messages, `gapMs` apart */
  function sender(): (count: number, gapMs: number) => { longestRun: number; perQueue: number[] } {
    let nowMs = 0;
    const selector = new RoundRobinSelector({ monotonicMs: () => nowMs });
    const route = routeOf(['a', QUEUES]);
    return (count, gapMs) => {
      const perQueue = Array<number>(QUEUES).fill(0);
      let previous = -1;
      let run = 0;
      let longestRun = 0;
      for (let sent = 0; sent < count; sent++) {
        nowMs += gapMs;
        const queueId = selector.next(route, () => true)?.queueId as number;
        perQueue[queueId] = (perQueue[queueId] as number) + 1;
        run = queueId === previous ? run + 1 : 1;
        longestRun = Math.max(longestRun, run);
        previous = queueId;
      }
      return { longestRun, perQueue };
    };
  }

  it.each([
    ['a small burst', 64, 0, 1],
    ['50 messages per second', 1000, 20, 1],
    ['1,000 messages per second', 10_000, 1, 16],
    ['10,000 messages per second', 10_000, 0.1, 32],
  ])('for %s', (_traffic, count, gapMs, expected) => {
    expect(sender()(count, gapMs).longestRun).toBe(expected);
  });

  it.each([100, 300, 1000, 10_000])('leave a burst of %d messages evenly spread', (count) => {
    const { perQueue } = sender()(count, 0);
    expect(Math.max(...perQueue) - Math.min(...perQueue)).toBeLessThanOrEqual(Math.ceil(count / QUEUES / 4));
  });

  it('end when the topic becomes quiet', () => {
    const send = sender();
    send(10_000, 0);
    send(1, 10_000);
    expect(send(QUEUES, 0).perQueue).toEqual(Array(QUEUES).fill(1));
  });
});
