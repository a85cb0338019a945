import { silentLog } from '@batonmq/host';
import { ObservedMachine } from '../../test/observed-machine';
import { UNIT_BYTES, isBlankUnit, unitPhy } from '../format/queue-unit';
import { OpenFiles } from '../open-files';
import { ConsumeQueue, MAX_GAP_UNITS } from './consume-queue';
import { syncQueueFiles } from './sync-queues';
import { UnitView } from './unit-view';

const FILE_UNITS = 4;
/** Record number n is at the log offset `n * SIZE`. */
const SIZE = 100;
const view = new UnitView();
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
let node: ObservedMachine;
let queue: ConsumeQueue;

function open({ clean = true, fileUnits = FILE_UNITS } = {}): void {
  queue = new ConsumeQueue(node.files, new OpenFiles(node.files, 4), 'T', 0, '/s/queues/T/0', fileUnits * UNIT_BYTES);
  queue.series.load(clean, silentLog, true);
  queue.recover(clean, view);
}

function append(numbers: number[]): void {
  for (const number of numbers) queue.append(queue.maxOffset, number * SIZE, SIZE, 0);
}

/** The numbers of the records that the units point to. */
function records(): (number | string)[] {
  return range(queue.minOffset, queue.maxOffset).map((offset) => {
    if (queue.view(offset, 1, view) !== 1) return 'missing';
    return isBlankUnit(view.units, view.at) ? 'blank' : unitPhy(view.units, view.at) / SIZE;
  });
}

async function syncAndReboot(): Promise<void> {
  queue.flush();
  await node.finish(syncQueueFiles([queue]).then((directories) => node.files.syncDirs(directories)));
  node.losePower();
  open();
}

function zeroUnit(offset: number): void {
  queue.series.write(Buffer.alloc(UNIT_BYTES), 0, UNIT_BYTES, offset * UNIT_BYTES);
}

beforeEach(() => {
  node = new ObservedMachine();
  open();
});

it.each([
  { offset: 0, record: 0, result: 'present', after: [0, 1] },
  { offset: 1, record: 1, result: 'present', after: [0, 1] },
  { offset: 1, record: 2, result: 'replaced', after: [0, 2] },
  { offset: 2, record: 1, result: 'present', after: [0, 1] },
  { offset: 2, record: 2, result: 'appended', after: [0, 1, 2] },
  { offset: 0, record: 2, result: 'appended', after: [2] },
  { offset: 4, record: 2, result: 'gap', after: [0, 1, 'blank', 'blank', 2] },
  { offset: 3 + MAX_GAP_UNITS, record: 2, result: 'rejected', after: [0, 1] },
])('after two units, record $record at offset $offset is: $result', ({ offset, record, result, after }) => {
  append([0, 1]);

  expect(queue.append(offset, record * SIZE, SIZE, 0)).toBe(result);
  expect(records()).toEqual(after);
});

it.each([
  { minOffset: 0, offset: 2, after: [0, 1, 20, 21] },
  { minOffset: 0, offset: FILE_UNITS, after: [0, 1, 2, 3, 20, 21] },
  { minOffset: 9, offset: 2, after: [20, 21] },
])(
  'durably continues from a newer record at offset $offset, from $minOffset on',
  async ({ minOffset, offset, after }) => {
    append(range(0, 10));
    await syncAndReboot();
    queue.correctMin(minOffset * SIZE, view);

    queue.append(offset, 20 * SIZE, SIZE, 0);
    append([21]);
    await syncAndReboot();

    expect(records().filter((one) => one !== 'blank')).toEqual(after);
    expect(queue.maxOffset).toBe(offset + 2);
  },
);

describe('after an offset that is too far ahead to fill the gap', () => {
  const FAR = 10 + MAX_GAP_UNITS;

  beforeEach(async () => {
    append([0, 1]);
    await syncAndReboot();
    queue.append(FAR, 2 * SIZE, SIZE, 0);
  });

  it('durably begins again if the next record continues it', async () => {
    expect(queue.append(FAR + 1, 3 * SIZE, SIZE, 0)).toBe('restarted');
    await syncAndReboot();

    expect(records().filter((one) => one !== 'blank')).toEqual([2, 3]);
    expect(queue.maxOffset).toBe(FAR + 2);
  });

  it('keeps its messages if the next records do not', () => {
    expect(queue.append(2 * FAR, 3 * SIZE, SIZE, 0)).toBe('rejected');
    queue.append(4, 4 * SIZE, SIZE, 0);

    expect(records()).toEqual([0, 1, 'blank', 'blank', 4]);
  });
});

