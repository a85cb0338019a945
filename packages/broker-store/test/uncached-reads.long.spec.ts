import { pair, javaHash } from '@batonmq/message';
import { PageCache, World } from '@batonmq/simulator';
import { MessageStore, type StoreOptions } from '../src/index';
import { NotCached, ProgressGuard } from '../src/internals';
import { accepted, message, testOptions } from './store-fixture';

const COUNT = 40;
/** Too large for two records to share a read. */
const BODY = Buffer.alloc(20_000);
const REFUNDS = { matchesTags: (tagsCode: number) => tagsCode === javaHash('refund') };

/** A restarted store with an empty page cache. Only its last message has the tag `refund`. */
async function coldStore({
  cacheBytes = 8 << 20,
  hasChecksums = true,
  tagOf = () => 'order',
  ...more
}: Partial<StoreOptions> & { cacheBytes?: number; hasChecksums?: boolean; tagOf?: (index: number) => string } = {}) {
  const world = new World({ seed: 1 });
  const machine = world.machine('broker');
  const host = machine.boot();
  const run = async <T>(work: T | Promise<T>): Promise<T> => {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => {
      isSettled = true;
    });
    await world.run(60_000, () => isSettled);
    return work;
  };
  const open = async (): Promise<MessageStore> => {
    const opened = new MessageStore(host, testOptions('/store', { mappedFileSizeCommitLog: 256 << 10, ...more }));
    await run(opened.load().then(() => opened.start()));
    return opened;
  };
  const first = await open();
  for (let index = 1; index <= COUNT; index++) {
    first.put(message('Orders', 0, BODY, { properties: pair('TAGS', index === COUNT ? 'refund' : tagOf(index)) }));
  }
  await run(first.stop());
  if (!hasChecksums) host.files.removeTree('/store/checksums');
  const store = await open();
  const cache = new PageCache(cacheBytes);
  const waits: string[] = [];
  cache.onBlockingRead = (path) => waits.push(path);
  machine.disk.pageCache = cache;
  const logWaits = (): number => waits.filter((path) => path.includes('commitlog')).length;
  return { world, store, cache, waits, logWaits, run, read: () => store.read('Orders', 0, 0) };
}

it('loads old records in parallel, without waiting for any of them', async () => {
  const { world, store, logWaits, run, read } = await coldStore({ accessMessageInMemoryMaxRatio: 0 });
  const beganMs = world.now();
  expect((await run(store.reads.complete(read))).messages).toHaveLength(32);
  expect(logWaits()).toBe(0);
  expect(world.now() - beganMs).toBeLessThan(8);
});

it('waits for two reads per tick, for all readers together, where it wrongly expects cached data', async () => {
  const { store, waits } = await coldStore();
  for (const offset of [0, 15, 30]) {
    expect(() => store.reads.attempt(() => store.read('Orders', 0, offset))).toThrow(NotCached);
  }
  expect(waits).toHaveLength(2);
});

it('reads recent data that is cached at once', async () => {
  const { store, read } = await coldStore();
  read();
  expect(store.reads.attempt(read).messages).toHaveLength(32);
});

it('makes progress if the page cache cannot keep a load', async () => {
  const { store, run, read, waits } = await coldStore({ cacheBytes: 4096 });
  expect((await run(store.reads.complete(read))).messages.length).toBeGreaterThan(0);
  expect(waits.length).toBeLessThan(32);
});

it('sees a truncation that has happened during the load', async () => {
  const { store, run, read } = await coldStore({ accessMessageInMemoryMaxRatio: 0 });
  const end = store.logOffsetOf('Orders', 0, 5);
  expect(() => store.reads.attempt(read)).toThrow(NotCached);
  await run(store.log.truncate(end));
  expect((await run(store.reads.complete(read))).messages).toHaveLength(5);
});

it('sees an expiry that has happened during the load', async () => {
  const { store, run, read } = await coldStore({ accessMessageInMemoryMaxRatio: 0, fileReservedTime: 0 });
  expect(() => store.reads.attempt(read)).toThrow(NotCached);
  await run(store.deleteExpired());
  expect(await run(store.reads.complete(read))).toMatchObject({ status: 'OFFSET_TOO_SMALL', nextBeginOffset: 39 });
});

it('reads the age of its log files without waiting for the disk', async () => {
  const { store, logWaits, run } = await coldStore();
  await run(store.deleteExpired());
  expect(logWaits()).toBe(0);
});

it('fails a read whose store stops during the load', async () => {
  const { store, run, read } = await coldStore({ accessMessageInMemoryMaxRatio: 0 });
  const [outcome] = await run(Promise.allSettled([store.reads.complete(read), store.stop()]));
  expect(outcome).toMatchObject({ reason: { code: 'STORE_STOPPED' } });
});

