import { silentLog } from '@batonmq/host';
import type { TimerProgress } from './timer-checkpoint';
import { TimerStore, type TimedRecord } from './timer-store';
import { MemoryDisk } from '@batonmq/simulator';

const START = 1_700_000_000_000;
const SHAPE = { precisionMs: 1000, slots: 300, windowSlots: 200 };
const FILE_BYTES = 52 * 8 + 16 + 20;

const random = (seed: number): (() => number) => {
  let state = seed >>> 0;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
};

/** Message `i` of the timer topic, from which the timer files are derived. */
function record(i: number): TimedRecord {
  const storeTimestamp = START + i * 100;
  const dueMs = storeTimestamp - (storeTimestamp % 1000) + 1000 * (2 + ((i * 7) % 40));
  return { phy: 1000 + i * 200, size: 170, storeTimestamp, dueMs, topic: `T${i % 3}`, remove: false };
}

function open(disk: MemoryDisk): { timer: TimerStore; progress: TimerProgress | undefined } {
  const host = { files: disk.boot(), log: silentLog, clock: { wallMs: () => START, monotonicMs: () => 0 } };
  const timer = new TimerStore(host, { storePathRootDir: '/s', shape: SHAPE, mappedFileSizeTimerLog: FILE_BYTES });
  return { timer, progress: timer.load() };
}

function slotsOf(timer: TimerStore, fromMs: number): Map<number, number[]> {
  const slots = new Map<number, number[]>();
  for (let slotMs = fromMs; slotMs < START + 80_000; slotMs += 1000) {
    const reader = timer.readSlot(slotMs);
    if (reader === undefined) continue;
    while (!reader.read(3));
    expect(reader.broken).toBe(false);
    slots.set(
      slotMs,
      reader.entries().map((entry) => entry.phy),
    );
  }
  return slots;
}

function expected(count: number, fromMs: number): Map<number, number[]> {
  const slots = new Map<number, number[]>();
  for (let i = 0; i < count; i++) {
    const { phy, dueMs } = record(i);
    if (dueMs >= fromMs) slots.set(dueMs, [...(slots.get(dueMs) ?? []), phy]);
  }
  return new Map([...slots].sort(([a], [b]) => a - b));
}

const sorted = (slots: Map<number, number[]>): Map<number, number[]> =>
  new Map([...slots].map(([slotMs, phys]) => [slotMs, [...phys].sort((a, b) => a - b)]));

/** Links the records missing from the files, as a slave or restarted master does. */
function linkUpTo(timer: TimerStore, progress: TimerProgress | undefined, count: number): void {
  for (let i = progress?.position ?? 0; i < count; i++) {
    if (record(i).dueMs >= (progress?.readTimeMs ?? 0)) timer.link(record(i));
  }
}

async function filled(disk: MemoryDisk, count: number): Promise<TimerStore> {
  const { timer } = open(disk);
  disk.boot().makeDirs('/s/config');
  linkUpTo(timer, undefined, count);
  await timer.save({ readTimeMs: START, position: count, handled: count, logEnd: 50_000 }, 1);
  return timer;
}

