import { ObservedStore, PERIOD_MS, QUEUES, RECORD, REPLICA, ROOT, queueFile } from '../../test/observed-store';
import { LmqIndex } from '../lmq/lmq-index';
import type { StoreServices } from '../store/store-services';
import { ConsumeQueue } from './consume-queue';
import { Topic } from './queue-table';

it('keeps the name of a topic out of the shared buffer pool', () => {
  const { bytes } = new Topic('orders');
  expect([bytes.toString(), bytes.buffer.byteLength]).toEqual(['orders', 6]);
});

afterEach(() => jest.restoreAllMocks());

const BATCH_TOPIC = { isBatchTopic: (topic: string) => topic === 'B' };

it('keeps topics apart whose names have the same hash', async () => {
  const node = await ObservedStore.with('');

  await node.send('a', { topic: 'Aa' });
  await node.send('b', { topic: 'BB' });

  expect([node.letters('Aa'), node.letters('BB')]).toEqual(['a', 'b']);
});

it('forgets all but the latest 10,000 deleted topics once the log starts after their deletion', async () => {
  const { store } = await ObservedStore.with('');
  const { table } = (store as unknown as { services: StoreServices }).services.deps;
  for (let logEnd = 1; logEnd <= 10_500; logEnd++) table.deleteTopic(`deleted-at-${logEnd}`, logEnd);

  table.correctMin(200);
  expect([table.topics.has('deleted-at-200'), table.topics.has('deleted-at-201')]).toEqual([false, true]);

  table.correctMin(20_000);
  expect(table.topics.size).toBe(10_000);
});

it('syncs the files of all queues, whatever their kind', async () => {
  const moreThanOneGroupOfSyncs = 10;
  const node = await ObservedStore.with('', BATCH_TOPIC);
  for (let queueId = 0; queueId < moreThanOneGroupOfSyncs; queueId++) node.put('a', { queueId });
  await node.send('b', { topic: 'B', lmq: '%LMQ%$B$a' });

  await node.finish(node.store.syncQueues());

  const writes = node.events.filter((event) => /^write .*(?:consumequeue|lmqindex)\/.*\d$/.test(event));
  expect(new Set(writes).size).toBe(moreThanOneGroupOfSyncs + 2);
  expect(node.events).toEqual(expect.arrayContaining(writes.map((event) => event.replace('write', 'synced'))));
});

describe.each([
  { topic: 'T', parent: QUEUES },
  { topic: 'B', parent: `${ROOT}/batchconsumequeue` },
])('the deletion of a topic in $parent', ({ topic, parent }) => {
  let node: ObservedStore;

  beforeEach(async () => {
    node = await ObservedStore.with('', { ...REPLICA, ...BATCH_TOPIC });
    await node.send('a', { topic });
    await node.finish(node.store.syncQueues());
    await node.send('b', { topic });
  });

  it('closes its files, and is not undone by buffered units, undispatched records or a power loss', async () => {
    await node.write('c', { topic });

    node.store.deleteTopic(topic);
    await node.confirm();
    await node.finish(node.store.syncQueues());
    expect([...node.openFiles].filter(({ path }) => path.startsWith(parent))).toEqual([]);
    node.losePower();

    expect(node.files.list(parent)).toEqual([]);
  });

  it('is not undone by a recovery that is told of it', async () => {
    node.store.deleteTopic(topic);
    await node.send('c', { topic, queueId: 1 });
    node.losePower();

    await node.finish(node.load([[topic, 2 * RECORD]]));
    await node.store.start();
    await node.confirm();

    expect([node.letters(topic, 0), node.letters(topic, 1)]).toEqual(['', 'c']);
  });

  it('by the master spares the queues with later records', async () => {
    await node.send('c', { topic, queueId: 1 });

    node.store.forgetTopic(topic, 2 * RECORD);
    await node.finish(node.store.syncQueues());

    expect([node.letters(topic, 0), node.letters(topic, 1)]).toEqual(['', 'c']);
    expect(node.files.list(`${parent}/${topic}`)).toEqual(['1']);
  });
});

it('applies a deletion that a replica learns of before the records of the topic', async () => {
  const master = await ObservedStore.with('ab');
  const slave = await ObservedStore.with('', REPLICA);

  slave.store.forgetTopic('T', 2 * RECORD);
  slave.copy(master);
  await slave.confirm();

  expect(slave.letters()).toBe('');
});

it('dispatches a record once, and tells the other listeners, if one of them throws', async () => {
  const node = await ObservedStore.with('');
  const onArrival = jest.fn();
  node.store.onArrival(() => {
    throw new Error('a faulty listener');
  });
  const unsubscribe = node.store.onArrival(onArrival);

  await node.send('a');
  unsubscribe();
  await node.send('b');

  expect(onArrival).toHaveBeenCalledTimes(1);
  expect(node.letters()).toBe('ab');
});

it('frees the buffer of an idle queue, and then stops visiting it', async () => {
  const node = await ObservedStore.with('a');
  const releaseIfIdle = jest.spyOn(ConsumeQueue.prototype, 'releaseIfIdle');

  await node.pass(3 * PERIOD_MS);

  expect(releaseIfIdle.mock.contexts.map((queue) => queue.holdsMemory)).toEqual([false, false]);
});

it('continues a snapshot of the LMQ index until it is complete', async () => {
  const node = await ObservedStore.with('');
  const snapshotSome = jest.spyOn(LmqIndex.prototype, 'snapshotSome').mockReturnValueOnce(true);

  await node.pass(PERIOD_MS);

  expect(snapshotSome).toHaveBeenCalledTimes(2);
});

it('removes the files of a deleted topic that the previous process has left', async () => {
  const node = await ObservedStore.with('');
  node.kill();
  node.files.makeDirs(`${ROOT}/trash/topic/0`);

  await node.open();
  await node.pass();

  expect(node.files.list(`${ROOT}/trash`)).toEqual([]);
});

it('syncs the reset of a recreated queue even if its only unit is truncated', async () => {
  const master = await ObservedStore.with('a');
  master.store.deleteTopic('T');
  await master.send('b');
  const slave = await ObservedStore.with('', REPLICA);
  slave.copy(master);
  await slave.confirm(RECORD);
  await slave.finish(slave.store.syncQueues());

  await slave.confirm();
  await slave.finish(slave.store.log.truncate(RECORD));
  slave.losePower();

  expect(slave.exists(queueFile(0))).toBe(false);
});
