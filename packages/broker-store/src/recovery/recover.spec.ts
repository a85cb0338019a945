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
  TRUSTED_AFTER_MS,
  logFile,
  queueFile,
} from '../../test/observed-store';
import { fileName } from '../format/file-name';

const QUEUE_ENDS = `${ROOT}/queue-ends.json`;

describe('after a kill', () => {
  it.each([logFile(0), logFile(1), LOG])('the store does not open before %s is synced', async (path) => {
    const node = await ObservedStore.with('');
    for (const text of 'abcd') node.put(text);
    await node.pass(PERIOD_MS);
    node.kill();

    node.holdSyncs(path);

    expect(await node.settles(node.load())).toBe(false);
  });

  it('retention syncs the queues that the killed process wrote before it deletes their records', async () => {
    const node = await ObservedStore.with('abc', { fileReservedTime: 0 });
    await node.send('d', { topic: 'U' });
    await node.pass(PERIOD_MS);
    await node.restart('kill');

    await node.finish(node.store.deleteExpired());

    expect(node.logFiles()).toEqual([1]);
    expect(node.events).toEqual(expect.arrayContaining([`synced ${queueFile(0)}`, `synced ${QUEUES}/T/0`]));
  });

  it('the units above the written mark are rebuilt, although another queue has later ones', async () => {
    const node = await ObservedStore.with('a', { isBatchTopic: (topic) => topic === 'B' });
    await node.pass(PERIOD_MS);
    await node.send('b');
    await node.send('c', { topic: 'B' });

    await node.restart('kill');

    expect([node.letters(), node.letters('B')]).toEqual(['ab', 'c']);
  });

  it('a log that ends below the written mark has lost its tail, and the removal of its units is synced', async () => {
    const node = await ObservedStore.with('', REPLICA);
    for (const text of 'abc') node.put(text);
    await node.confirm();
    await node.pass(PERIOD_MS);
    node.damage(RECORD);

    await node.restart('kill');

    expect(node.letters()).toBe('a');
    expect(node.store.log.unsyncedTailLost()).toBe(true);
    expect(node.savedCheckpoint().confirmOffset).toBe(RECORD);
    expect(node.events).toContain(`synced ${queueFile(0)}`);
  });
});

describe('after a power loss', () => {
  it('the replay begins where the queues were synced, however far the log was', async () => {
    const node = await ObservedStore.with('abcd', SYNC_FLUSH);
    await node.pass(TRUSTED_AFTER_MS);
    await node.send('e');
    await node.checkpoint();
    await node.send('fg');
    await node.pass(TRUSTED_AFTER_MS);
    await node.send('h');
    await node.pass(PERIOD_MS);
    node.losePower();
    node.files.remove(MANIFEST);

    await node.open();

    expect(node.letters()).toBe('abcdefgh');
    expect(Array.from('abcdefgh', (key) => node.countByKey(key))).toEqual([1, 1, 1, 1, 1, 1, 1, 1]);
    expect(node.store.status().dispatchedCount).toBe('defgh'.length);
  });

  it.each([queueFile(0), `${ROOT}/index`])('the store does not open before the rebuilt %s is synced', async (path) => {
    const node = await ObservedStore.with('ab');
    node.losePower();

    node.holdSyncs(path);

    expect(await node.settles(node.load())).toBe(false);
  });

  it('no unit is removed before the lowered checkpoint is durable', async () => {
    const node = await ObservedStore.with('ab');
    await node.checkpoint();
    node.losePower();

    node.holdSyncs(CHECKPOINT);

    expect(await node.settles(node.load())).toBe(false);
    expect(node.events.filter((event) => event.includes(QUEUES))).toEqual([]);
  });

  it.each([
    { where: 'its file', letters: 'abc', backup: fileName(RECORD) },
    { where: 'the next file', letters: 'abcd', backup: `segments/${fileName(FILE)}` },
  ])('what follows a lost record in $where is backed up, and never comes back', async ({ letters, backup }) => {
    const node = await ObservedStore.with(letters);
    node.overwrite(logFile(0), RECORD, Buffer.alloc(RECORD));

    await node.restart('power loss');
    await node.send('x');
    await node.restart('power loss');

    expect(node.letters()).toBe('ax');
    expect(node.exists(`${ROOT}/cut-tail/${backup}`)).toBe(true);
  });

  it('what was visible stays visible, although its confirm offset was not saved', async () => {
    const node = await ObservedStore.with('ab', REPLICA);
    await node.write('c');
    await node.finish(node.store.syncQueues());

    await node.restart('power loss');

    expect(node.letters()).toBe('ab');
    expect(node.store.log.confirmOffset()).toBe(2 * RECORD);
  });

  it('a manifest that describes lost records is discarded', async () => {
    const node = await ObservedStore.with('a');
    node.put('x');
    await node.confirm();
    await node.finish(node.store.syncQueues());

    await node.restart('power loss');
    await node.send('b', { topic: 'U' });
    await node.restart('power loss');

    expect(node.put('c').queueOffset).toBe(1);
    expect([node.countByKey('x'), node.letters('U')]).toEqual([0, 'b']);
  });

  it('the queues of a log that was never synced are deleted', async () => {
    const node = await ObservedStore.with('');
    node.put('x');
    await node.confirm();
    await node.finish(node.store.syncQueues());

    await node.restart('power loss');

    expect(node.put('a')).toMatchObject({ physicalOffset: 0, queueOffset: 0 });
  });

  it.each([
    { part: 'body', dispatched: 3 * RECORD, writable: true },
    { part: 'header', dispatched: RECORD, writable: false },
  ] as const)(
    'dispatch and puts wait at a damaged record only if its queue is unknown: %j',
    async ({ part, dispatched, writable }) => {
      const node = await ObservedStore.with('abc');
      await node.pass(PERIOD_MS);
      node.damage(RECORD, part);

      await node.restart('power loss');
      await node.pass();

      expect(node.store.log.maxOffset()).toBe(3 * RECORD);
      expect([node.store.dispatchedOffset(), node.store.writable]).toEqual([dispatched, writable]);
      expect(node.store.read('T', 0, 0)).toMatchObject({ nextBeginOffset: 1, maxOffset: dispatched / RECORD });
    },
  );
});

