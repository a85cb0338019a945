import { nodeHost, silentLog } from '@batonmq/host';
import { bodiesOf } from './check-store';
import { MemoryDisk } from '@batonmq/simulator';
import { Fixture, accepted, message } from './store-fixture';

const CONTROLLED = { enableControllerMode: true };

function openOn(disk: MemoryDisk, root: string, more: object = CONTROLLED): Promise<Fixture> {
  return Fixture.open(root, more, { ...nodeHost(silentLog), files: disk.boot() });
}

/** Replicates the rest of the log of `from` to `to`. */
function replicate(from: Fixture, to: Fixture): void {
  for (let at = Math.max(0, to.store.log.maxOffset()); at < from.store.log.maxOffset();) {
    const bytes = from.store.log.read(at, 1 << 20) as Buffer;
    to.store.log.append(at, bytes);
    at += bytes.length;
  }
}

async function show(f: Fixture, upTo = f.store.log.maxOffset()): Promise<void> {
  f.store.log.setConfirmOffset(upTo);
  await f.store.whenDispatched(upTo);
}

/** The master deletes and recreates a topic; then a slave that never deleted it is promoted. */
async function promoted(oldVisible: number, old: number, fresh: number): Promise<{ f: Fixture; ends: number[] }> {
  const disk = new MemoryDisk();
  const master = await openOn(disk, '/master');
  const replica = await openOn(disk, '/replica');
  const ends: number[] = [];
  for (let i = 0; i < old; i++) ends.push(await master.put(message('T', 0, `old${i}`)));
  replicate(master, replica);
  if (oldVisible > 0) await show(replica, ends[oldVisible - 1]);
  master.store.deleteTopic('T');
  for (let i = 0; i < fresh; i++) ends.push(await master.put(message('T', 0, `new${i}`)));
  replicate(master, replica);
  await master.store.stop();
  replica.store.log.rebuildQueueOffsets();
  return { f: replica, ends };
}

/** Found by the crash simulation. */
describe('a deleted and recreated topic', () => {
  it('no offset is reused when a new master resets the queue', async () => {
    const { f, ends } = await promoted(3, 3, 1);
    const put = (body: string): number => accepted(f.store.put(message('T', 0, body))).queueOffset;
    expect([put('new1'), put('new2')]).toEqual([1, 2]);
    await show(f, ends[3]);
    expect(put('new3')).toBe(3);
    await show(f);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(['new0', 'new1', 'new2', 'new3']);
    await f.store.stop();
  });

  it('no offset is skipped when old messages become visible on a new master', async () => {
    const { f, ends } = await promoted(1, 3, 1);
    await show(f, ends[2]);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(['old0', 'old1', 'old2']);
    expect(accepted(f.store.put(message('T', 0, 'new1'))).queueOffset).toBe(1);
    await show(f);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(['new0', 'new1']);
    await f.store.stop();
  });

  it('offsets continue after all its records in the log after a restart, visible or not', async () => {
    const disk = new MemoryDisk();
    const f = await openOn(disk, '/store');
    const ends: number[] = [];
    for (let i = 0; i < 3; i++) ends.push(await f.put(message('T', 0, `old${i}`)));
    await show(f, ends[0]);
    f.store.deleteTopic('T');
    await f.kill();
    disk.kill();
    const again = await openOn(disk, '/store');
    expect(again.store.maxOffsetInQueue('T', 0)).toBe(1);
    expect(accepted(again.store.put(message('T', 0, 'new'))).queueOffset).toBe(3);
    await show(again);
    expect(bodiesOf(again.store, 'T', 0)).toEqual(['old0', 'old1', 'old2', 'new']);
    await again.store.stop();
  });

  it('batch queues are reset too', async () => {
    const disk = new MemoryDisk();
    const batched = { ...CONTROLLED, isBatchTopic: (): boolean => true };
    const master = await openOn(disk, '/master', batched);
    const replica = await openOn(disk, '/replica', batched);
    for (let i = 0; i < 3; i++) await master.put(message('T', 0, `old${i}`));
    replicate(master, replica);
    await show(replica);
    master.store.deleteTopic('T');
    for (let i = 0; i < 2; i++) await master.put(message('T', 0, `new${i}`));
    replicate(master, replica);
    await show(replica);
    expect(replica.store.maxOffsetInQueue('T', 0)).toBe(2);
    replica.store.log.rebuildQueueOffsets();
    expect(accepted(replica.store.put(message('T', 0, 'new2'))).queueOffset).toBe(2);
    await master.store.stop();
    await replica.store.stop();
  });
});

