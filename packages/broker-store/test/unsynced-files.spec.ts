import { World } from '@batonmq/simulator';
import { Fixture, message } from './store-fixture';

/** Writes four log files of one message each, and restarts after a power loss that takes the third. */
async function withoutThirdFile(isSynced: boolean): Promise<Fixture> {
  const world = new World({ seed: 1 });
  const machine = world.machine('m');
  const settle = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    void Promise.allSettled([work]).then(() => (isDone = true));
    await world.run(60_000, () => isDone);
    return work;
  };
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
