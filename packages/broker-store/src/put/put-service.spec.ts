import { SYNC_MS } from '../../test/observed-machine';
import {
  ABORT,
  FILE,
  LOG,
  ObservedStore,
  PERIOD_MS,
  RECORD,
  REPLICA,
  ROOT,
  SYNC_FLUSH,
  inLog,
  letter,
  logFile,
} from '../../test/observed-store';

const FAILED = { code: 'STORE_FAILED' };
const FAILURE_MARKER = `${ROOT}/unsynced`;

describe('with SYNC_FLUSH', () => {
  it.each([logFile(0), logFile(1), LOG])('nothing is acknowledged or visible before %s is synced', async (path) => {
    const node = await ObservedStore.with('abc', SYNC_FLUSH);
    const release = node.holdSyncs(path);
    const onDurable = jest.fn();
    node.store.log.onDurable(onDurable);

    const durable = node.store.whenDurable(node.put('d').endOffset);
    expect(await node.settles(durable)).toBe(false);
    expect(node.store.log.durableOffset()).toBe(3 * RECORD);
    expect(node.store.log.diskWaitMs()).toBeGreaterThan(0);
    expect(node.letters()).toBe('abc');

    release();
    await node.finish(durable);
    expect(onDurable).toHaveBeenCalledTimes(1);
    expect(node.store.log.diskWaitMs()).toBe(0);
  });

  it('a message that is written during a sync waits for the next one', async () => {
    const node = await ObservedStore.with('a', SYNC_FLUSH);
    node.put('b');
    await node.pass(SYNC_MS / 2);

    await node.finish(node.store.whenDurable(node.put('c').endOffset));
    await node.restart('power loss');

    expect(node.letters()).toBe('abc');
  });

  it('a stop acknowledges the last puts', async () => {
    const node = await ObservedStore.with('', SYNC_FLUSH);
    const durable = node.store.whenDurable(node.put('a').endOffset);

    await node.end('stop');

    await expect(node.finish(durable)).resolves.toBeUndefined();
  });
});

describe('with ASYNC_FLUSH', () => {
  it('an acknowledged message survives a kill, and has not waited for a sync', async () => {
    const node = await ObservedStore.with('');
    node.holdSyncs(logFile(0));

    await node.finish(node.store.whenDurable(node.put('a').endOffset));
    await node.restart('kill');

    expect(node.letters()).toBe('a');
  });

  it.each([
    { count: 1, afterMs: 1600, synced: 0 },
    { count: 1, afterMs: 2100, synced: 1 },
    { count: 55, afterMs: 600, synced: 55 },
  ])('four pages are synced at each interval, and less at the thorough one: %j', async ({ count, afterMs, synced }) => {
    const options = { flushCommitLogThoroughInterval: 2000, mappedFileSizeCommitLog: 32 * FILE };
    const node = await ObservedStore.with('', options);

    for (let index = 0; index < count; index++) node.put('a');
    await node.pass(afterMs);

    expect(node.store.status().flushedOffset).toBe(synced * RECORD);
  });
});

it.each(['put', 'putDerived', 'putReserved'] as const)(
  'tells replication once of a %s, after the write',
  async (method) => {
    const node = await ObservedStore.with('', SYNC_FLUSH);
    await node.pass();
    const calls: number[][] = [];
    node.store.log.onAppended((end) => calls.push([end, node.store.log.writtenOffset()]));

    node.store[method](letter('a'));
    await node.pass();

    expect(calls).toEqual([[RECORD, RECORD]]);
  },
);

it.each(['put', 'putDerived', 'putReserved', 'putBatch'] as const)('a fenced store rejects a %s', async (method) => {
  const { store } = await ObservedStore.with('');

  store.fence(true);
  expect(store[method](letter('a')).status).toBe('SERVICE_NOT_AVAILABLE');

  store.fence(false);
  expect(store.put(letter('a'))).toMatchObject({ physicalOffset: 0, queueOffset: 0 });
});

