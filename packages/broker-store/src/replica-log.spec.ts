import { SYS_FLAG } from '@batonmq/message';
import { FILE, ObservedStore, PERIOD_MS, QUEUES, RECORD, REPLICA, SYNC_FLUSH } from '../test/observed-store';

const LMQ = '%LMQ%$T$a';
const INNER_BATCH = { topic: 'B', sysFlag: SYS_FLAG.innerBatch, properties: 'INNER_NUM\u00013\u0002' };
const OPTIONS = { ...REPLICA, isBatchTopic: (topic: string) => topic === 'B' };
let master: ObservedStore;
let slave: ObservedStore;

beforeEach(async () => {
  master = await ObservedStore.with('abcd', OPTIONS);
  slave = await ObservedStore.with('', { ...OPTIONS, ...SYNC_FLUSH });
  await slave.pass();
});

describe('an append', () => {
  it('is written at once, and durable only after the sync that it starts', async () => {
    const { log } = slave.store;

    slave.copy(master, RECORD);
    expect([log.writtenOffset(), log.durableOffset()]).toEqual([RECORD, 0]);

    await slave.pass();
    expect(log.durableOffset()).toBe(RECORD);
  });

  it.each([
    { offset: 0, length: RECORD },
    { offset: 2 * RECORD, length: RECORD },
    { offset: RECORD, length: FILE - RECORD + 1 },
  ])('must continue the log within its file: %j', ({ offset, length }) => {
    slave.copy(master, RECORD);

    const append = (): void => slave.store.log.append(offset, Buffer.alloc(length));

    expect(append).toThrow(expect.objectContaining({ code: 'OFFSET_MISMATCH' }));
    expect(slave.store.log.maxOffset()).toBe(RECORD);
  });
});

describe('a partly copied record', () => {
  it.each([
    { copied: RECORD + 1, whole: RECORD },
    { copied: 2 * RECORD - 1, whole: RECORD },
    { copied: 2 * RECORD, whole: 2 * RECORD },
    { copied: FILE - 1, whole: 3 * RECORD },
  ])('is neither dispatched nor kept by a new master: %j', async ({ copied, whole }) => {
    const { log } = slave.store;
    slave.copy(master, copied);

    log.setConfirmOffset(copied);
    await slave.pass(PERIOD_MS);
    expect([log.dispatchedOffset(), slave.savedCheckpoint().durableEnd]).toEqual([whole, whole]);
    expect(log.isDamaged()).toBe(false);

    expect(await slave.finish(log.truncateIncompleteTail())).toBe(whole);
  });

  it('can be truncated at its start and copied again, but not inside', async () => {
    const { log } = slave.store;
    slave.copy(master, 1.5 * RECORD);

    await expect(slave.finish(log.truncate(log.maxOffset() - 1))).rejects.toThrow('no message begins');
    await slave.finish(log.truncate(RECORD));
    slave.copy(master);
    await slave.confirm();

    expect(slave.letters()).toBe('abcd');
  });
});

describe('the confirm offset', () => {
  it('hides a record until it covers its last byte', async () => {
    slave.copy(master);

    slave.store.log.setConfirmOffset(2 * RECORD - 1);

    expect(await slave.settles(slave.store.whenDispatched(2 * RECORD))).toBe(false);
    expect(slave.letters()).toBe('a');
  });

  it('halts the process if it is beyond the log', () => {
    expect(() => slave.store.log.setConfirmOffset(1)).toThrow('invariant violated');
  });

  it.each(['stop', 'kill'] as const)('shows the same messages after a %s', async (ending) => {
    slave.copy(master);
    await slave.confirm(2 * RECORD);

    await slave.restart(ending);

    expect(slave.letters()).toBe('ab');
    expect(slave.store.log.confirmOffset()).toBe(2 * RECORD);
    expect(slave.put('e').queueOffset).toBe(4);
  });
});

describe.each(['dispatched', 'undispatched'])('a new master with %s records', (state) => {
  async function takeOver(): Promise<void> {
    slave.copy(master);
    if (state === 'dispatched') await slave.confirm();
    slave.store.log.rebuildQueueOffsets();
  }

  it('continues ordinary queues, batch queues and LMQs', async () => {
    await master.send('ef', INNER_BATCH);
    await master.send('gh', { lmq: LMQ });
    await master.send('i', { sysFlag: SYS_FLAG.transactionPrepared });

    await takeOver();
    expect(slave.put('x', INNER_BATCH).queueOffset).toBe(6);
    expect(slave.put('y', { lmq: LMQ }).queueOffset).toBe(6);
    await slave.confirm();

    expect(slave.store.maxOffsetInQueue(LMQ, 0)).toBe(3);
  });

  it('continues a recreated topic after its new records', async () => {
    master.store.deleteTopic('T');
    await master.send('e');

    await takeOver();

    expect(slave.put('f').queueOffset).toBe(1);
  });

  it.each([
    { later: '', letters: 'x' },
    { later: 'e', letters: 'ex' },
  ])('counts only the records after the deletion of a topic: %j', async ({ later, letters }) => {
    const deletedAt = master.store.log.maxOffset();
    master.store.deleteTopic('T');
    await master.send(later);
    await takeOver();

    slave.store.forgetTopic('T', deletedAt);
    expect(slave.put('x').queueOffset).toBe(later.length);
    await slave.confirm();

    expect(slave.letters()).toBe(letters);
  });

  it('does not let store times go back', async () => {
    slave.machine.shiftWallClock(-PERIOD_MS);

    await takeOver();

    expect(slave.put('e').storeTimestamp).toBe(master.store.timeAt('T', 0, 3));
  });
});