describe('TimerStore', () => {
  it('creates no files before the first message', () => {
    const disk = new MemoryDisk();
    expect(open(disk).progress).toBeUndefined();
    expect(disk.paths()).toEqual([]);
  });

  it('returns each slot in link order, across timer log files', async () => {
    const disk = new MemoryDisk();
    const timer = await filled(disk, 100);
    expect(slotsOf(timer, START)).toEqual(expected(100, START));
    timer.close();
    const again = open(disk);
    expect(again.progress).toMatchObject({ readTimeMs: START, position: 100, handled: 100, logEnd: 50_000 });
    expect(slotsOf(again.timer, START)).toEqual(expected(100, START));
    expect(disk.paths().filter((path) => path.includes('timerlog')).length).toBeGreaterThan(10);
  });

  it.each([
    ['timerwheel', ['/s/timerwheel'], 100],
    ['timerlog', ['/s/timerlog'], 0],
    ['both', ['/s/timerlog', '/s/timerwheel'], 0],
    ['a file in the middle of timerlog', [`/s/timerlog/${String(FILE_BYTES * 3).padStart(20, '0')}`], 0],
  ])('rebuilds after losing %s', async (_what, gone, position) => {
    const disk = new MemoryDisk();
    (await filled(disk, 100)).close();
    for (const path of gone) {
      disk.boot().removeTree(path);
      disk.boot().remove(path);
    }
    const { timer, progress } = open(disk);
    expect(progress?.position).toBe(position);
    linkUpTo(timer, progress, 100);
    expect(sorted(slotsOf(timer, START))).toEqual(expected(100, START));
  });

  it('starts from scratch if timercheck is missing', async () => {
    const disk = new MemoryDisk();
    (await filled(disk, 100)).close();
    disk.boot().remove('/s/config/timercheck');
    const { timer, progress } = open(disk);
    expect(progress).toBeUndefined();
    expect(timer.wheel.liveCount).toBe(0);
    linkUpTo(timer, progress, 100);
    expect(slotsOf(timer, START)).toEqual(expected(100, START));
  });

  it('rejects a wheel file of the wrong size', async () => {
    const disk = new MemoryDisk();
    (await filled(disk, 10)).close();
    disk.set('/s/timerwheel', Buffer.alloc(64));
    expect(() => open(disk)).toThrow(/timerwheel has 64 bytes/);
  });

  it('reports an incomplete slot list', async () => {
    const disk = new MemoryDisk();
    const timer = await filled(disk, 100);
    const slotMs = [...expected(100, START)].find(([, phys]) => phys.length > 1)?.[0] as number;
    const first = timer.wheel.slot(slotMs)?.first as number;
    const file = first - (first % FILE_BYTES);
    const path = `/s/timerlog/${String(file).padStart(20, '0')}`;
    disk.content(path)?.fill(0, first - file, first - file + 52);
    const reader = timer.readSlot(slotMs);
    expect(reader?.read(1000)).toBe(true);
    expect(reader?.broken).toBe(true);
  });

  it('reports a slot whose rebuilding was interrupted', async () => {
    const disk = new MemoryDisk();
    const timer = await filled(disk, 100);
    const slotMs = record(1).dueMs;
    expect(expected(100, START).get(slotMs)?.length).toBeGreaterThan(1);
    timer.wheel.drop(slotMs);
    timer.link(record(1));
    timer.log.write();
    disk.kill();
    const reader = open(disk).timer.readSlot(slotMs);
    expect(reader?.read(1000)).toBe(true);
    expect(reader?.broken).toBe(true);
  });

  it('rebuilds timerwheel again if its first save was interrupted', async () => {
    const disk = new MemoryDisk();
    (await filled(disk, 100)).close();
    disk.boot().remove('/s/timerwheel');
    const { timer, progress } = open(disk);
    disk.failWrites('DISK_FULL', 2);
    await expect(timer.save(progress as TimerProgress, 1)).rejects.toThrow('injected');
    disk.heal();
    disk.kill();
    expect(slotsOf(open(disk).timer, START)).toEqual(expected(100, START));
  });

  it('reloads slots when rewound', async () => {
    const timer = await filled(new MemoryDisk(), 100);
    timer.dropBelow(START + 20_000);
    expect(sorted(slotsOf(timer, START))).toEqual(expected(100, START + 20_000));
    linkUpTo(timer, { readTimeMs: START + 20_000, position: 100, handled: 100, logEnd: 0 }, 120);
    timer.rewindTo(START + 10_000);
    const lateOnes = [...expected(120, START + 20_000)];
    const all = new Map([...expected(100, START + 10_000)].filter(([at]) => at < START + 20_000).concat(lateOnes));
    expect(slotsOf(timer, START)).toEqual(all);
  });

  it('counts pending messages per topic and deletes unreferenced files', async () => {
    const timer = await filled(new MemoryDisk(), 100);
    const from = START + 46_000;
    const counts = [...timer.countByTopic(from).values()].reduce((sum, count) => sum + count, 0);
    expect(counts).toBe([...expected(100, from).values()].flat().length);
    expect(timer.removeExpired(record(60).phy)).toBe(0);
    timer.dropBelow(from);
    const kept = expected(100, from);
    expect(timer.removeExpired(record(60).phy)).toBeGreaterThan(0);
    expect(slotsOf(timer, from)).toEqual(kept);
  });

  /** Links, saves and simulates a power loss. The wheel must then contain everything the checkpoint covers. */
  async function crashes(seed: number, lyingSyncs: boolean): Promise<boolean> {
    const next = random(seed);
    const disk = new MemoryDisk();
    disk.boot().makeDirs('/s/config');
    disk.lyingSyncs = lyingSyncs;
    let linked = 0;
    for (let life = 0; life < 5; life++) {
      const { timer, progress } = open(disk);
      linked = Math.max(linked, progress?.handled ?? 0);
      let readTimeMs = Math.max(START, progress?.readTimeMs ?? 0);
      linkUpTo(timer, progress, linked);
      if (progress !== undefined) {
        const wheel = sorted(slotsOf(timer, readTimeMs));
        if (JSON.stringify([...wheel]) !== JSON.stringify([...expected(linked, readTimeMs)])) return false;
      }
      const steps = Math.floor(next() * 12);
      let saving: Promise<void> = Promise.resolve();
      for (let step = 0; step < steps; step++) {
        const more = linked + Math.floor(next() * 12);
        linkUpTo(timer, { readTimeMs, position: linked, handled: linked, logEnd: 0 }, more);
        linked = more;
        if (next() < 0.3) readTimeMs += 1000;
        if (next() < 0.5) {
          saving = timer.save({ readTimeMs, position: linked, handled: linked, logEnd: 0 }, 1).catch(() => undefined);
          if (next() < 0.6) await saving;
          else if (next() < 0.5) await new Promise((resolve) => setImmediate(resolve));
        }
        timer.log.write();
      }
      if (next() < 0.7) disk.powerLoss(next);
      else disk.kill();
      await saving;
    }
    return true;
  }

  it('is consistent with its checkpoint after a crash at any point', async () => {
    for (let seed = 1; seed <= 100; seed++) expect([seed, await crashes(seed, false)]).toEqual([seed, true]);
  });

  it('(mutant) is inconsistent if syncs do nothing', async () => {
    let failed = 0;
    for (let seed = 1; seed <= 20; seed++) if (!(await crashes(seed, true).catch(() => false))) failed++;
    expect(failed).toBeGreaterThan(0);
  });
});

