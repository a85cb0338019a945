import { UNIT_BYTES } from '../src/format/queue-unit';
import { exportLmqs } from '../src/index';
import {
  ENDINGS,
  FILE,
  MANIFEST,
  ObservedStore,
  PERIOD_MS,
  QUEUES,
  RECORD,
  REPLICA,
  ROOT,
  TRUSTED_AFTER_MS,
  logFile,
  queueFile,
} from './observed-store';

const INDEX = `${ROOT}/index`;
const INDEX_ENTRY_BYTES = 20;
/** After the header and 100 slots. Entries are numbered from 1. */
const INDEX_ENTRIES_START = 440;
const PHYSICAL_OFFSET_LAST_BYTE = 35;
const OTHER_TOPIC = { topic: 'U' };

/** Makes a replay begin in the newest log file, which must have room for one more record. */
async function trustOlderFiles(node: ObservedStore): Promise<void> {
  await node.pass(TRUSTED_AFTER_MS);
  await node.send('z', OTHER_TOPIC);
  await node.checkpoint();
}

describe('a zeroed unit', () => {
  it('ends its queue after a power loss, and the units behind it never come back', async () => {
    const node = await ObservedStore.with('a');
    await node.send('uuu', OTHER_TOPIC);
    await trustOlderFiles(node);
    for (const text of 'xxx') node.put(text);
    await node.confirm();
    await node.finish(node.store.syncQueues());
    node.losePower();
    node.overwrite(queueFile(0), UNIT_BYTES, Buffer.alloc(2 * UNIT_BYTES));

    await node.open();
    await node.send('bc');
    await node.send('u', OTHER_TOPIC);
    await node.restart('stop');

    expect(node.put('d').queueOffset).toBe(3);
  });

  it.each(['stop', 'kill'] as const)('is not taken for the end of its queue after a %s', async (ending) => {
    const node = await ObservedStore.with('abcdef');
    await node.send('u', OTHER_TOPIC);
    await trustOlderFiles(node);
    await node.end(ending);
    node.overwrite(queueFile(0), UNIT_BYTES, Buffer.alloc(UNIT_BYTES));
    node.files.remove(MANIFEST);

    await node.open();

    expect(node.put('g').queueOffset).toBe(6);
  });
});

it.each(ENDINGS)('a durable record without a checksum that ends in zeros is not torn after a %s', async (ending) => {
  const zeros = Buffer.alloc(4);
  const node = await ObservedStore.with('ab');
  await node.checkpoint();
  await node.end(ending);
  node.overwrite(logFile(0), RECORD - zeros.length, zeros);
  node.files.removeTree(`${ROOT}/checksums`);

  await node.open();

  expect([node.store.log.isDamaged(), node.letters()]).toEqual([false, 'ab']);
});

it.each([true, false])(
  'a start after a kill waits for a sync of the queues only if they shrink: %s',
  async (shrinks) => {
    const node = await ObservedStore.with('a');
    await node.pass(PERIOD_MS);
    await node.send('b');
    await node.finish(node.store.syncQueues());
    node.kill();
    if (shrinks) node.damage(RECORD);

    node.holdSyncs(queueFile(0));

    expect(await node.settles(node.load())).toBe(!shrinks);
  },
);

it.each([
  { removed: ['%LMQ%a'], letters: '' },
  { removed: ['%LMQ%a', 'T'], letters: 'a' },
])('an LMQ without its files counts as deleted, unless other queues are lost too: %j', async ({ removed, letters }) => {
  const node = await ObservedStore.with('', { enableLmq: true, enableMultiDispatch: true });
  await node.send('a', { topic: '%LMQ%a' });
  await node.send('t');
  await node.send('b', { topic: '%LMQ%b' });
  await node.end('stop');
  await node.finish(exportLmqs(node.host, ROOT));
  for (const topic of removed) node.files.removeTree(`${QUEUES}/${topic}`);

  await node.open();

  expect([node.letters('%LMQ%a'), node.letters('%LMQ%b')]).toEqual([letters, 'b']);
});

