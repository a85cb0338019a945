import { World } from '@batonmq/simulator';
import { WriteWindows } from './write-windows';

function setUp() {
  const world = new World({ seed: 1 });
  const host = world.machine('broker').boot();
  const suspended = new Set<unknown>();
  const shares = {
    owner: undefined as unknown,
    suspend() {
      const { owner } = this;
      suspended.add(owner);
      return () => suspended.delete(owner);
    },
  };
  Object.defineProperty(host.network, 'timeShares', { value: shares });
  const waiting: (() => void)[] = [];
  const windows = new WriteWindows(host, {
    whenSafe: (_end, _replicas, done) => void waiting.push(() => done({ code: 0, stored: true })),
  });
  const write = (owner: unknown, mebibytes: number, isReserved = false): void => {
    shares.owner = owner;
    for (let count = 0; count < mebibytes; count++) windows.written(1 << 20, 0, isReserved);
  };
  return { world, suspended, write, replicate: () => waiting.shift()?.() };
}

it('suspends only the user whose window is full, until half of it is replicated', () => {
  const { suspended, write, replicate } = setUp();
  write('heavy', 16);
  write('light', 15);
  for (const background of [undefined, Symbol('cleanup')]) write(background, 100);
  expect([...suspended]).toEqual(['heavy']);
  replicate();
  expect([...suspended]).toEqual([]);
  write('heavy', 8);
  expect([...suspended]).toEqual(['heavy']);
});

it('suspends nobody while the replicas keep up', () => {
  const { suspended, write, replicate } = setUp();
  for (let round = 0; round < 10; round++) {
    write('heavy', 8);
    expect([...suspended]).toEqual([]);
    replicate();
  }
});

it('allows fewer bytes of table changes', () => {
  const { suspended, write } = setUp();
  write('configuring', 2, true);
  expect([...suspended]).toEqual(['configuring']);
});

it('resumes a user although the disk hangs', async () => {
  const { world, suspended, write } = setUp();
  write('heavy', 16);
  await world.run(3001);
  expect([...suspended]).toEqual([]);
});