describe('a slave that applies a topic deletion', () => {
  async function replicaOf(queues: number, again: number): Promise<{ f: Fixture; deletedAt: number }> {
    const disk = new MemoryDisk();
    const master = await openOn(disk, '/master');
    const f = await openOn(disk, '/replica');
    for (let i = 0; i < queues; i++) await master.put(message('T', i, `old${i}`));
    await master.put(message('Other', 0, 'kept'));
    const deletedAt = master.store.log.maxOffset();
    master.store.deleteTopic('T');
    for (let i = 0; i < again; i++) await master.put(message('T', i, `new${i}`));
    replicate(master, f);
    await show(f);
    await master.store.stop();
    return { f, deletedAt };
  }
  const queuesOf = (f: Fixture): string[] =>
    [...f.store.queues].map(({ topic, queueId }) => `${topic}-${queueId}`).sort();

  it('deletes the queues, and the next message recreates them', async () => {
    const { f, deletedAt } = await replicaOf(2, 0);
    expect(queuesOf(f)).toEqual(['Other-0', 'T-0', 'T-1']);
    f.store.forgetTopic('T', deletedAt);
    expect(queuesOf(f)).toEqual(['Other-0']);
    expect(accepted(f.store.put(message('T', 0, 'new'))).queueOffset).toBe(0);
    await show(f);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(['new']);
    await f.store.stop();
  });

  it('frees the name of a topic with many queues at once, and keeps a topic with the same hash', async () => {
    const { f } = await replicaOf(0, 0);
    for (let id = 0; id < 20; id++) for (const topic of ['Aa', 'BB']) f.store.put(message(topic, id, topic));
    await show(f);
    await f.store.syncQueues();
    f.store.forgetTopic('BB', f.store.log.maxOffset());
    for (const topic of ['BB', 'Aa']) f.store.put(message(topic, 19, 'new'));
    await show(f);
    await f.store.syncQueues();
    expect(['Aa', 'BB'].map((topic) => bodiesOf(f.store, topic, 19))).toEqual([['Aa', 'new'], ['new']]);
    await f.store.stop();
  });

  it('keeps messages sent since the topic was recreated', async () => {
    const { f, deletedAt } = await replicaOf(3, 1);
    f.store.forgetTopic('T', deletedAt);
    expect(queuesOf(f)).toEqual(['Other-0', 'T-0']);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(['new0']);
    await f.store.stop();
    const { store } = f;
    expect(store.maxOffsetInQueue('T', 1)).toBe(0);
  });
});

/**
 * Found by the crash simulation: a power loss restored deleted queues that had missed a truncation, and their stale
 * units made new records appear confirmed.
 */
it.each(Array.from({ length: 8 }, (_, index) => index))(
  'a deleted topic does not reappear after a log truncation (%d)',
  async (seed) => {
    const disk = new MemoryDisk();
    const f = await openOn(disk, '/store');
    const first = await f.put(message('Other', 0, 'kept'));
    for (let i = 0; i < 5; i++) await f.put(message('T', 0, `old${i}`));
    await show(f);
    await f.store.stop();
    const again = await openOn(disk, '/store');
    again.store.deleteTopic('T');
    await again.store.log.truncate(first);
    await again.put(message('Other', 0, 'unconfirmed'), message('Other', 0, 'unconfirmed'));
    await again.store.log.sync();
    await again.kill();
    let state = seed + 1;
    disk.powerLoss(() => {
      state = (state * 48_271) % 0x7fff_ffff;
      return state / 0x7fff_ffff;
    });
    const third = await openOn(disk, '/store');
    expect(third.store.log.confirmOffset()).toBe(first);
    expect(bodiesOf(third.store, 'Other', 0)).toEqual(['kept']);
    expect(third.store.maxOffsetInQueue('T', 0)).toBe(0);
    await third.store.stop();
  },
);
