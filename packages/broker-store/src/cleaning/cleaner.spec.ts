import { sleep } from '@batonmq/host/internals';
import {
  CHECKPOINT,
  FILE,
  LOG,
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
import type { StoreOptions } from '../options';

const HOUR_MS = 3_600_000;
const RESERVED_MS = 72 * HOUR_MS;
const FIRST_PASS_MS = 60_100;
const ALL_FILES = [0, 1, 2, 3];
const EVERY_HOUR = Array.from({ length: 24 }, (_, hour) => hour).join(';');
/** Disk usages in percent, each above one of the three limits. */
const LOW = 80;
const FORCED = 87;
const FULL = 95;
let node: ObservedStore;

async function openWithFourFiles(options: Partial<StoreOptions> = {}): Promise<void> {
  node = await ObservedStore.with('abcdefghij', options);
}

function expire(indexes = node.logFiles()): void {
  for (const index of indexes) node.files.setModified(logFile(index), node.host.clock.wallMs() - RESERVED_MS);
}

const clean = () => node.finish(node.store.deleteExpired());

describe('the deletion of expired files', () => {
  beforeEach(async () => {
    await openWithFourFiles({ ...REPLICA, deleteFileBatchMax: 1 });
    expire();
  });

  it('keeps the newest, and removes what refers to the others', async () => {
    const onExpiry = jest.fn();
    node.store.onExpiry(onExpiry);

    expect(await clean()).toEqual({ deletedFiles: 3 });

    expect(node.letters()).toBe('j');
    expect(onExpiry).toHaveBeenCalledTimes(3);
    expect(node.files.list(`${QUEUES}/T/0`)).toHaveLength(1);
    expect(node.files.list(`${ROOT}/checksums`)).toHaveLength(1);
    expect([...node.openFiles].filter(({ path }) => !node.exists(path))).toEqual([]);
  });

  it('stops at the first unexpired file', async () => {
    node.files.setModified(logFile(1), node.host.clock.wallMs() - RESERVED_MS + PERIOD_MS);

    await clean();

    expect(node.letters()).toBe('defghij');
  });

  it.each([
    { future: [0], left: [3] },
    { future: ALL_FILES, left: ALL_FILES },
  ])('dates a file from the future by the files after it: %j', async ({ future, left }) => {
    for (const index of future) node.files.setModified(logFile(index), node.host.clock.wallMs() + HOUR_MS);

    await clean();

    expect(node.logFiles()).toEqual(left);
  });

  it.each([queueFile(0), CHECKPOINT, LOG])('waits until %s is synced', async (path) => {
    node.holdSyncs(path);

    expect(await node.settles(node.store.deleteExpired())).toBe(false);
    expect(node.logFiles()).toEqual(ALL_FILES);
  });

  it('moves the queues at once, and delays the next deletion and a stop until it is durable', async () => {
    const remove = node.files.remove.bind(node.files);
    jest.spyOn(node.files, 'remove').mockImplementation((path) => {
      if (inLog(path)) node.holdSyncs(LOG);
      remove(path);
    });

    await node.settles(node.store.deleteExpired());

    expect(node.letters()).toBe('defghij');
    expect(node.savedCheckpoint().logStart).toBe(FILE);
    expect(await node.settles(node.store.stop())).toBe(false);
  });

  it('keeps the offsets of an idle queue through a power loss', async () => {
    await node.send('klm', { topic: 'U' });
    expire();

    await clean();
    await node.restart('power loss');

    expect(node.logFiles()).toEqual([4]);
    expect(node.put('x').queueOffset).toBe(10);
  });

  it('keeps files whose units cannot be written', async () => {
    node.disk.failWrites('DISK_FULL', inQueues);

    expect(await clean()).toEqual({
      deletedFiles: 0,
      obstacle: expect.stringContaining('not in synced consume queues'),
    });
  });

  it('keeps files whose units have been replaced since their sync', async () => {
    await node.finish(node.store.syncQueues());
    await node.finish(node.store.log.truncate(FILE));
    await node.send('wxyz');
    expire();
    node.disk.failWrites('DISK_FULL', inQueues);

    await clean();

    expect(node.logFiles()).toEqual([1, 2]);
  });

  it.each([QUEUES, CHECKPOINT])('still frees space if %s cannot be synced', async (failing) => {
    node.disk.failSyncs((path) => path === failing);

    expect(await clean()).toEqual({ deletedFiles: 3 });
  });

  it.each([
    { offset: FILE - 1, deletedFiles: 0 },
    { offset: FILE, deletedFiles: 1 },
  ])('keeps what a slave needs: %j', async ({ offset, deletedFiles }) => {
    node.store.log.holdForSlaves(() => offset);

    expect(await clean()).toEqual({ deletedFiles, obstacle: 'it is still needed for replication' });
  });

  it('respects a hold that begins while it waits for the disk', async () => {
    const release = node.holdSyncs(CHECKPOINT);
    const cleaned = node.store.deleteExpired();
    await node.pass();

    node.store.retention.hold({ name: 'late', offset: () => 0 });
    release();

    expect(await node.finish(cleaned)).toMatchObject({ deletedFiles: 0 });
    expect(node.logFiles()).toEqual(ALL_FILES);
  });

  it.each([RECORD, FILE])('keeps a file that a truncation to %i has made the newest meanwhile', async (offset) => {
    await node.finish(node.store.syncQueues());
    const refresh = jest.fn(async () => false);
    refresh.mockImplementationOnce(() => node.store.log.truncate(offset).then(() => false));
    node.store.retention.hold({ name: 'slow', offset: () => Infinity, refresh });

    await clean();

    expect(node.logFiles()).toEqual([0]);
  });

  it('lets a hold finish its scan first', async () => {
    let scannedTo = 0;
    const refresh = (end: number): boolean => {
      scannedTo += RECORD;
      return scannedTo < end;
    };
    node.store.retention.hold({ name: 'scan', offset: () => scannedTo, refresh });

    expect(await clean()).toEqual({ deletedFiles: 3 });
  });

  it('runs one pass at a time', async () => {
    const results = await node.finish(Promise.all([node.store.deleteExpired(), node.store.deleteExpired()]));

    expect(results).toEqual([{ deletedFiles: 3 }, { deletedFiles: 0 }]);
  });

  it('ends when the store stops', async () => {
    node.store.onExpiry(() => void node.store.stop());

    expect(await clean()).toEqual({ deletedFiles: 1, obstacle: 'the store is not running' });
  });
});

it.each([
  { deleteWhen: EVERY_HOUR, percent: 0, isExpired: true, left: [2, 3] },
  { deleteWhen: '', percent: 0, isExpired: true, left: ALL_FILES },
  { deleteWhen: '', percent: LOW, isExpired: true, left: [2, 3] },
  { deleteWhen: EVERY_HOUR, percent: LOW, isExpired: false, left: ALL_FILES },
  { deleteWhen: '', percent: FORCED, isExpired: false, left: [2, 3] },
])(
  'a periodic pass leaves $left at $percent percent, despite a jump of the clock; expired: $isExpired',
  async ({ deleteWhen, percent, isExpired, left }) => {
    await openWithFourFiles({ deleteWhen, deleteFileBatchMax: 2 });
    node.useDisk(() => percent);
    if (isExpired) expire();
    node.machine.shiftWallClock(2 * RESERVED_MS);

    node.machine.freeze(FIRST_PASS_MS);
    await node.pass(FIRST_PASS_MS + PERIOD_MS);

    expect(node.logFiles()).toEqual(left);
  },
);

describe('forced cleaning', () => {
  beforeEach(() => openWithFourFiles({ deleteFileBatchMax: 2 }));

  it('is announced once before the first unexpired file, and deletes one batch', async () => {
    const announced: number[][] = [];
    node.store.log.beforeForcedDeletion(async () => {
      await sleep(node.host.timers, 10);
      announced.push(node.logFiles());
    });
    node.useDisk(() => FORCED);
    expire([0]);

    await clean();

    expect(announced).toEqual([[1, 2, 3]]);
    expect(node.logFiles()).toEqual([2, 3]);
    expect(node.store.status().unexpiredFilesDeleted).toBe(1);
  });

  it('is called off if the expired files have made enough room', async () => {
    const announce = jest.fn(async () => {});
    node.store.log.beforeForcedDeletion(announce);
    node.useDisk(() => (node.exists(logFile(0)) ? FORCED : LOW));
    expire([0]);

    expect(await clean()).toEqual({ deletedFiles: 1 });
    expect(announce).not.toHaveBeenCalled();
  });

  it('overrides holds only if all of them yield', async () => {
    node.store.log.holdForSlaves(() => 0);
    node.store.retention.hold({ name: 'firm', offset: () => FILE });
    node.useDisk(() => FULL);

    expect(await clean()).toMatchObject({ deletedFiles: 1 });
    expect(node.store.log.heldOffset()).toBe(FILE);
  });

  it('can be disabled, and a full disk then accepts only reserved puts', async () => {
    node.store.reconfigure({ cleanFileForciblyEnable: false });
    node.useDisk(() => FULL);

    expect(await clean()).toEqual({ deletedFiles: 0 });
    expect(node.store.put(letter('x')).status).toBe('SERVICE_NOT_AVAILABLE');
    expect(node.store.putReserved(letter('x')).status).toBe('PUT_OK');
  });
});

it.each([
  { percent: 75, isLowOnSpace: false, isFull: false },
  { percent: 76, isLowOnSpace: true, isFull: false },
  { percent: 90, isLowOnSpace: true, isFull: false },
  { percent: 91, isLowOnSpace: true, isFull: true },
])('reports the state of the disk for elections: %j', async ({ percent, ...condition }) => {
  node = await ObservedStore.with('');
  node.useDisk(() => percent);

  expect(node.store.log.condition()).toMatchObject(condition);
});

it.each([
  { ageHours: 71, fileReservedTime: 1, percent: LOW, isKept: true },
  { ageHours: 72, fileReservedTime: 1, percent: LOW, isKept: false },
  { ageHours: 99, fileReservedTime: 100, percent: LOW, isKept: true },
  { ageHours: 0, fileReservedTime: 1, percent: FORCED, isKept: false },
])(
  'keeps a discarded log for at least three days, unless it costs log files: %j',
  async ({ ageHours, fileReservedTime, percent, isKept }) => {
    await openWithFourFiles({ fileReservedTime });
    const backup = `${LOG}/discarded/${node.host.clock.wallMs() - ageHours * HOUR_MS}`;
    node.files.makeDirs(`${backup}/commitlog`);
    node.useDisk(() => (node.exists(backup) ? percent : LOW));

    expect(await clean()).toEqual({ deletedFiles: 0 });
    expect(node.exists(backup)).toBe(isKept);
  },
);

it('deletes the index files of expired records only', async () => {
  await openWithFourFiles({ maxIndexNum: 3 });
  const before = node.files.list(`${ROOT}/index`);
  expire([0]);

  await clean();

  expect(node.files.list(`${ROOT}/index`)).toEqual(before.slice(1));
  expect(node.countByKey('d')).toBe(1);
});
