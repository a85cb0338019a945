import { sleep } from '@batonmq/host/internals';
import { pair } from '@batonmq/message';
import { fileName } from '../src/format/file-name';
import {
  CHECKPOINT,
  ENDINGS,
  FILE,
  LOG,
  MANIFEST,
  ObservedStore,
  PERIOD_MS,
  QUEUES,
  RECORD,
  REPLICA,
  ROOT,
  SYNC_FLUSH,
  inQueues,
  letter,
  logFile,
  queueFile,
} from './observed-store';

const BACKUPS = `${ROOT}/cut-tail`;

describe('a truncation of dispatched records', () => {
  let node: ObservedStore;
  let keptTime: number;
  const truncate = (offset = RECORD): Promise<void> => node.store.log.truncate(offset);

  beforeEach(async () => {
    node = await ObservedStore.with('a', { ...REPLICA, ...SYNC_FLUSH });
    keptTime = node.store.timeAt('T', 0, 0);
    await node.send('bcdefg');
    await node.checkpoint();
  });

  it('lowers every offset before it calls its listeners', async () => {
    const { log } = node.store;
    let offsets: number[] = [];
    node.store.onTruncate((offset) => {
      offsets = [offset, log.maxOffset(), log.durableOffset(), log.confirmOffset(), log.dispatchedOffset()];
    });

    await node.finish(truncate());

    expect(offsets).toEqual([RECORD, RECORD, RECORD, RECORD, RECORD]);
    expect(node.writtenMark()).toBe(RECORD);
  });

  it.each([
    { offset: 0, kept: '' },
    { offset: RECORD, kept: 'a' },
    { offset: FILE, kept: 'abc' },
  ])('to $offset survives a power loss', async ({ offset, kept }) => {
    await node.finish(truncate(offset));
    await node.restart('power loss');

    expect(node.store.log.maxOffset()).toBe(offset);
    expect(node.logFiles()).toEqual([0]);
    expect(node.letters()).toBe(kept);
    expect([node.store.log.isDamaged(), node.store.log.unsyncedTailLost()]).toEqual([false, false]);
  });

  it('keeps a durable backup of what it removes', async () => {
    const [first, second] = [0, 1].map((index) => node.files.readAll(logFile(index))?.toString('latin1'));

    await node.finish(truncate());
    node.losePower();

    expect(node.files.readAll(`${BACKUPS}/${fileName(RECORD)}`)?.toString('latin1')).toBe(first?.slice(RECORD));
    expect(node.files.readAll(`${BACKUPS}/segments/${fileName(FILE)}`)?.toString('latin1')).toBe(second);
  });

  it('keeps the records, and no partial backup, if the backup fails', async () => {
    node.disk.failSyncs((path) => path.startsWith(BACKUPS));

    await expect(node.finish(truncate(2 * FILE))).rejects.toMatchObject({ code: 'FILE_IO' });

    expect(node.store.log.maxOffset()).toBe(2 * FILE + RECORD);
    expect(node.files.list(BACKUPS)).toEqual([]);
  });

  it.each([CHECKPOINT, ROOT, queueFile(0), `${QUEUES}/T/0`])(
    'leaves the log alone until %s is synced',
    async (path) => {
      node.holdSyncs(path);

      expect(await node.settles(truncate())).toBe(false);
      expect(node.logFiles()).toEqual([0, 1, 2]);
    },
  );

  it.each([logFile(0), LOG])('rejects all other writes until %s is synced', async (path) => {
    node.holdSyncs(path);

    expect(await node.settles(truncate())).toBe(false);
    expect(node.store.put(letter('x')).status).toBe('SERVICE_NOT_AVAILABLE');
    expect(() => node.store.log.append(RECORD, Buffer.alloc(1))).toThrow('being truncated');
    await expect(node.finish(truncate(0))).rejects.toThrow('already in progress');
  });

  it('first withdraws all evidence of the records, which no periodic task restores', async () => {
    node.holdSyncs(queueFile(0));

    void truncate();
    await node.pass(PERIOD_MS);
    expect(node.writtenMark()).toBe(-1);
    node.losePower();

    expect(node.exists(MANIFEST)).toBe(false);
    expect(node.savedCheckpoint()).toMatchObject({
      confirmOffset: RECORD,
      durableEnd: RECORD,
      logTimestamp: keptTime,
      queuesTimestamp: keptTime,
    });
  });

  it('does not let later checkpoints cover unconfirmed replacements', async () => {
    await node.finish(truncate());

    await node.write('uvwxyz');
    await node.checkpoint();

    expect(node.savedCheckpoint()).toMatchObject({ durableEnd: RECORD, queuesTimestamp: keptTime });
  });

  it.each(ENDINGS)('does not show unconfirmed replacements after a %s', async (ending) => {
    await node.finish(truncate());

    await node.write('xy');
    await node.restart(ending);
    expect(node.letters()).toBe('a');

    await node.send('z');
    expect(node.letters()).toBe('axyz');
  });

  it('lets the LMQ offsets of removed records be used again', async () => {
    const lmq = '%LMQ%$T$a';
    await node.send('h', { lmq });
    await node.write('i', { lmq });

    await node.finish(truncate());
    await node.send('x', { lmq });

    expect(node.store.maxOffsetInQueue(lmq, 0)).toBe(1);
  });

  it('does not let an unfinished round of queue writes raise the written mark again', async () => {
    await node.send('h');
    node.disk.failWrites('DISK_FULL', inQueues);
    await node.pass(PERIOD_MS);
    node.disk.heal();

    await node.finish(truncate());
    node.store.reconfigure({ flushConsumeQueueThoroughInterval: 0 });
    await node.pass(PERIOD_MS);
    expect(node.writtenMark()).toBe(RECORD);

    await node.end('stop');
    expect(node.savedCheckpoint().queuesTimestamp).toBe(keptTime);
  });

  it('pauses dispatch and the durable end mark while it lowers the checkpoint', async () => {
    await node.write('h');
    const release = node.holdSyncs(CHECKPOINT);

    node.store.log.setConfirmOffset(node.store.log.maxOffset());
    node.store.beforeTruncate(() => sleep(node.host.timers, 1));
    const truncated = truncate();
    await node.pass(PERIOD_MS);
    expect(node.letters()).toBe('abcdefg');

    release();
    await node.finish(truncated);
    await node.pass(PERIOD_MS);
    expect(node.savedCheckpoint().durableEnd).toBe(RECORD);
  });

  it('does not happen if a listener cannot rewind', async () => {
    const unsubscribe = node.store.beforeTruncate(() => Promise.reject(new Error('cannot rewind')));

    await expect(node.finish(truncate())).rejects.toThrow('cannot rewind');
    expect(node.letters()).toBe('abcdefg');

    unsubscribe();
    await node.finish(truncate());
    expect(node.letters()).toBe('a');
  });

  it('waits for a sync of the queues, which would raise the checkpoint again', async () => {
    await node.send('h', { topic: 'U' });
    node.holdSyncs(queueFile(0, 'U'));
    await node.settles(node.store.syncQueues());

    expect(await node.settles(truncate())).toBe(false);
    expect(node.letters()).toBe('abcdefg');
  });

  it('delays a sync of the queues until it has finished', async () => {
    const release = node.holdSyncs(CHECKPOINT);
    void truncate();

    const synced = node.store.syncQueues();
    expect(await node.settles(synced)).toBe(false);

    release();
    await node.finish(synced);
  });

  it('rejects the waiters for removed offsets', async () => {
    const durable = node.store.whenDurable(3 * FILE);

    void truncate();

    await expect(node.finish(durable)).rejects.toMatchObject({ code: 'STORE_STOPPED' });
  });

  it('tells replication of replacements that end where the removed records did', async () => {
    const onAppended = jest.fn();
    node.store.log.onAppended(onAppended);
    node.store.onTruncate(() => queueMicrotask(() => node.put('x')));

    await node.finish(truncate(2 * FILE));
    await node.pass();

    expect(onAppended.mock.calls).toEqual([[2 * FILE + RECORD]]);
  });

  it('dispatches the replacements of a topic that was deleted later', async () => {
    node.store.deleteTopic('T');

    await node.finish(truncate());
    await node.send('x');

    expect(node.letters()).toBe('x');
  });

  it('forgets the damage in the removed records, even if it begins there', async () => {
    node.damage(RECORD, 'header');
    await node.restart('power loss');
    expect(node.store.log.isDamaged()).toBe(true);

    await node.finish(truncate());
    await node.send('x');

    expect(node.store.log.isDamaged()).toBe(false);
    expect(node.letters()).toBe('ax');
  });
});