it('continues at any later offset once all its messages have expired', () => {
  append([0, 1]);
  queue.correctMin(2 * SIZE, view);

  expect(queue.append(3 + MAX_GAP_UNITS, 2 * SIZE, SIZE, 0)).toBe('appended');
  expect(records()).toEqual([2]);
});

it('writes its units instead of buffering more than 2,048, and loses none', () => {
  const numbers = range(0, 2050);
  open({ fileUnits: numbers.length });

  append(numbers);

  expect(queue.series.starts).toEqual([0]);
  expect(records().join()).toBe(numbers.join());
});

it('frees its buffer only when it is idle and written', () => {
  append([0]);
  queue.releaseIfIdle();
  queue.releaseIfIdle();
  expect(records()).toEqual([0]);

  queue.flush();
  queue.releaseIfIdle();
  expect(queue.holdsMemory).toBe(false);

  append([1]);
  expect(records()).toEqual([0, 1]);
});

it('syncs every file that was written since its last sync, and leaves later writes to the next', async () => {
  append([0]);
  queue.flush();
  const synced = queue.sync();

  append(range(1, 10));
  queue.flush();
  await node.finish(synced);
  await syncAndReboot();

  expect(records()).toEqual(range(0, 10));
  expect(queue).toMatchObject({ nextOffset: 10, maxPhysic: 10 * SIZE });
});

it.each([0, 3, 4, 9])('syncs what a killed process wrote after %i synced units', async (synced) => {
  append(range(0, synced));
  await syncAndReboot();
  append(range(synced, 10));
  queue.flush();
  node.kill();
  open({ clean: false });

  queue.markUnsynced(synced * SIZE, view);
  await syncAndReboot();

  expect(records()).toEqual(range(0, 10));
});

