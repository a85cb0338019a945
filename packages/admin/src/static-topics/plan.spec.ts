import { withLogicOffset, planGrowth, leadersOf, planRemapping, assignLeaders, type BrokerMappings } from './plan';

const NONE: BrokerMappings = new Map();
const counts = (mappings: BrokerMappings): Record<string, number> => {
  const led: Record<string, number> = {};
  for (const broker of leadersOf(mappings).values()) led[broker] = (led[broker] ?? 0) + 1;
  return led;
};

describe('leader assignment', () => {
  it.each([
    ['new queues are shared out evenly', 5, {}, ['a', 'b'], { a: 3, b: 2 }, 5],
    ['nothing moves without need', 4, { 0: 'a', 1: 'a', 2: 'b', 3: 'b' }, ['a', 'b'], { a: 2, b: 2 }, 0],
    ['the fuller broker keeps the odd one', 3, { 0: 'b', 1: 'b', 2: 'a' }, ['a', 'b'], { a: 1, b: 2 }, 0],
    [
      'a new broker takes from the others',
      4,
      { 0: 'a', 1: 'a', 2: 'b', 3: 'b' },
      ['a', 'b', 'c', 'd'],
      { a: 1, b: 1, c: 1, d: 1 },
      2,
    ],
    ['a broker that leaves keeps nothing', 3, { 0: 'a', 1: 'b', 2: 'a' }, ['b'], { b: 3 }, 2],
  ] as const)('%s', (_, count, before, brokers, after, moves) => {
    const leaders = new Map(Object.entries(before).map(([id, broker]): [number, string] => [Number(id), broker]));
    const wanted = assignLeaders(count, leaders, brokers);
    const led: Record<string, number> = {};
    for (const broker of wanted.values()) led[broker] = (led[broker] ?? 0) + 1;
    expect(led).toEqual(after);
    expect([...wanted].filter(([id, broker]) => leaders.get(id) !== broker)).toHaveLength(moves);
  });
});

it('a topic can only grow, and existing queues do not move', () => {
  const first = planGrowth(NONE, 3, ['a', 'b']);
  expect(counts(first)).toEqual({ a: 2, b: 1 });
  const second = planGrowth(first, 5, ['a', 'b', 'c']);
  expect(counts(second)).toEqual({ a: 2, b: 2, c: 1 });
  expect(second.get('a')).toEqual(first.get('a'));
  expect(() => planGrowth(second, 5, ['a'])).toThrow(/has 5 queues/);
});

it('a moved queue gets a mapping item that starts after the last offset of the old leader', () => {
  const { after, moves } = planRemapping(planGrowth(NONE, 1, ['a']), ['b']);
  expect(moves).toEqual([{ queueId: 0, from: 'a', to: 'b' }]);
  const open = { startOffset: 0, endOffset: -1, timeOfStart: -1, timeOfEnd: -1 };
  const old = { gen: 0, queueId: 0, bname: 'a', logicOffset: 0, ...open };
  const fresh = { gen: 1, queueId: 0, bname: 'b', logicOffset: -1, ...open };
  expect(after.get('b')?.hosted.get(0)).toEqual([old, fresh]);
  const decided = withLogicOffset(after, moves[0]!, 7321);
  for (const broker of ['a', 'b']) {
    expect(decided.get(broker)?.hosted.get(0)).toEqual([old, { ...fresh, logicOffset: 20_000 }]);
  }
});
