import { PageCache, World } from '@batonmq/simulator';
import { LmqJournal } from './lmq-journal';

function newJournal() {
  const world = new World({ seed: 1 });
  const machine = world.machine('broker');
  const host = machine.boot();
  const journal = new LmqJournal(host, '/store/lmqindex', 1 << 20);
  journal.reset();

  const sync = async (): Promise<void> => {
    const synced = journal.sync(0);
    await world.run(1000);
    await synced;
  };
  const reload = () => new LmqJournal(host, journal.directory, 1 << 20).load(() => {});
  return { machine, host, journal, sync, reload };
}

it('does not read a new journal back for its first sync', async () => {
  const { machine, journal, sync, reload } = newJournal();
  for (let block = 0; block < 100; block++) {
    journal.reserve(4096);
    journal.flush();
  }
  const waits: string[] = [];
  machine.disk.pageCache = new PageCache(1 << 20);
  machine.disk.pageCache.onBlockingRead = (path) => waits.push(path);

  await sync();
  expect(waits).toEqual([]);
  expect(reload()).toBe('loaded');
});

it('saves the checkpoint of a new journal that is still empty', async () => {
  const { host, journal, sync, reload } = newJournal();
  host.files.makeDirs(journal.directory);
  expect(reload()).toBe('missing');
  await sync();
  expect(reload()).toBe('loaded');
});
