import { silentLog } from '@batonmq/host';
import { javaHash } from '@batonmq/message';
import { MemoryDisk } from '@batonmq/simulator';
import * as fc from 'fast-check';
import { partOfSlot, wholeSlot, withRange, type TimerProgress } from '../timer-progress';
import { NODE_BYTES } from './timer-node';
import { TimerStore, type TimedRecord } from './timer-store';

const START = 1_700_000_000_000;
const SHAPE = { precisionMs: 1000, slots: 300, windowSlots: 200 };
const FILE_BYTES = NODE_BYTES * 8 + 16 + 20;

const record = (i: number, slot = (i * 7) % 5, remove = false): TimedRecord => ({
  phy: 1000 + i * 200,
  size: 170,
  storeTimestamp: START,
  dueMs: START + 1000 * slot,
  topic: `T${i % 3}`,
  remove,
});

function open(disk = new MemoryDisk()): TimerStore {
  const options = { storePathRootDir: '/s', shape: SHAPE, mappedFileSizeTimerLog: FILE_BYTES };
  return new TimerStore({ files: disk.boot(), log: silentLog }, options);
}

async function filled(disk: MemoryDisk, count: number): Promise<TimerStore> {
  const timers = open(disk);
  for (let i = 0; i < count; i++) timers.link(record(i), undefined);
  await timers.sync(0);
  return timers;
}

const listsOf = (timers: TimerStore): number[][] =>
  timers.wheel.slots.map((slot) => {
    const list: number[] = [];
    for (const reader = timers.readSlot(slot); !reader.read(({ phy }) => list.unshift(phy), 3););
    return list;
  });

it('creates no files before the first message', async () => {
  const disk = new MemoryDisk();
  await filled(disk, 0);
  expect(disk.boot().stat('/s/timerlog')).toBeUndefined();
});

it('lists each slot in log order, across timer log files', async () => {
  const records = Array.from({ length: 30 }, (_, i) => record(i));
  const expected = [0, 1, 2, 3, 4].map((slot) =>
    records.filter(({ dueMs }) => dueMs === START + 1000 * slot).map(({ phy }) => phy),
  );
  expect(listsOf(await filled(new MemoryDisk(), 30))).toEqual(expected);
});

it.each([0, 7, 8, 9, 16])('returns to the snapshot that it had after %i messages', async (count) => {
  const disk = new MemoryDisk();
  const timers = await filled(disk, count);
  const snapshot = timers.snapshot();
  const lists = listsOf(timers);
  for (let i = count; i < 30; i++) timers.link(record(i), undefined);
  await timers.sync(0);
  const again = open(disk);
  again.restore(snapshot);
  expect(listsOf(again)).toEqual(lists);
  again.link(record(40), undefined);
  expect(listsOf(again).flat()).toHaveLength(count + 1);
});

it('notices every flipped bit that would change a delivery', async () => {
  // Not the write time and the padding, of which only the sum or nothing is used.
  const bytes = Array.from({ length: 44 }, (_, byte) => byte).filter((byte) => byte < 16 || byte >= 20);
  for (const byte of bytes) {
    const disk = new MemoryDisk();
    const timers = await filled(disk, 8);
    const file = disk.boot().open(`/s/timerlog/${'0'.repeat(20)}`, 'write');
    const one = Buffer.alloc(1);
    file.readSync(one, 0, 1, 5 * NODE_BYTES + byte);
    file.writeSync(Buffer.of((one[0] as number) ^ 2), 0, 1, 5 * NODE_BYTES + byte);
    const again = open(disk);
    again.restore(timers.snapshot());
    expect(() => listsOf(again)).toThrow(/does not have the list/);
  }
});

it('counts pending messages per topic and deletes the files of expired ones', async () => {
  const disk = new MemoryDisk();
  const timers = await filled(disk, 30);
  expect(timers.counts.get(`#${javaHash('T1')}`)).toBe(10);
  await timers.sync(Infinity);
  expect(disk.boot().stat(`/s/timerlog/${'0'.repeat(20)}`)).toBeDefined();
  timers.dropDone([wholeSlot(START + 4000, Infinity)]);
  await timers.sync(Infinity);
  timers.subtractDropped();
  expect(timers.counts.size).toBe(0);
  await timers.sync(Infinity);
  expect(disk.boot().stat(`/s/timerlog/${'0'.repeat(20)}`)).toBeUndefined();
});

it('has the same pending messages whether it followed the log, was restored, or was rebuilt from the last progress', async () => {
  const event = fc.record({
    kind: fc.constantFrom('message', 'marker', 'part', 'whole'),
    slot: fc.nat(4),
    lag: fc.nat(3),
  });
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 40 }), (events) => {
      const disk = new MemoryDisk();
      const followed = open(disk);
      const records: TimedRecord[] = [];
      let progress: TimerProgress = [];
      for (const { kind, slot, lag } of events) {
        if (kind === 'message' || kind === 'marker') {
          records.push(record(records.length, slot, kind === 'marker'));
          followed.link(records.at(-1) as TimedRecord, progress);
          continue;
        }
        const previous = progress;
        const rangeOf = kind === 'part' ? partOfSlot : wholeSlot;
        progress = withRange(progress, rangeOf(START + 1000 * slot, record(records.length - lag).phy));
        followed.dropDone(progress, previous);
      }
      followed.log.write();
      const digest = followed.digest(progress);
      const snapshot = followed.snapshot();
      const restored = open(disk);
      const rebuilt = open();
      restored.restore(snapshot);
      for (const one of records) rebuilt.link(one, progress);
      expect([restored.digest(progress), rebuilt.digest(progress)]).toEqual([digest, digest]);
    }),
    { numRuns: 200 },
  );
});

describe('a large slot', () => {
  function large(progress?: TimerProgress) {
    const timers = open();
    for (let i = 0; i < 5000; i++) timers.link(record(i, 1), progress);
    return { timers, reads: jest.spyOn(timers.log, 'node') };
  }

  it('is dropped in steps, which continue after a restart', () => {
    const { timers, reads } = large();
    timers.dropDone([wholeSlot(START + 1000, Infinity)]);
    expect([timers.wheel.slots.length, reads.mock.calls.length]).toEqual([0, 0]);
    for (const total of [2000, 4000, 5000]) {
      timers.subtractDropped();
      expect(reads.mock.calls.length).toBe(total);
      timers.restore(timers.snapshot());
    }
    expect([timers.hasDropped, timers.counts.size]).toEqual([false, 0]);
  });

  it.each([10, 4990])('is not read in full for the digest after %i deliveries', (count) => {
    const progress = [partOfSlot(START + 1000, record(count).phy)];
    const { timers, reads } = large();
    expect(timers.digest(progress)).toBe(large(progress).timers.digest(progress));
    expect(reads.mock.calls.length).toBe(2000);
  });
});
