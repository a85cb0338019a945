// What real file systems do that a plain disk does not: stable pages, quotas and compression.
import { HostError, nodeHost, silentLog } from '@batonmq/host';
import { truncatedMessages } from '../src/index';
import { fixedOwedLog } from './fixed-owed-log';
import { ABORT, CHECKPOINT, ObservedStore, PERIOD_MS, RECORD, REPLICA, SYNC_FLUSH, logFile } from './observed-store';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

describe('a file that is being synced is not written, because that can wait for the disk', () => {
  it('the log of a master', async () => {
    const node = await ObservedStore.with('', SYNC_FLUSH);
    const release = node.holdSyncs(logFile(0));
    node.put('a');
    await node.pass(10);
    node.events = [];

    const { endOffset } = node.put('b');
    const synced = node.store.log.sync();
    await node.pass(10);
    expect(node.events).not.toContain(`write ${logFile(0)}`);

    release();
    await node.finish(Promise.all([synced, node.store.whenDurable(endOffset), node.store.whenDispatched(endOffset)]));
    expect(node.letters()).toBe('ab');
  });

  it('the log of a slave, whose records arrive in pieces', async () => {
    const master = await ObservedStore.with('abc');
    const slave = await ObservedStore.with('', { ...SYNC_FLUSH, ...REPLICA });
    const release = slave.holdSyncs(logFile(0));
    slave.copy(master, RECORD / 2);
    await slave.pass(10);
    slave.events = [];

    for (const records of [1.5, 1.7, 3]) slave.copy(master, records * RECORD);
    await slave.pass(10);
    expect(slave.events).not.toContain(`write ${logFile(0)}`);

    release();
    await slave.finish(slave.store.whenDurable(3 * RECORD));
    await slave.confirm();
    expect(slave.letters()).toBe('abc');
  });

  it('the checkpoint, which gets the confirm offset afterwards', async () => {
    const node = await ObservedStore.with('a', REPLICA);
    await node.write('b');
    const release = node.holdSyncs(CHECKPOINT);
    await node.pass(PERIOD_MS);
    node.events = [];

    await node.confirm();
    expect(node.events).not.toContain(`write ${CHECKPOINT}`);

    release();
    await node.pass(10);
    expect(node.savedCheckpoint().confirmOffset).toBe(2 * RECORD);
  });
});

describe('a quota, which the usage of the disk does not show', () => {
  async function consumedStore(): Promise<ObservedStore> {
    const node = await ObservedStore.with('abcdefghi', { cleanFileForciblyEnable: undefined });
    node.store.setOwedLog(fixedOwedLog());
    await node.checkpoint();
    return node;
  }

  it('deletes consumed files when the log cannot grow, and accepts messages when it can', async () => {
    const node = await consumedStore();
    const { open } = node.files;
    let isUsedUp = true;
    node.files.open = (path, mode) => {
      if (isUsedUp && path === logFile(3)) throw new HostError('DISK_FULL', 'the disk quota is used up');
      return open(path, mode);
    };

    expect(() => node.put('j')).toThrow();
    await node.pass(3 * PERIOD_MS);
    expect([node.logFiles(), node.store.log.condition().isFull]).toEqual([[2], true]);

    isUsedUp = false;
    await node.pass(3 * PERIOD_MS);
    await node.send('j');
    expect(node.letters()).toBe('ghij');
  });

  it('deletes a consumed file although the queues cannot be written either', async () => {
    const fileBytes = 16 << 20;
    const node = await ObservedStore.with('', {
      cleanFileForciblyEnable: undefined,
      mappedFileSizeCommitLog: fileBytes,
    });
    node.store.setOwedLog(fixedOwedLog());
    await node.send('abcdefg', { body: Buffer.alloc(3 << 20) });
    await node.pass(PERIOD_MS);
    await node.send('h');

    node.disk.failWrites('DISK_FULL');
    node.put('i');
    await node.pass(3 * PERIOD_MS);

    expect(node.store.log.minOffset()).toBe(fileBytes);
  });
});

it('a stop leaves room for the next start, and the key index is rebuilt', async () => {
  const node = await ObservedStore.with('ab', { maxHashSlotNum: 100_000 });
  const room = 1 << 20;
  node.disk.capacityBytes = node.disk.usedBytes() + room;

  await node.end('stop');
  expect(node.exists(ABORT)).toBe(true);

  await node.open();
  expect([node.letters(), node.countByKey('a'), node.countByKey('b')]).toEqual(['ab', 1, 1]);
});

it('a truncation backs up the whole tail of a file that has fewer blocks than data', async () => {
  const host = nodeHost(silentLog);
  const stat = host.files.stat.bind(host.files);
  host.files.stat = (path) => {
    const found = stat(path);
    return found && { ...found, allocatedBytes: 4096 };
  };
  const fixture = await Fixture.open(tempRoot(), { mappedFileSizeCommitLog: 16 << 20 }, host);
  const kept = await fixture.put(message('T', 0, 'kept'));
  await fixture.put(...Array.from({ length: 30 }, () => message('T', 0, 'x'.repeat(200_000))));

  await fixture.store.log.truncate(kept);
  await fixture.store.stop();

  expect([...truncatedMessages(host, fixture.root)]).toHaveLength(30);
});