describe('a failed write', () => {
  async function failWrite(node: ObservedStore): Promise<void> {
    node.disk.failWrites('DISK_FULL', inLog);
    await expect(node.finish(node.store.whenDurable(node.put('x').endOffset))).rejects.toMatchObject(FAILED);
  }

  it('rejects all writes while the disk fails, and keeps earlier messages readable', async () => {
    const node = await ObservedStore.with('a');

    await failWrite(node);
    await node.pass(PERIOD_MS);

    expect(node.store.put(letter('y')).status).toBe('SERVICE_NOT_AVAILABLE');
    expect(() => node.store.log.append(RECORD, Buffer.alloc(1))).toThrow('writing the commit log failed');
    expect(node.store.log.failure()).toMatchObject(FAILED);
    expect(node.letters()).toBe('a');
  });

  it('is announced as a truncation before its offsets are used again', async () => {
    const node = await ObservedStore.with('a');
    const onTruncate = jest.fn();
    node.store.onTruncate(onTruncate);

    await failWrite(node);
    node.disk.heal();
    await node.pass(PERIOD_MS);
    await node.send('b');

    expect(onTruncate.mock.calls).toEqual([[RECORD]]);
    expect(node.letters()).toBe('ab');
  });

  it('does not leave a topic deleted beyond the end of the log', async () => {
    const node = await ObservedStore.with('a');
    node.put('x');
    node.store.deleteTopic('T');

    await failWrite(node);
    node.disk.heal();
    await node.pass(PERIOD_MS);
    await node.send('b');

    expect(node.letters()).toBe('b');
  });

  it('leaves none of the bytes that it did write', async () => {
    const node = await ObservedStore.with('a');
    await failWrite(node);
    node.disk.heal();
    node.overwrite(logFile(0), RECORD, Buffer.from('partial'));

    await node.pass(PERIOD_MS);
    node.losePower();

    expect(node.files.readAll(logFile(0))?.includes('partial')).toBe(false);
  });
});

describe('a failed sync', () => {
  /** The failure concerns `c` in the first file, and `d` in the second. */
  async function afterFailedSync(fails = inLog, tailCacheBytes = 2 * FILE): Promise<ObservedStore> {
    const node = await ObservedStore.with('ab', { ...SYNC_FLUSH, tailCacheBytes });
    node.disk.failSyncs(fails);
    node.put('c');
    await expect(node.finish(node.store.whenDurable(node.put('d').endOffset))).rejects.toMatchObject(FAILED);
    node.disk.heal();
    return node;
  }

  it.each([logFile(1), LOG])('of %s is not made good by a later sync', async (failing) => {
    const node = await afterFailedSync((path) => path === failing);

    await expect(node.finish(node.store.whenDurable(FILE))).rejects.toMatchObject(FAILED);
    expect(node.store.log.durableOffset()).toBe(2 * RECORD);
    expect(node.store.writable).toBe(false);
    expect(node.writtenMark()).toBe(-1);
  });

  it('is reported to a replica that syncs its log', async () => {
    const node = await ObservedStore.with('a', REPLICA);
    node.disk.failSyncs(inLog);

    await expect(node.write('b')).rejects.toMatchObject(FAILED);
  });

  it.each([2 * FILE, 0])('is repaired by writing the data again, with a cache of %i bytes', async (cacheBytes) => {
    const node = await afterFailedSync(inLog, cacheBytes);
    const onTruncate = jest.fn();
    node.store.onTruncate(onTruncate);

    await node.world.run(PERIOD_MS, () => node.store.writable);
    expect(node.store.log.durableOffset()).toBe(FILE + RECORD);
    expect(node.exists(FAILURE_MARKER)).toBe(false);
    await node.restart('power loss');

    expect(node.letters()).toBe('abcd');
    expect(onTruncate).not.toHaveBeenCalled();
  });

  it.each([logFile(0), logFile(1), LOG])('is not repaired before %s is synced', async (path) => {
    const node = await afterFailedSync();
    node.holdSyncs(path);

    await node.pass(PERIOD_MS);

    expect(node.store.writable).toBe(false);
  });

  it('is not repaired from pages that the kernel has dropped', async () => {
    const node = await afterFailedSync(inLog, 0);
    node.damage(2 * RECORD);

    await node.pass(PERIOD_MS);

    expect(node.store.writable).toBe(false);
  });

  it.each(['stop', 'kill'] as const)('is repaired by the next process after a %s', async (ending) => {
    const node = await afterFailedSync();
    await node.end(ending);
    expect(node.exists(ABORT)).toBe(true);

    await node.open();
    expect(node.exists(FAILURE_MARKER)).toBe(false);
    await node.restart('power loss');

    expect(node.letters()).toBe('abcd');
  });
});

it('rejects puts while the next file cannot be created, and replicates the end of the full one', async () => {
  const node = await ObservedStore.with('abc');
  const onAppended = jest.fn();
  node.store.log.onAppended(onAppended);

  node.disk.hasFreeInodes = false;
  expect(node.store.put(letter('x')).status).toBe('CREATE_MAPPED_FILE_FAILED');
  await node.pass();
  expect(onAppended).toHaveBeenCalledWith(FILE);
  expect(node.store.log.condition().writeError).toContain('no space left');

  node.disk.hasFreeInodes = true;
  await node.send('d');
  expect(node.letters()).toBe('abcd');
  expect(node.store.log.condition().writeError).toBeUndefined();
});

it('uses the LMQ offset of a put again whose write has failed', async () => {
  const lmq = '%LMQ%$T$a';
  const node = await ObservedStore.with('a');
  node.disk.failWrites('DISK_FULL', inLog);
  node.put('x', { lmq });
  await node.pass();

  node.disk.heal();
  await node.pass(PERIOD_MS);
  await node.send('b', { lmq });

  expect(node.store.maxOffsetInQueue(lmq, 0)).toBe(1);
});
