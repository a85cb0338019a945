import { World } from '@batonmq/simulator';
import { NameServerChoice, type Listing } from './name-server-choice';

type Masters = readonly (string | undefined)[];

const listing = (masters: Masters): Listing => ({ masters: new Map(masters.map((one, at) => [`group-${at}`, one])) });

function setUp() {
  const world = new World({ seed: 1 });
  const choice = new NameServerChoice(world.machine('client').boot());
  const asked = jest.fn();
  /** @param second the answer of the second name server; undefined if it does not respond */
  const lookUp = async (first: Masters, second: Masters | undefined): Promise<Masters | undefined> => {
    let result: Masters | undefined;
    const askOthers = (): Map<string, Promise<Listing>> => {
      asked();
      return new Map([['second', new Promise<Listing>((resolve) => second && resolve(listing(second)))]]);
    };
    world.after(0, () => {
      void choice.bestAnswer('orders', listing(first), askOthers).then(({ masters }) => {
        result = [...masters.values()];
      });
    });
    world.after(100, () => {});
    await world.run(100);
    return result;
  };
  return { choice, asked, lookUp };
}

it('asks no other name server while every group has a working master', async () => {
  const { asked, lookUp } = setUp();
  expect(await lookUp(['a1', 'b1'], ['a2', 'b2'])).toEqual(['a1', 'b1']);
  expect(asked).not.toHaveBeenCalled();
});

it.each<[string, Masters]>([
  ['a master', ['a1', undefined]],
  ['a group that it has listed before', ['a1']],
  ['the topic', []],
  ['the successor of a failing master', ['a1', 'failing']],
])('leaves a name server that lacks %s', async (_, first) => {
  const { choice, lookUp } = setUp();
  await lookUp(['a1', 'b1'], ['a1', 'b1']);
  choice.reportFailure('failing');
  expect(await lookUp(first, ['a1', 'b1'])).toEqual(['a1', 'b1']);
  expect(choice.preferred).toBe('second');
});

it('asks once a second about a group that really has no master, and stays', async () => {
  const { choice, asked, lookUp } = setUp();
  for (let count = 0; count < 30; count++) await lookUp(['a1', undefined], ['a1', undefined]);
  expect(asked).toHaveBeenCalledTimes(3);
  expect(choice.preferred).toBeUndefined();
});

it('combines name servers that each know one of two masters', async () => {
  const { lookUp } = setUp();
  for (let count = 0; count < 15; count++) {
    expect(await lookUp(['a1', undefined], [undefined, 'b1'])).toEqual(['a1', 'b1']);
  }
});

it('does not wait for a name server that is down', async () => {
  expect(await setUp().lookUp([undefined], undefined)).toEqual([undefined]);
});

describe('an answer that lists nothing', () => {
  /** @returns a lookup, which takes the delay of the second name server, and gives its masters and its duration */
  function setUpSlow() {
    const world = new World({ seed: 1 });
    const host = world.machine('client').boot();
    const choice = new NameServerChoice(host);
    const lookUp = (topic: string, delayMs: number, second: Masters) => {
      const answer = (): Promise<Listing> =>
        new Promise((resolve) => void host.timers.after(delayMs, () => resolve(listing(second))));
      const startMs = world.now();
      return choice
        .bestAnswer(topic, listing([]), () => new Map([['second', answer()]]))
        .then(({ masters }) => [[...masters.values()], Math.round(world.now() - startMs)]);
    };
    const run = async <T>(work: () => Promise<T>): Promise<T | undefined> => {
      const results: T[] = [];
      host.timers.after(0, () => void work().then((value) => results.push(value)));
      await world.run(2000);
      return results[0];
    };
    return { lookUp, run };
  }

  it('waits for a slow name server that lists the topic, in every concurrent lookup', async () => {
    const { lookUp, run } = setUpSlow();
    const found = [['a1'], 700];
    expect(await run(() => Promise.all([1, 2].map(() => lookUp('orders', 700, ['a1']))))).toEqual([found, found]);
  });

  it('stands as soon as the other name server agrees', async () => {
    const { lookUp, run } = setUpSlow();
    expect(await run(() => lookUp('orders', 5, []))).toEqual([[], 5]);
  });

  it('waits only once for a name server that is silent, and again after it has answered', async () => {
    const { lookUp, run } = setUpSlow();
    expect(await run(() => lookUp('a', 1e6, []))).toEqual([[], 1000]);
    expect(await run(() => lookUp('b', 1e6, []))).toEqual([[], 50]);
    expect(await run(() => lookUp('c', 700, ['a1']))).toEqual([[], 50]);
    expect(await run(() => lookUp('d', 700, ['a1']))).toEqual([['a1'], 700]);
  });
});
