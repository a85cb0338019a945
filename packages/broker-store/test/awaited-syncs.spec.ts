import { fileName } from '../src/format/file-name';
import {
  CHECKPOINT,
  FILE,
  LOG,
  MANIFEST,
  ObservedStore,
  PERIOD_MS,
  RECORD,
  REPLICA,
  ROOT,
  logFile,
} from './observed-store';

const BATCH_QUEUE = `${ROOT}/batchconsumequeue/B/0`;
const CHECKSUMS = `${ROOT}/checksums`;
const INDEX = `${ROOT}/index`;
const LMQ_INDEX = `${ROOT}/lmqindex`;
const DAMAGED = `${ROOT}/cut-tail/damaged`;
const firstIn = (directory: string): string => `${directory}/${fileName(0)}`;
let node: ObservedStore;

beforeEach(async () => {
  node = await ObservedStore.with('a', { ...REPLICA, isBatchTopic: (topic) => topic === 'B', maxIndexNum: 3 });
  await node.send('bc', { topic: 'B', lmq: '%LMQ%$B$a' });
});

it.each([firstIn(BATCH_QUEUE), BATCH_QUEUE, firstIn(LMQ_INDEX), LMQ_INDEX, `${LMQ_INDEX}/checkpoint`, ROOT])(
  'a sync of the queues waits for %s',
  async (path) => {
    node.holdSyncs(path);

    expect(await node.settles(node.store.syncQueues())).toBe(false);
  },
);

it.each([
  { file: 'current', more: '' },
  { file: 'just filled', more: 'de' },
])('a sync of the queues waits for the $file index file', async ({ more }) => {
  node.holdSyncs(`${INDEX}/${node.files.list(INDEX).at(-1)}`);
  await node.send(more);

  expect(await node.settles(node.store.syncQueues())).toBe(false);
});

it.each([logFile(1), firstIn(CHECKSUMS), CHECKSUMS, BATCH_QUEUE, firstIn(LMQ_INDEX)])(
  'a truncation removes no record before %s is synced',
  async (path) => {
    const { endOffset } = node.put('d');
    node.holdSyncs(path);

    expect(await node.settles(node.store.log.truncate(RECORD))).toBe(false);
    expect(node.store.log.maxOffset()).toBe(endOffset);
  },
);

describe('a start that finds a shorter log after a clean stop', () => {
  beforeEach(async () => {
    await node.send('de');
    await node.end('stop');
    node.files.remove(CHECKPOINT);
    node.damage(FILE + RECORD);
  });

  it.each([CHECKSUMS, CHECKPOINT, ROOT])('waits for %s', async (path) => {
    node.holdSyncs(path);

    expect(await node.settles(node.load())).toBe(false);
  });

  it('counts the rest as synced, and keeps nothing that describes the lost record', async () => {
    await node.open();
    expect(node.exists(MANIFEST)).toBe(false);
    expect(node.store.status().flushedOffset).toBe(FILE + RECORD);

    await node.send('x');
    expect(node.countByKey('x')).toBe(1);

    await node.restart('stop');
    expect(node.letters()).toBe('adx');
  });
});

describe('a damaged record', () => {
  const range = { from: 0, to: RECORD };
  let intact: Buffer | undefined;

  beforeEach(async () => {
    intact = node.store.log.read(0, RECORD);
    node.damage(0);
    await node.restart('stop');
  });

  it('counts as repaired only when its replacement is synced', async () => {
    const release = node.holdSyncs(logFile(0));

    const repaired = node.store.damage.repair(range, async () => intact);
    expect(await node.settles(repaired)).toBe(false);
    expect(node.store.log.isDamaged()).toBe(true);

    release();
    expect(await node.finish(repaired)).toBe(RECORD);
  });

  it.each([firstIn(DAMAGED), DAMAGED])('is not given up before its backup %s is synced', async (path) => {
    node.holdSyncs(path);

    expect(await node.settles(node.store.damage.giveUp(range))).toBe(false);
    expect(node.events).not.toContain(`write ${logFile(0)}`);
  });
});

describe('while a cleaning pass waits for the disk', () => {
  beforeEach(async () => {
    await node.send('defg');
    await node.finish(node.store.syncQueues());
    node.store.reconfigure({ fileReservedTime: 0 });
  });

  it('a second pass waits too, and a periodic one still notices a full disk', async () => {
    const firstPeriodicPassMs = 60_000;
    node.holdSyncs(LOG);
    void node.store.deleteExpired();
    expect(await node.settles(node.store.deleteExpired())).toBe(false);

    node.useDisk(() => 100);
    node.machine.freeze(firstPeriodicPassMs);
    await node.pass(firstPeriodicPassMs + PERIOD_MS);

    expect(node.store.writable).toBe(false);
  });

  it('its file is kept if unconfirmed records have replaced its content', async () => {
    let isScanning = true;
    const refresh = () => new Promise<boolean>((resolve) => node.host.timers.after(1, () => resolve(isScanning)));
    node.store.retention.hold({ name: 'scan', offset: () => Infinity, refresh });
    const cleaned = node.store.deleteExpired();
    await node.pass(1);

    await node.finish(node.store.log.truncate(RECORD));
    await node.write('xyz');
    isScanning = false;

    expect(await node.finish(cleaned)).toEqual({ deletedFiles: 0, obstacle: 'it came into use meanwhile; try again' });
  });
});
