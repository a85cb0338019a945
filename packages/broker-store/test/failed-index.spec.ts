import { pair } from '@batonmq/message';
import { World } from '@batonmq/simulator';
import { MessageStore } from '../src/index';
import { message, testOptions } from './store-fixture';

type Disk = ReturnType<World['machine']>['disk'];

const isIndexFile = (path: string): boolean => path.includes('/index/');
const FAULTS: Record<string, (disk: Disk) => void> = {
  'a full disk': (disk) => disk.failWrites('DISK_FULL', (path) => path.includes('/index')),
  'a disk with room for the marker only': (disk) => disk.failWrites('DISK_FULL', isIndexFile),
  'failed writes': (disk) => disk.failWrites('FILE_IO', isIndexFile),
  'failed syncs': (disk) => disk.failSyncs(isIndexFile),
};

async function openStore(maxIndexNum: number) {
  const world = new World({ seed: 1 });
  const machine = world.machine('broker');
  const options = { maxIndexNum, mappedFileSizeCommitLog: 1024, flushConsumeQueueThoroughInterval: 1000 };
  const keys: string[] = [];
  let store: MessageStore;

  const start = async (): Promise<void> => {
    store = new MessageStore(machine.boot(), testOptions('/store', options));
    await Promise.all([store.load().then(() => store.start()), world.run(1000)]);
  };
  const put = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      const own = [`a${keys.length}`, `b${keys.length}`];
      keys.push(...own);
      store.put(message('Orders', 0, 'body', { properties: pair('KEYS', own.join(' ')) }));
      await world.run(500);
    }
  };
  const stop = () => Promise.allSettled([store.stop(), world.run(1000)]);
  const query = (key: string) => store.queryByKey('Orders', key, 32, 0, Number.MAX_SAFE_INTEGER);
  const missingKeys = (): string[] => keys.filter((key) => query(key).records.length !== 1);

  await start();
  return { world, machine, start, stop, put, query, missingKeys };
}

describe.each([16, 1000])('with %i entries per file', (maxIndexNum) => {
  describe.each(Object.entries(FAULTS))('the key index is complete again after %s', (_, inject) => {
    it.each(['no restart', 'stop', 'kill', 'crash'] as const)('and %s', async (end) => {
      const { world, machine, start, stop, put, query, missingKeys } = await openStore(maxIndexNum);
      await put(7);
      inject(machine.disk);
      await put(30);
      await world.run(2000);
      expect(query('a0').isIndexIncomplete || missingKeys().length === 0).toBe(true);

      if (end === 'stop') await stop();
      if (end !== 'no restart') machine[end === 'crash' ? 'crash' : 'kill']();
      machine.disk.heal();
      if (end !== 'no restart') await start();
      await put(5);
      expect(missingKeys()).toEqual([]);
      expect(query('a0').isIndexIncomplete).toBe(false);
    });
  });
});
