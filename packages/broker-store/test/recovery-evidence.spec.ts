import { SYS_FLAG, pair } from '@batonmq/message';
import {
  ABORT,
  CHECKPOINT,
  FILE,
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
} from './observed-store';

const INDEX = `${ROOT}/index`;
const QUEUE_ID_LAST_BYTE = 15;
const INDEX_HEADER_BYTES = 40;
const NO_KEY = { properties: '' };

describe('a recovery that may be interrupted', () => {
  it('withdraws the written mark if only the units above it show what was confirmed', async () => {
    const node = await ObservedStore.with('a', REPLICA);
    await node.pass(PERIOD_MS);
    await node.send('b');
    await node.finish(node.store.syncQueues());
    node.kill();
    node.files.remove(CHECKPOINT);

    node.holdSyncs(logFile(0));

    expect(await node.settles(node.load())).toBe(false);
    expect(node.writtenMark()).toBe(-1);
  });

  it('lowers the checkpoint below the later files if it begins earlier for the sake of the index', async () => {
    const node = await ObservedStore.with('abc');
    await node.send('d', NO_KEY);
    await node.pass(TRUSTED_AFTER_MS);
    await node.send('e', NO_KEY);
    await node.checkpoint();

    await node.restart('power loss');

    expect(node.savedCheckpoint().queuesTimestamp).toBe(node.store.timeAt('T', 0, 3) - 1);
  });
});

describe('without a checkpoint', () => {
  it('the manifest shows how far a lost queue was confirmed', async () => {
    const node = await ObservedStore.with('a', REPLICA);
    await node.send('b', { topic: 'U' });
    await node.end('stop');
    node.files.remove(CHECKPOINT);
    node.files.removeTree(`${QUEUES}/U`);

    await node.open();

    expect(node.letters('U')).toBe('b');
  });

  it.each([
    { zeroed: RECORD, kept: 3, isTailLost: false },
    { zeroed: 2 * RECORD, kept: 2, isTailLost: true },
  ])('the queues show how far the log reached at a clean stop: %j', async ({ zeroed, kept, isTailLost }) => {
    const node = await ObservedStore.with('abc', REPLICA);
    await node.end('stop');
    node.files.remove(CHECKPOINT);
    node.files.remove(MANIFEST);
    node.overwrite(logFile(0), zeroed, Buffer.alloc(RECORD));

    await node.open();

    expect(node.store.log.unsyncedTailLost()).toBe(isTailLost);
    expect(node.store.log.maxOffset()).toBe(kept * RECORD);
    expect(node.put('x').queueOffset).toBe(kept);
  });
});

it('the confirm offset shows that a damaged last record was no torn write', async () => {
  const node = await ObservedStore.with('ab', { ...REPLICA, ...SYNC_FLUSH });
  node.damage(RECORD);

  await node.restart('kill');

  expect([node.letters(), node.store.log.unsyncedTailLost()]).toEqual(['a', true]);
});

it('a queue keeps its start if its only record is lost and the earlier ones have expired', async () => {
  const node = await ObservedStore.with('abcd', { fileReservedTime: 0 });
  await node.send('uuu', { topic: 'U' });
  node.put('x');
  await node.confirm();
  await node.finish(node.store.deleteExpired());
  node.losePower();
  node.files.remove(MANIFEST);

  await node.open();

  expect(node.put('e').queueOffset).toBe(4);
});

it('a record whose queue id is damaged is not dispatched to another queue', async () => {
  const node = await ObservedStore.with('ab');
  await node.end('stop');
  node.files.replace(ABORT, '');
  node.overwrite(logFile(0), QUEUE_ID_LAST_BYTE, Buffer.from([1]));

  await node.open();
  await node.pass();

  expect([node.store.dispatchedOffset(), node.store.maxOffsetInQueue('T', 1)]).toEqual([0, 0]);
});

it('the files after a hole above the written mark are removed', async () => {
  const node = await ObservedStore.with('a');
  await node.pass(PERIOD_MS);
  await node.send('bcd');
  node.overwrite(logFile(0), RECORD, Buffer.alloc(RECORD));

  await node.restart('kill');

  expect([node.letters(), node.logFiles()]).toEqual(['a', [0]]);
});

it('keys that the index has lost since the last manifest are added again after a kill', async () => {
  const node = await ObservedStore.with('a');
  await node.checkpoint();
  const path = `${INDEX}/${node.files.list(INDEX)[0]}`;
  const earlier = node.files.readAll(path) as Buffer;
  await node.send('bc');
  await node.pass(PERIOD_MS);
  node.overwrite(path, 0, earlier);

  await node.restart('kill');

  expect(Array.from('abc', (key) => node.countByKey(key))).toEqual([1, 1, 1]);
});

it('LMQs are rebuilt from the log if their index is lost', async () => {
  const lmq = '%LMQ%a';
  const node = await ObservedStore.with('', { enableLmq: true, enableMultiDispatch: true });
  await node.send('abcd', { topic: lmq });
  await node.end('stop');
  node.files.removeTree(`${ROOT}/lmqindex`);

  await node.open();

  expect(node.letters(lmq)).toBe('abcd');
});

it('a file that all replicas lack expires despite holds, and its idle queue keeps its end', async () => {
  const node = await ObservedStore.with('abc', { ...REPLICA, deleteWhen: '' });
  await node.send('defg', { topic: 'U' });
  await node.checkpoint();
  node.losePower();
  node.files.remove(logFile(0));
  node.files.remove(MANIFEST);
  await node.open();
  await node.restart('power loss');
  node.store.log.holdForSlaves(() => 0);

  await node.finish(node.store.damage.expireMissing(2 * FILE));
  await node.pass();

  expect([node.letters('U'), node.store.log.isDamaged()]).toEqual(['defg', false]);
  expect(node.put('x').queueOffset).toBe(3);
});

it('a rebuilt queue has the same units as the lost one', async () => {
  const node = await ObservedStore.with('');
  await node.send('a', { properties: pair('TAGS', 'tag') });
  await node.send('x', { sysFlag: SYS_FLAG.transactionPrepared });
  await node.send('b', { topic: 'U' });
  await node.end('stop');
  const units = node.files.readAll(queueFile(0));
  node.files.removeTree(`${QUEUES}/T`);

  await node.open();

  expect(node.files.readAll(queueFile(0))).toEqual(units);
});

it('a last record whose body is damaged keeps its queue offset', async () => {
  const node = await ObservedStore.with('ab');
  await node.pass(PERIOD_MS);
  node.damage(RECORD);

  await node.restart('power loss');

  expect(node.put('c').queueOffset).toBe(2);
});

it('the index entries of replayed records are not trusted after a power loss', async () => {
  const node = await ObservedStore.with('ab');
  await node.checkpoint();
  const path = `${INDEX}/${node.files.list(INDEX)[0]}`;
  node.overwrite(path, INDEX_HEADER_BYTES, Buffer.alloc((node.files.stat(path)?.bytes ?? 0) - INDEX_HEADER_BYTES));
  node.losePower();
  node.files.remove(MANIFEST);

  await node.open();

  expect([node.countByKey('a'), node.countByKey('b')]).toEqual([1, 1]);
});
