import type { MessageQueue } from '@batonmq/protocol';
import { STRATEGIES, allocateForPop, inOrder, type Strategy } from './allocation';

const queues = (count: number, brokerName = 'a'): MessageQueue[] =>
  Array.from({ length: count }, (_, queueId) => ({ topic: 't', brokerName, queueId }));
const ids = (list: readonly MessageQueue[]): number[] => list.map(({ queueId }) => queueId);
const strategy = (name: string): Strategy => STRATEGIES.get(name) as Strategy;

describe('queues of a topic', () => {
  it.each([
    [
      'AVG',
      8,
      ['x', 'y', 'z'],
      [
        [0, 1, 2],
        [3, 4, 5],
        [6, 7],
      ],
    ],
    ['AVG', 2, ['x', 'y', 'z'], [[0], [1], []]],
    ['AVG_BY_CIRCLE', 2, ['x', 'y', 'z'], [[0], [1], []]],
    [
      'AVG_BY_CIRCLE',
      8,
      ['x', 'y', 'z'],
      [
        [0, 3, 6],
        [1, 4, 7],
        [2, 5],
      ],
    ],
  ])('%s: %i for %j', (name, count, clients, shares) => {
    expect(clients.map((_, index) => ids(strategy(name)(queues(count), clients.length, index)))).toEqual(shares);
  });

  it('are sorted as in Java', () => {
    const mixed = [...queues(2, 'b'), ...queues(11, 'a').reverse()];
    expect(inOrder(mixed)).toEqual([...queues(11, 'a'), ...queues(2, 'b')]);
  });
});

describe('for consumers that pop', () => {
  const clients = ['w', 'x', 'y', 'z'];
  const share = (count: number, shared: number, client = 'y'): number[] =>
    ids(allocateForPop(strategy('AVG'), queues(count), clients, client, shared));

  it.each([0, -1, 3, 9])('every consumer gets all queues with popShareQueueNum=%i', (shared) => {
    expect(share(8, shared)).toEqual([-1]);
    const two = allocateForPop(strategy('AVG'), [...queues(2), ...queues(2, 'b')], clients, 'x', shared);
    expect(two.map(({ brokerName }) => brokerName)).toEqual(['a', 'b']);
  });

  it('each consumer also gets the queues of the next consumers', () => {
    expect(share(8, 1)).toEqual([4, 5, 6, 7]);
    expect(share(8, 2, 'z')).toEqual([6, 7, 0, 1, 2, 3]);
  });

  it.each([...STRATEGIES])('%s takes linear time however many consumers share a queue', (_name, one) => {
    let reads = 0;
    const counted = <T>(list: T[]): T[] =>
      new Proxy(list, {
        get: (...args) => {
          reads++;
          return Reflect.get(...args);
        },
      });
    const many = ids(queues(200)).map(String);
    expect(allocateForPop(one, counted(queues(200)), counted(many), '7', 198)).toHaveLength(199);
    expect(reads).toBeLessThan(4000);
  });

  it('every consumer gets a queue if there are fewer queues than consumers', () => {
    expect(clients.map((client) => share(3, 1, client))).toEqual([[0], [1], [2], [0]]);
  });
});
