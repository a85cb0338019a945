import { World } from '@batonmq/simulator';
import { Fixture, message } from './store-fixture';

async function settleIn<T>(world: World, work: Promise<T>): Promise<T> {
  let isDone = false;
  void Promise.allSettled([work]).then(() => {
    isDone = true;
  });
  await world.run(60_000, () => isDone);
  return work;
}

/** Writes four log files of one message each, and restarts after a power loss that takes the third. */
async function withoutThirdFile(isSynced: boolean): Promise<Fixture> {
  const world = new World({ seed: 1 });
  const machine = world.machine('m');
  const settle = <T>(work: Promise<T>): Promise<T> => settleIn(world, work);
  const host = machine.boot();
  const fixture = await settle(Fixture.open('/store', {}, host));
  for (let count = 0; count < 4; count++) {
    await settle(fixture.put(message('T', 0, Buffer.alloc(40_000))));
    if (isSynced || count < 2) await world.run(12_000);
  }
  const [, , third, fourth] = host.files.list('/store/commitlog').map((name) => `/store/commitlog/${name}`);
  host.files.remove(third!);
  host.files.open(fourth!, 'write').datasyncSync();
  host.files.syncDir('/store/commitlog');
  machine.crash();
  return settle(Fixture.open('/store', {}, machine.boot()));
}

it('ends the log at a file that a power loss took before its first sync', async () => {
  const { store } = await withoutThirdFile(false);
  expect(store.maxOffsetInQueue('T', 0)).toBe(2);
});

it('still reports the loss of a synced file', async () => {
  await expect(withoutThirdFile(true)).rejects.toMatchObject({ code: 'STORE_CORRUPT' });
});

describe('a new log that fills its first file before its first sync', () => {
  async function filled() {
    const world = new World({ seed: 1 });
    const machine = world.machine('m');
    const host = machine.boot();
    const { store } = await settleIn(world, Fixture.open('/store', {}, host));
    machine.disk.slow(1500);
    const syncDir = jest.spyOn(host.files, 'syncDir');
    for (let count = 0; count < 3; count++) store.put(message('T', 0, Buffer.alloc(40_000)));
    await world.run(100);
    expect(syncDir).not.toHaveBeenCalled();
    const reopen = async () => {
      machine.disk.slow(0);
      return (await settleIn(world, Fixture.open('/store', {}, machine.boot()))).store;
    };
    return { world, machine, files: host.files, store, reopen };
  }

  it('keeps all files when its process is killed', async () => {
    const { machine, reopen } = await filled();
    machine.kill();
    expect((await reopen()).maxOffsetInQueue('T', 0)).toBe(3);
  });

  it('keeps all files in a power loss after a sync', async () => {
    const { world, machine, files, store, reopen } = await filled();
    await settleIn(world, store.log.sync());
    expect(files.list('/store/commitlog').filter((name) => /^\d+$/.test(name))).toHaveLength(3);
    machine.crash();
    expect((await reopen()).maxOffsetInQueue('T', 0)).toBe(3);
  });

  it('does not begin at a later file if a power loss takes the first', async () => {
    const { machine, files, reopen } = await filled();
    const [first, ...others] = files.list('/store/commitlog').map((name) => `/store/commitlog/${name}`);
    files.remove(first!);
    for (const path of others) files.open(path, 'write').datasyncSync();
    for (const directory of ['/store/commitlog', '/store']) files.syncDir(directory);
    machine.crash();
    expect((await reopen()).log.maxOffset()).toBe(0);
  });
});