describe('a rewind restores pending and delivered slots', () => {
  const PROGRESS = { readTimeMs: START, position: 100, handled: 100, logEnd: 50_000 };
  async function withUnsavedSlots(disk: MemoryDisk): Promise<TimerStore> {
    const timer = await filled(disk, 20);
    linkUpTo(timer, { ...PROGRESS, position: 20 }, 100);
    timer.dropBelow(START + 20_000);
    return timer;
  }
  function expectAllSlots(timer: TimerStore): void {
    timer.rewindTo(START);
    expect(slotsOf(timer, START)).toEqual(expected(100, START));
  }

  it('while they are being saved', async () => {
    const timer = await withUnsavedSlots(new MemoryDisk());
    const { promise: started, resolve: start } = deferred();
    const { promise: synced, resolve: finish } = deferred();
    jest.spyOn(timer.log, 'sync').mockImplementation(() => (start(), synced));
    const saving = timer.save(PROGRESS, 1);
    await started;
    expectAllSlots(timer);
    finish();
    await saving;
  });

  it.each([false, true])('after a failed save; saved again: %s', async (isSavedAgain) => {
    const timer = await withUnsavedSlots(new MemoryDisk());
    jest.spyOn(timer.log, 'sync').mockRejectedValueOnce(new Error('i/o error'));
    await expect(timer.save(PROGRESS, 1)).rejects.toThrow('i/o error');
    if (isSavedAgain) await timer.save(PROGRESS, 1);
    expectAllSlots(timer);
  });
});

function deferred(): { promise: Promise<void>; resolve: () => void } {
  let resolve = (): void => {};
  return { promise: new Promise<void>((done) => (resolve = done)), resolve };
}