it.each([0, 4 * FILE])('no reader sees truncated records, with a tail cache of %i bytes', async (tailCacheBytes) => {
  const node = await ObservedStore.with('abcd', { ...REPLICA, tailCacheBytes });
  const readAll = () => ({
    letters: node.letters(),
    time: node.store.timeAt('T', 0, 1),
    keys: [node.countByKey('b'), node.countByKey('x')],
    isReplicated: node.store.log.read(RECORD, RECORD)?.includes('xxxx'),
  });
  readAll();

  await node.finish(node.store.log.truncate(RECORD));
  const { storeTimestamp } = node.put('x');
  await node.send('yz');

  expect(readAll()).toEqual({ letters: 'axyz', time: storeTimestamp, keys: [0, 1], isReplicated: true });
});

it('a truncation lowers a saved confirm offset even if nothing else in the checkpoint changes', async () => {
  const node = await ObservedStore.with('ab', REPLICA);
  node.holdSyncs(CHECKPOINT);

  expect(await node.settles(node.store.log.truncate(RECORD))).toBe(false);
  expect(node.savedCheckpoint().confirmOffset).toBe(RECORD);
});

it.each([FILE + RECORD, FILE + 2 * RECORD])('a truncation to %i syncs the records that it keeps', async (offset) => {
  const node = await ObservedStore.with('a', REPLICA);
  for (const text of 'bcde') node.put(text);

  await node.finish(node.store.log.truncate(offset));
  await node.restart('power loss');

  expect(node.store.log.maxOffset()).toBe(offset);
});

it('a truncation of undispatched records keeps the queue offsets of those before them', async () => {
  const node = await ObservedStore.with('a', REPLICA);
  await node.write('bc');

  await node.finish(node.store.log.truncate(2 * RECORD));
  await node.send('x');

  expect(node.letters()).toBe('abx');
});

it('a truncation of undispatched records makes the deletion of topics durable first', async () => {
  const node = await ObservedStore.with('a', REPLICA);
  await node.write('b');
  node.store.deleteTopic('T');
  node.holdSyncs(QUEUES);

  expect(await node.settles(node.store.log.truncate(RECORD))).toBe(false);
  expect(node.store.log.maxOffset()).toBe(2 * RECORD);
});

it('a truncation forgets the unique keys of unconfirmed records', async () => {
  const node = await ObservedStore.with('a', REPLICA);
  const countOf = (key: string): number => node.store.queryUnindexed('T', key, 1).length;
  await node.write('b', { properties: pair('UNIQ_KEY', 'removed') });
  expect(countOf('removed')).toBe(1);

  await node.finish(node.store.log.truncate(RECORD));
  await node.write('x', { properties: pair('UNIQ_KEY', 'new') });

  expect([countOf('removed'), countOf('new')]).toEqual([0, 1]);
});
