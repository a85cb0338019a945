import { type Host, nodeHost, silentLog } from '@batonmq/host';
import type { MessageStore } from '../src/index';
import { RecordReader } from '../src/read/record-reader';
import type { StoreServices } from '../src/store/store-services';
import { WrappedFile, wrapFiles } from '../src/wrapped-files';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

const MiB = 1 << 20;
const PULL_COUNT = 32;

/** The lengths of the synchronous reads of the commit log, and the number of asynchronous ones. */
const reads = { lengths: [] as number[], backgroundCount: 0 };

class CountingFile extends WrappedFile {
  override readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    reads.lengths.push(length);
    return super.readSync(target, targetStart, length, position);
  }

  override read(targets: readonly Buffer[], position: number): Promise<number> {
    reads.backgroundCount++;
    return super.read(targets, position);
  }
}

/** A store with records of about 1 KB, of which the first 2 MiB are in files only. */
async function storeWith(queueOf: (index: number) => number): Promise<MessageStore> {
  const plain = nodeHost(silentLog);
  const files = wrapFiles(plain.files, (file) => (file.path.includes('commitlog') ? new CountingFile(file) : file));
  const host: Host = { ...plain, files };
  const { store } = await Fixture.open(tempRoot(), { mappedFileSizeCommitLog: 8 * MiB, tailCacheBytes: 1 }, host);
  for (let i = 0; i < 4096; i++) store.put(message('T', queueOf(i), Buffer.alloc(1000)));
  await store.whenDispatched(store.log.maxOffset());
  reads.backgroundCount = 0;
  return store;
}

/** @returns the file reads of one pull, and the bytes that they read for each byte of the response */
function costOfPull(store: MessageStore, queueId: number, offset: number): { calls: number; factor: number } {
  reads.lengths = [];
  const { count, bytes } = store.getMessages('T', queueId, offset, PULL_COUNT, MiB);
  expect(count).toBe(PULL_COUNT);
  const readBytes = reads.lengths.reduce((sum, length) => sum + length, 0);
  return { calls: reads.lengths.length, factor: Math.round(readBytes / bytes) };
}

afterAll(removeTempRoots);

it.each<[string, (index: number) => number, ReturnType<typeof costOfPull>]>([
  ['adjacent records are read at once', () => 0, { calls: 1, factor: 1 }],
  ['close records are read with those between them', (index) => index % 3, { calls: 1, factor: 3 }],
  ['distant records are read one by one', (index) => index % 32, { calls: 32, factor: 1 }],
  ['each batch of a producer is read at once', (index) => (index >> 3) % 32, { calls: 4, factor: 1 }],
])('%s, wherever other readers are', async (_, queueOf, expected) => {
  const store = await storeWith(queueOf);
  expect(costOfPull(store, 0, 0)).toEqual(expected);
  costOfPull(store, 0, PULL_COUNT);
  expect(costOfPull(store, 0, 0)).toEqual(expected);
  // Recent data is not loaded ahead.
  expect(reads.backgroundCount).toBe(0);
  await store.stop();
});

it('a damaged unit cannot make a read go beyond one span', async () => {
  const store = await storeWith(() => 0);
  const { chunks, bytes } = store.getMessages('T', 0, 0, 1, MiB);
  const { commitLog, checksums } = (store as unknown as { services: StoreServices }).services.deps;
  const reader = new RecordReader(commitLog, checksums);
  commitLog.memoryBytes = 0;
  reads.lengths = [];
  expect(reader.seekRecord(0, bytes, 2 ** 40)).toBe(true);
  expect(reader.bytes.subarray(reader.start, reader.start + bytes)).toEqual(chunks[0]);
  // Read-ahead has not followed the claimed end either.
  expect(reads).toEqual({ lengths: [128 << 10], backgroundCount: 0 });
  await store.stop();
});