it('a damaged unconfirmed record after a clean stop counts as a lost tail', async () => {
  const node = await ObservedStore.with('a', REPLICA);
  await node.write('b');
  await node.end('stop');
  node.damage(RECORD);

  await node.open();

  expect([node.store.log.maxOffset(), node.store.log.unsyncedTailLost()]).toEqual([RECORD, true]);
  expect(node.files.readAll(logFile(0))?.includes('bbbb')).toBe(false);
});

it.each(ENDINGS)('a clock that goes back during a %s lowers the checkpoint, but no store time', async (ending) => {
  const node = await ObservedStore.with('a');
  await node.checkpoint();
  node.machine.shiftWallClock(-2 * PERIOD_MS);

  await node.restart(ending);

  expect(node.savedCheckpoint().queuesTimestamp).toBe(0);
  expect(node.put('b').storeTimestamp).toBe(node.store.timeAt('T', 0, 0));
});

it.each(ENDINGS)('a lost queue is rebuilt after a %s, up to the confirm offset', async (ending) => {
  const node = await ObservedStore.with('abc', REPLICA);
  await node.send('d', { topic: 'U' });
  await node.pass(TRUSTED_AFTER_MS);
  await node.send('e', { topic: 'U' });
  await node.write('f');
  await node.checkpoint();
  await node.end(ending);
  node.files.removeTree(`${QUEUES}/T`);

  await node.open();

  expect([node.letters(), node.letters('U')]).toEqual(['abc', 'de']);
  expect(node.put('g').queueOffset).toBe(4);
});

describe('missing log files', () => {
  /** Queue T has its records in file 0, and queue U in the others. */
  async function without(
    missing: number[],
    files = 3,
    ending: (typeof ENDINGS)[number] = 'stop',
  ): Promise<ObservedStore> {
    const node = await ObservedStore.with('abc', REPLICA);
    await node.send('uuu'.repeat(files - 1), { topic: 'U' });
    await node.checkpoint();
    await node.end(ending);
    for (const index of missing) node.files.remove(logFile(index));
    return node;
  }

  it.each([[[0]], [[1]], [[2]], [[0, 1]]])('%j become damage, and do not shorten the log', async (missing) => {
    const node = await without(missing);

    await node.open();

    expect(node.logFiles()).toEqual([0, 1, 2]);
    expect(node.store.log.maxOffset()).toBe(2 * FILE + 3 * RECORD);
    expect(node.store.log.isDamaged()).toBe(true);
  });

  it('at the start cost an idle queue no offsets after a power loss', async () => {
    const node = await without([0], 3, 'power loss');

    await node.open();

    expect(node.store.log.firstPresentOffset()).toBe(FILE);
    expect(node.letters('U')).toBe('uuuuuu');
    expect(node.put('d').queueOffset).toBe(3);
  });

  it.each([MANIFEST, `${QUEUES}/T`])('and a lost %s block puts, but the ends of idle queues are kept', async (lost) => {
    const node = await without([0], 3, 'power loss');
    node.files.removeTree(lost);

    await node.open();
    await node.restart('power loss');

    expect([node.store.writable, node.exists(QUEUE_ENDS)]).toEqual([false, true]);
  });

  it.each([
    { missing: [0, 1, 2], files: 3, error: 'has no commit log' },
    { missing: [1, 2, 3, 4, 5, 6, 7, 8, 9], files: 10, error: 'the log ends at' },
    { missing: [1, 2, 3, 4, 5, 6, 7, 8, 9], files: 11, error: 'the log has a gap' },
  ])('fail the start if a disk seems to be absent: $error', async ({ missing, files, error }) => {
    const node = await without(missing, files);

    await expect(node.open()).rejects.toThrow(error);

    expect(node.exists(queueFile(0))).toBe(true);
    expect([node.openFiles.size, node.disk.locks.size]).toEqual([0, 0]);
  });
});