it.each([
  ['before', 0],
  ['after', 70_000],
])('skips other tags unread in a store of RocketMQ, %s the scrubber has added checksums', async (_, laterMs) => {
  const { world, store, cache, logWaits } = await coldStore({ hasChecksums: false });
  await world.run(laterMs);
  const earlierWaits = logWaits();
  cache.evictAll();
  expect(store.read('Orders', 0, 0, { filter: REFUNDS }).messages).toMatchObject([{ queueOffset: COUNT - 1 }]);
  // One record confirms the rejected code.
  expect(logWaits() - earlierWaits).toBe(2);
});

it.each([
  ['consume queue', false],
  ['batch queue', true],
])('reads neither records nor checksums for the tags that it skips in a %s', async (_, isBatch) => {
  const { store, waits } = await coldStore({ isBatchTopic: () => isBatch, mappedFileSizeCommitLog: 32 << 10 });
  expect(store.read('Orders', 0, 0, { filter: REFUNDS }).messages).toMatchObject([{ queueOffset: COUNT - 1 }]);
  expect(waits.filter((path) => /commitlog|checksums/.test(path)).length).toBeLessThanOrEqual(4);
});

it('confirms only 32 tags of a topic in which each message has its own', async () => {
  const { store, logWaits } = await coldStore({ tagOf: (index) => `order-${index}` });
  expect(store.read('Orders', 0, 0, { filter: REFUNDS }).messages).toHaveLength(1);
  expect(logWaits()).toBe(32 + 1);
});

it('loads no more records than the response takes', async () => {
  const { store, run } = await coldStore({ accessMessageInMemoryMaxRatio: 0 });
  const pull = (offset: number, maxCount: number) => () => store.getMessages('Orders', 0, offset, maxCount, 1 << 20);
  // By default, a response has 64 KiB of old messages.
  expect(await run(store.reads.complete(pull(0, 32)))).toMatchObject({ count: 3 });
  expect(() => store.reads.attempt(pull(3, 1))).toThrow(NotCached);
});

it('makes replication load a backlog again if it was evicted before it was sent', async () => {
  const { store, cache, logWaits, run } = await coldStore({ mappedFileSizeCommitLog: 1 << 20 });
  const { log } = store;
  await run(log.load(0) as Promise<unknown>);
  cache.evictAll();
  let offset = 0;
  while (offset < log.maxOffset() && log.load(offset) === undefined) offset += log.borrow(offset, 4096)!.bytes.length;
  expect(offset).toBeGreaterThan(0);
  expect(logWaits()).toBeLessThanOrEqual(10);
});

describe('a guarded lookup that starts over after each load', () => {
  const MAX_STEPS = 1500;

  /** Repeats a lookup of `pages` distant pages until it ends. Beside it, a consumer may read the backlog. */
  async function lookUp({ pages = 40, cacheBytes = 64 << 10, hasConsumer = false, makesProgress = false }) {
    const { store, run, read, waits } = await coldStore({ cacheBytes, mappedFileSizeCommitLog: 1 << 20 });
    const { reads } = store;
    const file = reads.files.open(`/store/commitlog/${'0'.repeat(20)}`, 'read');
    let position = 0;
    const guard = new ProgressGuard(reads, () => position);
    const readPages = (): void => {
      if (makesProgress) position++;
      for (let page = 0; page < pages; page++) file.readSync(Buffer.alloc(1), 0, 1, (page % 40) * (16 << 10));
    };
    let mostWaits = 0;
    for (let step = 0; step < MAX_STEPS; step++) {
      let load: Promise<unknown> | undefined;
      waits.length = 0;
      try {
        guard.run(() => reads.attempt(readPages));
      } catch (error) {
        if (!(error instanceof NotCached)) throw error;
        load = error.loaded;
      }
      mostWaits = Math.max(mostWaits, waits.length);
      if (load === undefined) return { hasEnded: true, mostWaits };
      await run(load);
      if (hasConsumer) await run(reads.complete(read));
    }
    return { hasEnded: false, mostWaits };
  }

  it.each([false, true])('ends although its pages do not fit the page cache; consumer: %s', async (hasConsumer) => {
    expect(await lookUp({ hasConsumer })).toMatchObject({ hasEnded: true });
  });

  it.each([{ cacheBytes: 8 << 20 }, { makesProgress: true }])('waits for few reads with %j', async (options) => {
    expect((await lookUp(options)).mostWaits).toBeLessThanOrEqual(10);
  });

  it('waits for about 200 ms at most', async () => {
    const { mostWaits } = await lookUp({ pages: 1000, hasConsumer: true });
    expect(mostWaits).toBeGreaterThanOrEqual(200);
    expect(mostWaits).toBeLessThanOrEqual(210);
  });
});

it('appends to a synced log without reading back the zeros ahead of it', async () => {
  const { store, cache, logWaits, run } = await coldStore({ flushDiskType: 'SYNC_FLUSH' });
  const put = () => run(store.whenDurable(accepted(store.put(message('Orders', 0, Buffer.alloc(700)))).endOffset));
  await put();
  cache.evictAll();
  const before = logWaits();
  // These go on into the next file.
  for (let count = 0; count < 400; count++) await put();
  // Only the page in which the log ended has to be read.
  expect(logWaits() - before).toBe(1);
});