describe('with six units on disk and three in memory', () => {
  beforeEach(async () => {
    append(range(0, 6));
    await syncAndReboot();
    append(range(6, 9));
  });

  it.each([0, 3, 4, 5, 6, 8, 9])('is truncated durably at record %i', async (kept) => {
    queue.nextOffset = 20;

    expect(queue.truncateAbove(kept * SIZE, view)).toBe(kept < 9);
    expect(queue).toMatchObject({ maxOffset: kept, nextOffset: kept, maxPhysic: kept * SIZE || -1 });
    await syncAndReboot();

    expect(records()).toEqual(range(0, kept));
  });

  it.each([3, 6, 7])('continues after a truncation at record %i', async (kept) => {
    queue.truncateAbove(kept * SIZE, view);

    append([20]);
    await syncAndReboot();

    expect(records()).toEqual([...range(0, kept), 20]);
  });

  it.each([0, 5, 6, 8])('replaces the damaged unit %i durably', async (offset) => {
    const { removals } = queue.series;
    const expected = range(0, 9).map((number) => (number === offset ? number + 0.5 : number));

    queue.rewrite(offset, (offset + 0.5) * SIZE, SIZE, 0);
    expect(queue.series.removals).toBeGreaterThan(removals);
    expect(queue.knownPhyAt(offset)).toBeUndefined();
    expect(queue.maxPhysic).toBe((Math.max(...expected) + 1) * SIZE);
    await syncAndReboot();

    expect(records()).toEqual(expected);
  });

  it('begins at the first record in the log, whatever was asked before', () => {
    const logStarts = [0, 0.5, 1, 1.5, 5, 2, 5, 8, 8.5, 20, 3];

    const minimums = logStarts.map((start) => queue.findMin(start * SIZE, view));

    expect(minimums).toEqual([0, 1, 1, 2, 5, 2, 5, 8, 9, 9, 3]);
  });

  it('does not remember a minimum that later units have overtaken', () => {
    queue.findMin(11 * SIZE, view);

    append([9, 10, 11]);

    expect(queue.findMin(11 * SIZE, view)).toBe(11);
  });

  it('does not remember a minimum that was truncated', () => {
    queue.correctMin(5 * SIZE, view);

    queue.truncateAbove(3 * SIZE, view);
    append([5, 6, 7]);

    expect([queue.minOffset, queue.findMin(5 * SIZE, view)]).toEqual([3, 3]);
  });

  it.each([0, SIZE])('hides no message behind a unit that wrongly points below the log, with size %i', (size) => {
    queue.rewrite(4, 0, size, 0);

    expect(queue.findMin(2 * SIZE, view)).toBe(2);
  });

  it('moves its minimum past a unit that wrongly points far ahead', () => {
    queue.rewrite(1, 99 * SIZE, SIZE, 0);
    queue.findMin(SIZE, view);

    expect(queue.findMin(6 * SIZE, view)).toBe(6);
  });

  it.each([
    { logStart: 3, removed: 0 },
    { logStart: 4, removed: 1 },
    { logStart: 20, removed: 2 },
  ])('removes only files without a record in the log, and never the newest: %j', async ({ logStart, removed }) => {
    queue.flush();

    expect(await node.finish(queue.removeExpired(logStart * SIZE, view))).toBe(removed);
    await syncAndReboot();

    expect(records()).toEqual(range(removed * FILE_UNITS, 9));
  });

  it('finds the next record from a log offset, or else the last', () => {
    const found = [0, 2, 2.5, 20].map((from) => queue.recordNear(from * SIZE, view) / SIZE);

    expect(found).toEqual([0, 2, 3, 8]);
  });

  it.each([1, 20])(
    'drops the units behind a hole from a power loss, when it is truncated at record %i',
    async (end) => {
      zeroUnit(2);
      open({ clean: false });

      queue.truncateAbove(end * SIZE, view);
      await syncAndReboot();

      expect(records()).toEqual(range(0, Math.min(end, 2)));
    },
  );

  it('shows no units beyond its end, or beyond those that a file has', () => {
    expect([1, 5, 7, 9].map((offset) => queue.view(offset, 100, view))).toEqual([3, 1, 2, 0]);
  });

  it('zeroes the removed units if its files are known to be whole', async () => {
    queue.truncateAbove(2 * SIZE, view, true);
    await syncAndReboot();

    expect(records()).toEqual([0, 1]);
  });

  it('keeps its start when all units of its first file are truncated', async () => {
    await node.finish(queue.removeExpired(FILE_UNITS * SIZE, view));

    queue.truncateAbove(FILE_UNITS * SIZE, view);
    await syncAndReboot();

    expect(queue.maxOffset).toBe(FILE_UNITS);
  });

  it.each([8, 9])('keeps the end %i durably when all its units are gone', async (end) => {
    expect(queue.resetToEmpty()).toBe(9);

    queue.restoreStartOffset(end);
    await syncAndReboot();

    expect(queue).toMatchObject({ maxOffset: end, maxPhysic: -1 });
    expect(queue.findMin(0, view)).toBe(end);
  });

  it('does not restore an end over new units', () => {
    queue.resetToEmpty();
    append([20]);

    queue.restoreStartOffset(9);

    expect(records()).toEqual([20]);
  });
});

it('finds its last record before a gap whose successor was truncated', async () => {
  append([0, 1]);
  queue.append(7, 2 * SIZE, SIZE, 0);

  queue.truncateAbove(2 * SIZE, view);
  expect(queue.lastRecordStart(view)).toBe(SIZE);
  await syncAndReboot();

  expect(queue.lastRecordStart(view)).toBe(SIZE);
});

it('keeps a unit for each unreadable record, also after a crash', () => {
  append([0]);

  queue.appendUnknown(1, 4, SIZE);
  append([4]);
  queue.flush();
  open({ clean: false });

  expect(records()).toEqual([0, 1, 1, 1, 4]);
});

it('is truncated before a hole that begins in a file older than those that recovery reads', () => {
  append(range(0, 4 * FILE_UNITS));
  queue.flush();
  for (const offset of range(2, FILE_UNITS + 1)) zeroUnit(offset);
  open({ clean: false });

  queue.truncateAbove(2 * SIZE, view);

  expect(records()).toEqual([0, 1]);
});
