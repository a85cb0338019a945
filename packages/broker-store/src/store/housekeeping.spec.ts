import {
  ABORT,
  CHECKPOINT,
  FILE,
  LOG,
  MANIFEST,
  ObservedStore,
  PERIOD_MS,
  QUEUES,
  RECORD,
  REPLICA,
  ROOT,
  inLog,
  inQueues,
  letter,
  logFile,
  queueFile,
} from '../../test/observed-store';
import { readManifest } from '../recovery/manifest';

const INDEX = `${ROOT}/index`;
const FREQUENT_QUEUE_SYNCS = { flushConsumeQueueThoroughInterval: 500 };

describe('the checkpoint', () => {
  it('covers the full index files, and the last one only after a stop', async () => {
    const node = await ObservedStore.with('ab', { maxIndexNum: 3 });
    await node.pass();
    const last = node.put('c');

    await node.pass(PERIOD_MS);
    expect(node.savedCheckpoint().indexTimestamp).toBe(node.store.timeAt('T', 0, 1));

    await node.end('stop');
    expect(node.savedCheckpoint().indexTimestamp).toBe(last.storeTimestamp);
  });

  it('is saved without a key index too', async () => {
    const node = await ObservedStore.with('a', { messageIndexEnable: false });
    await node.pass(PERIOD_MS);
    expect(node.savedCheckpoint().confirmOffset).toBe(RECORD);

    await node.send('b');
    await node.end('stop');
    expect(node.savedCheckpoint().confirmOffset).toBe(2 * RECORD);
  });

  it('covers the queues after their thorough interval, and not when they are only written', async () => {
    const node = await ObservedStore.with('a', { flushConsumeQueueThoroughInterval: 2500 });
    const time = node.store.timeAt('T', 0, 0);

    await node.pass(2 * PERIOD_MS);
    expect(node.savedCheckpoint()).toMatchObject({ logTimestamp: time, queuesTimestamp: 0, confirmOffset: RECORD });

    await node.pass(2 * PERIOD_MS);
    expect(node.savedCheckpoint().queuesTimestamp).toBe(time);
    expect(readManifest(node.host, ROOT)?.queues).toEqual([['T', 0, 0, 1]]);
  });

  it.each([queueFile(0), queueFile(1), QUEUES, INDEX])(
    'does not cover the queues before %s is synced',
    async (path) => {
      const node = await ObservedStore.with('abcde', FREQUENT_QUEUE_SYNCS);
      node.holdSyncs(path);

      await node.pass(3 * PERIOD_MS);

      expect(node.savedCheckpoint().queuesTimestamp).toBe(0);
    },
  );

  it('covers the units that are dispatched during a sync only after the next one', async () => {
    const node = await ObservedStore.with('a', { flushConsumeQueueThoroughInterval: 1500 });
    const release = node.holdSyncs(queueFile(0));
    await node.pass(2 * PERIOD_MS);

    await node.send('b');
    release();
    await node.pass(PERIOD_MS);
    expect(node.savedCheckpoint().queuesTimestamp).toBe(node.store.timeAt('T', 0, 0));

    await node.pass(2 * PERIOD_MS);
    expect(node.savedCheckpoint().queuesTimestamp).toBe(node.store.timeAt('T', 0, 1));
  });

  it('marks as durable what is synced, even if dispatch is always ahead of the sync', async () => {
    const node = await ObservedStore.with('');
    const { storeTimestamp } = node.put('a');
    await node.pass(PERIOD_MS);
    expect(node.savedCheckpoint()).toMatchObject({ durableEnd: 0, logTimestamp: 0 });

    const release = node.holdSyncs(logFile(0));
    void node.store.log.sync();
    node.put('b');
    await node.pass(PERIOD_MS);
    release();
    await node.pass(PERIOD_MS);

    expect(node.savedCheckpoint()).toMatchObject({ durableEnd: RECORD, logTimestamp: storeTimestamp });
  });

  it('of a stop covers unconfirmed records only as part of the log', async () => {
    const node = await ObservedStore.with('a', REPLICA);
    const queuesTimestamp = node.store.timeAt('T', 0, 0);
    const logTimestamp = node.put('b').storeTimestamp;

    await node.end('stop');

    expect(node.savedCheckpoint()).toMatchObject({
      logTimestamp,
      queuesTimestamp,
      confirmOffset: RECORD,
      durableEnd: RECORD,
    });
  });

  it('and the written mark do not advance after a sync of the log has failed', async () => {
    const node = await ObservedStore.with('');
    node.disk.failSyncs(inLog);
    await expect(node.write('a')).rejects.toThrow('syncing the commit log failed');

    await node.pass(PERIOD_MS);
    await node.end('stop');

    expect(node.savedCheckpoint()).toMatchObject({ logTimestamp: 0, queuesTimestamp: 0, durableEnd: 0 });
    expect(node.writtenMark()).toBe(-1);
  });
});

it('never trusts the queues again after one of their syncs has failed', async () => {
  const node = await ObservedStore.with('ab');
  node.disk.failSyncs(inQueues);
  await expect(node.finish(node.store.syncQueues())).rejects.toMatchObject({ code: 'STORE_FAILED' });
  expect(node.writtenMark()).toBe(-1);
  node.disk.heal();

  await node.checkpoint();
  await node.end('stop');

  expect(node.savedCheckpoint().queuesTimestamp).toBe(0);
  expect([node.exists(ABORT), node.writtenMark()]).toEqual([true, -1]);
});