it.each([
  ['its physical offset', PHYSICAL_OFFSET_LAST_BYTE],
  ['the next record', RECORD + RECORD / 2],
])('dispatch waits at a record with a damaged body if %s is damaged too', async (_what, position) => {
  const node = await ObservedStore.with('abc');
  await node.pass(PERIOD_MS);
  node.damage(0);
  node.overwrite(logFile(0), position, Buffer.from('?'));

  await node.restart('power loss');

  expect([node.store.dispatchedOffset(), node.store.writable]).toEqual([0, false]);
});

it('the key before a lost index entry is kept, although its record is not replayed', async () => {
  const lostEntry = 3;
  const node = await ObservedStore.with('ab');
  await node.send('cdefg', { properties: '' });
  await trustOlderFiles(node);
  node.losePower();
  const path = `${INDEX}/${node.files.list(INDEX)[0]}`;
  node.overwrite(path, INDEX_ENTRIES_START + lostEntry * INDEX_ENTRY_BYTES, Buffer.alloc(INDEX_ENTRY_BYTES));
  node.files.remove(MANIFEST);

  await node.open();

  expect([node.countByKey('a'), node.countByKey('b')]).toEqual([1, 1]);
});

it('the keys before a lost index entry are kept if their records are replayed', async () => {
  const lostEntry = 3;
  const node = await ObservedStore.with('abc');
  await node.checkpoint();
  node.losePower();
  const path = `${INDEX}/${node.files.list(INDEX)[0]}`;
  node.overwrite(path, INDEX_ENTRIES_START + lostEntry * INDEX_ENTRY_BYTES, Buffer.alloc(INDEX_ENTRY_BYTES));
  node.files.remove(MANIFEST);

  await node.open();

  expect([...'abc'].map((key) => node.countByKey(key))).toEqual([1, 1, 1]);
});

describe('if the oldest log file is missing after a power loss', () => {
  let node: ObservedStore;
  /** It covers only the two records of queue T. */
  let earlyManifest: Buffer;
  beforeEach(async () => {
    node = await ObservedStore.with('ab', { ...REPLICA, deleteWhen: '', fileReservedTime: 0 });
    await node.checkpoint();
    earlyManifest = node.files.readAll(MANIFEST) as Buffer;
    await node.send('cdefg', OTHER_TOPIC);
    await node.checkpoint();
  });

  function loseFile(index: number): void {
    node.losePower();
    node.files.remove(logFile(index));
  }

  async function openAndExpire(end = FILE): Promise<void> {
    await node.open();
    await node.finish(node.store.damage.expireMissing(end));
    await node.pass();
  }

  it('dispatch skips only the part that the manifest covers', async () => {
    loseFile(0);
    node.files.replace(MANIFEST, earlyManifest);

    await node.open();

    expect(node.store.dispatchedOffset()).toBe(2 * RECORD);
  });

  it('dispatch skips nothing if the manifest describes unsynced records', async () => {
    node.put('x');
    await node.confirm();
    await node.finish(node.store.syncQueues());
    loseFile(0);

    await node.open();

    expect(node.store.dispatchedOffset()).toBe(0);
  });

  it('dispatch waits at the start of the log if the manifest describes only expired records', async () => {
    node.store.log.holdForSlaves(() => FILE);
    await node.finish(node.store.deleteExpired());
    loseFile(1);
    node.files.replace(MANIFEST, earlyManifest);

    await node.open();

    expect(node.store.dispatchedOffset()).toBe(FILE);
  });

  it('a lost queue continues at its end in such a manifest when the file has expired too', async () => {
    node.store.log.holdForSlaves(() => FILE);
    await node.finish(node.store.deleteExpired());
    loseFile(1);
    node.files.replace(MANIFEST, earlyManifest);
    node.files.removeTree(`${QUEUES}/T`);

    await openAndExpire(2 * FILE);

    expect(node.put('x').queueOffset).toBe(2);
  });

  it('the ends in a later manifest hide no records of the remaining files', async () => {
    loseFile(0);
    node.files.removeTree(`${QUEUES}/T`);

    await openAndExpire();

    expect(node.letters('U')).toBe('defg');
    expect(node.put('x').queueOffset).toBe(2);
  });

  it('an idle queue keeps its end although the manifest describes lost records', async () => {
    node.put('x', OTHER_TOPIC);
    await node.confirm();
    await node.finish(node.store.syncQueues());
    loseFile(0);

    await openAndExpire();

    expect(node.put('y').queueOffset).toBe(2);
  });
});