it('has the same checksum as another replica only where their records are the same', async () => {
  slave.copy(master, RECORD);
  await slave.send('x', { topic: 'U' });
  const agreeBefore = (end: number): boolean =>
    slave.store.log.checksumBefore(end) === master.store.log.checksumBefore(end);

  expect([agreeBefore(RECORD), agreeBefore(2 * RECORD)]).toEqual([true, false]);
  expect(slave.store.log.checksumBefore(0)).toBeUndefined();
});

it('does not replicate a put before it is written', () => {
  const { physicalOffset } = master.put('e');

  expect(master.store.log.read(physicalOffset, FILE)).toBeUndefined();
  expect(master.store.log.borrow(FILE, FILE)?.bytes).toHaveLength(RECORD);
});

it('does not dispatch a topic of another queue type before the deletion of its predecessor is durable', async () => {
  slave.copy(master);
  await slave.confirm();
  await slave.checkpoint();
  const release = slave.holdSyncs(QUEUES);
  slave.store.forgetTopic('T', slave.store.log.maxOffset());
  const successor = await ObservedStore.with('abcd', { isBatchTopic: () => true });
  successor.store.deleteTopic('T');
  await successor.send('e', { ...INNER_BATCH, topic: 'T' });

  slave.copy(successor);
  slave.store.log.setConfirmOffset(slave.store.log.maxOffset());
  await slave.pass();
  expect(slave.store.hasBatchQueues('T')).toBe(false);

  release();
  await slave.pass();
  expect(slave.store.maxOffsetInQueue('T', 0)).toBe(3);
});

it('stops dispatch at a record that was damaged on disk, and reports it', async () => {
  const node = await ObservedStore.with('a', { ...REPLICA, tailCacheBytes: 0 });
  await node.write('bcdefg');
  node.damage(FILE);

  node.store.log.setConfirmOffset(node.store.log.maxOffset());
  await node.pass();

  expect([node.store.dispatchedOffset(), node.store.log.isDamaged()]).toEqual([FILE, true]);
  expect(await node.finish(node.store.log.truncateIncompleteTail())).toBe(2 * FILE + RECORD);
});

it('verifies the replacement of a truncated record before it replicates any part of it', async () => {
  const node = await ObservedStore.with('abcd', { ...REPLICA, tailCacheBytes: 0 });
  node.store.log.read(RECORD, 1);

  await node.finish(node.store.log.truncate(RECORD));
  await node.send('wxyz');
  node.damage(RECORD);

  expect(node.store.log.read(RECORD + 1, RECORD)).toBeUndefined();
});

it('does not let store times go back after a truncation of copied records', async () => {
  await master.send('ef');
  slave.machine.shiftWallClock(-PERIOD_MS);
  slave.copy(master);
  await slave.confirm();

  await slave.finish(slave.store.log.truncate(FILE + 2 * RECORD));

  expect(slave.put('x').storeTimestamp).toBe(master.store.timeAt('T', 0, 4));
});

it('continues the dispatch when a damaged record has been repaired', async () => {
  const node = await ObservedStore.with('a', { ...REPLICA, tailCacheBytes: 0 });
  await node.write('bcdefg');
  const intact = node.store.log.read(FILE, RECORD);
  node.damage(FILE);
  node.store.log.setConfirmOffset(node.store.log.maxOffset());
  await node.pass();

  await node.finish(node.store.damage.repair({ from: FILE, to: FILE + RECORD }, async () => intact));
  await node.pass();

  expect(node.letters()).toBe('abcdefg');
});

it('dispatches a copy that begins at a later file, and does not miss the earlier ones after a restart', async () => {
  slave.store.log.append(FILE, master.store.log.read(FILE, RECORD) as Buffer);
  await slave.confirm();

  await slave.restart('stop');

  expect([slave.letters(), slave.store.log.minOffset()]).toEqual(['d', FILE]);
});
