import { nodeScheduler } from './clock';
import { NodeTimeShares } from './time-shares';

function setUp() {
  let nowMs = 0;
  const ticks: (() => void)[] = [];
  const done: string[] = [];
  const scheduler = { ...nodeScheduler, nextIteration: (task: () => void) => void ticks.push(task) };
  const shares = new NodeTimeShares({ monotonicMs: () => nowMs }, scheduler);
  const work = (name: string, ms: number): void => {
    nowMs += ms;
    done.push(name);
  };
  /** Runs until no tick is scheduled. */
  const workByTick = async (inEachTick = () => {}): Promise<string[]> => {
    const byTick: string[] = [];
    for (let tick = ticks.shift(); tick !== undefined; tick = ticks.shift()) {
      await new Promise(setImmediate);
      inEachTick();
      byTick.push(done.splice(0).join(''));
      nowMs += 1;
      tick();
    }
    return byTick;
  };
  return { shares, work, workByTick };
}

it('serves other users between the slow tasks of one', async () => {
  const { shares, work, workByTick } = setUp();
  for (const name of 'abcde') shares.run('hostile', () => work(name, 5));
  shares.run('honest', () => work('X', 1));
  expect(await workByTick()).toEqual(['abX', 'cd', 'e']);
});

it('counts the work after an await', async () => {
  const { shares, work, workByTick } = setUp();
  const handle = async (name: string): Promise<void> => {
    await shares.turn('hostile');
    for (let count = 0; count < 100; count++) await Promise.resolve();
    work(name, 10);
  };
  for (const name of 'abc') void handle(name);
  expect(await workByTick()).toEqual(['a', 'b', 'c']);
});

it('gives a user with long tasks no more time than one with short ones', async () => {
  const { shares, work, workByTick } = setUp();
  for (const name of 'AB') shares.run('long', () => work(name, 30));
  for (const name of 'abcdef') shares.run('short', () => work(name, 10));
  expect(await workByTick()).toEqual(['Aa', 'b', 'c', 'Bd', 'e', 'f']);
});

it('skips the turns that a task was charged for, and charges nobody outside a task', async () => {
  const { shares, work, workByTick } = setUp();
  for (const name of 'AB') {
    shares.run('heavy', () => {
      work(name, 0);
      return shares.charge(2);
    });
  }
  shares.charge(5);
  for (const name of 'abcd') shares.run('light', () => work(name, 10));
  expect(await workByTick()).toEqual(['Aa', 'b', 'Bc', 'd']);
});

it('alternates between the tasks of a user that have more work', async () => {
  const { shares, work, workByTick } = setUp();
  for (const name of 'ab') {
    let left = 4;
    shares.run('user', () => {
      work(name, 5);
      return --left > 0;
    });
  }
  expect(await workByTick()).toEqual(['aa', 'bb', 'aa', 'bb']);
});

it('does not charge a suspension of the process in full', async () => {
  const { shares, work, workByTick } = setUp();
  shares.run('user', () => work('a', 60_000));
  shares.run('user', () => work('b', 1));
  expect((await workByTick()).indexOf('b')).toBe(50);
});

it('leaves work outside the turns as much time as the turns took, if it asks for it', async () => {
  const { shares, work, workByTick } = setUp();
  for (const name of 'abc') shares.run('busy', () => work(name, 10));
  const byTick = await workByTick(() => {
    work('-', 4);
    return shares.requestTick();
  });
  expect(byTick.join('')).toBe('a--b--c--');
});