it('rejects puts and keeps the written mark back while queues cannot be written', async () => {
  const node = await ObservedStore.with('ab');

  node.disk.failWrites('DISK_FULL', inQueues);
  await node.pass(PERIOD_MS);
  expect([node.store.writable, node.writtenMark()]).toEqual([false, 0]);
  await expect(node.finish(node.store.syncQueues())).rejects.toMatchObject({ code: 'STORE_FAILED' });

  node.disk.heal();
  await node.pass(PERIOD_MS);
  expect([node.store.writable, node.writtenMark()]).toEqual([true, 2 * RECORD]);
  expect(node.exists(queueFile(0))).toBe(true);
});

it('repeats a failed dispatch without skipping its record, and rejects puts meanwhile', async () => {
  const node = await ObservedStore.with('', { isBatchTopic: () => true });

  node.disk.failWrites('DISK_FULL', (path) => path.includes('batchconsumequeue'));
  await node.write('ab');
  expect(node.store.log.condition().writeError).toContain('queues cannot be written');
  expect(node.store.writable).toBe(false);

  node.disk.heal();
  await node.pass(PERIOD_MS);
  expect(node.letters()).toBe('ab');
});

it('keeps the written mark below the units that arrive while a round of many queues is written', async () => {
  const queuesForTwoTicks = 65;
  const node = await ObservedStore.with('', { mappedFileSizeCommitLog: 32 * FILE });
  for (let queueId = 0; queueId < queuesForTwoTicks; queueId++) node.put('a', { queueId });
  const makeDirs = node.files.makeDirs.bind(node.files);
  await node.pass();
  jest.spyOn(node.files, 'makeDirs').mockImplementationOnce((path) => {
    node.put('b', { topic: 'U' });
    makeDirs(path);
  });

  await node.world.run(PERIOD_MS, () => node.writtenMark() > 0);

  expect(node.letters('U')).toBe('b');
  expect(node.writtenMark()).toBe(queuesForTwoTicks * RECORD);
  expect(node.files.list(`${QUEUES}/T`)).toHaveLength(queuesForTwoTicks);
});

describe('the manifest', () => {
  it('is withdrawn by each deletion of a topic, and saved again within a second', async () => {
    const node = await ObservedStore.with('a');
    await node.send('b', { topic: 'U' });

    node.store.deleteTopic('T');
    expect(node.exists(MANIFEST)).toBe(false);
    await node.pass(PERIOD_MS);
    expect(readManifest(node.host, ROOT)?.queues).toEqual([['U', 0, 0, 1]]);

    node.store.forgetTopic('U', 2 * RECORD);
    expect(node.exists(MANIFEST)).toBe(false);
    await node.pass(PERIOD_MS);
    expect(readManifest(node.host, ROOT)?.queues).toEqual([]);
  });

  it('is not brought back by a save that began before a deletion', async () => {
    const node = await ObservedStore.with('a');
    const release = node.holdSyncs(`${MANIFEST}.new`);
    expect(await node.settles(node.store.syncQueues())).toBe(false);

    node.store.deleteTopic('T');
    release();
    await node.pass();

    expect(node.exists(MANIFEST)).toBe(false);
  });

  it('follows the start of the log durably', async () => {
    const node = await ObservedStore.with('abcd', { fileReservedTime: 0 });

    await node.finish(node.store.deleteExpired());
    await node.pass(PERIOD_MS);
    node.losePower();

    expect(readManifest(node.host, ROOT)).toMatchObject({ logStart: FILE, queues: [['T', 0, 3, 4]] });
  });
});

describe('a stop', () => {
  it.each([logFile(0), LOG, queueFile(0), QUEUES, INDEX, CHECKPOINT])(
    'is not clean, and keeps the lock, until %s is synced',
    async (path) => {
      const node = await ObservedStore.with('');
      node.put('a');
      node.holdSyncs(path);

      expect(await node.settles(node.store.stop())).toBe(false);
      expect([node.exists(ABORT), node.disk.locks.size]).toEqual([true, 1]);
    },
  );

  it('waits for a sync of the queues that is in flight', async () => {
    const node = await ObservedStore.with('a');
    node.holdSyncs(queueFile(0));
    await node.settles(node.store.syncQueues());

    expect(await node.settles(node.store.stop())).toBe(false);
  });

  it.each([true, false])('releases all files, timers and the lock; disk works: %s', async (works) => {
    const node = await ObservedStore.with('abcd', {
      isBatchTopic: (topic) => topic === 'B',
      scrubBytesPerSecond: FILE,
    });
    await node.send('e', { topic: 'B', lmq: '%LMQ%$B$a' });
    await node.pass(PERIOD_MS);
    if (!works) node.disk.failSyncs();

    await node.settles(node.store.stop());

    expect([...node.openFiles].map(({ path }) => path)).toEqual([]);
    expect([node.periodicTasks.size, node.disk.locks.size]).toEqual([0, 0]);
    expect(node.exists(ABORT)).toBe(!works);
  });

  it.each(['whenDurable', 'whenDispatched'] as const)('rejects the callers that wait in %s', async (method) => {
    const node = await ObservedStore.with('');
    const waiting = node.store[method](RECORD);

    void node.store.stop();

    await expect(node.finish(waiting)).rejects.toMatchObject({ code: 'STORE_STOPPED' });
  });

  it('is followed by no write', async () => {
    const node = await ObservedStore.with('abcd', { fileReservedTime: 0 });
    const { store } = node;
    await node.finish(store.stop());
    node.events = [];

    expect(store.put(letter('x')).status).toBe('SERVICE_NOT_AVAILABLE');
    await expect(node.finish(store.whenDurable(2 * FILE))).rejects.toMatchObject({ code: 'STORE_STOPPED' });
    await expect(node.finish(store.syncQueues())).rejects.toMatchObject({ code: 'STORE_FAILED' });
    await node.finish(store.deleteExpired());
    await node.finish(store.stop());

    expect(node.events).toEqual([]);
  });
});
