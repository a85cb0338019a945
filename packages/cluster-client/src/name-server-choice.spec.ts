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
