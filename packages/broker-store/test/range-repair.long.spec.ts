import { closeSync, openSync, readFileSync, rmSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import type { DamagedRange } from '../src/damage/log-damage';
import type { RecordSource } from '../src/damage/range-repair';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const FILE_BYTES = 16 << 10;
const COUNT = 200;

const OPTIONS = {
  mappedFileSizeCommitLog: FILE_BYTES,
  flushDiskType: 'SYNC_FLUSH',
  scrubInterval: 0,
  scrubBytesPerSecond: 0,
} as const;

interface ScrubberInternals {
  step(bytes: number): Promise<void>;
  readonly rounds: number;
}

/** A store with several log files, and a copy of every record to simulate another replica. */
class Damaged {
  readonly found: DamagedRange[] = [];
  private constructor(
    readonly f: Fixture,
    /** Where each record begins; the last one is the end. */
    readonly places: readonly number[],
    readonly replica: ReadonlyMap<number, Buffer>,
  ) {
    f.store.damage.subscribe((range) => this.found.push(range));
  }

  static async make(): Promise<Damaged> {
    const f = await Fixture.open(tempRoot(), { ...OPTIONS, tailCacheBytes: FILE_BYTES }, nodeHost(silentLog));
    const places: number[] = [];
    for (let i = 0; i < COUNT; i++) {
      const end = await f.put(message('T', 0, `${i}:${'x'.repeat(i)}`));
      places.push(end - (91 + 1 + `${i}:`.length + i));
    }
    places.push(f.store.log.maxOffset());
    const replica = new Map(
      places.slice(0, -1).map((at) => [at, Buffer.from(f.store.recordAtTrustedOffset(at) as Buffer)]),
    );
    return new Damaged(f, places, replica);
  }

  write(offset: number, bytes: Buffer): void {
    const start = offset - (offset % FILE_BYTES);
    const file = openSync(join(this.f.root, 'commitlog', String(start).padStart(20, '0')), 'r+');
    writeSync(file, bytes, 0, bytes.length, offset - start);
    closeSync(file);
  }

  /** Runs a full scrub pass. @returns the corrupt ranges */
  async walk(): Promise<DamagedRange[]> {
    const { scrubber } = this.f.store['services'] as unknown as { scrubber: ScrubberInternals };
    this.found.length = 0;
    for (const before = scrubber.rounds; scrubber.rounds === before;) await scrubber.step(1 << 20);
    return [...this.found];
  }

  readonly source: RecordSource = (offset) => Promise.resolve(this.replica.get(offset));

  place(index: number): number {
    return this.places[index] as number;
  }
}

describe('repair of a damaged range from another replica', () => {
  it.each([
    ['a flipped bit', 90, Buffer.from([0x7e])],
    ['an invalid size', 0, Buffer.from([0x7f, 0xff, 0xff, 0xff])],
    ['a page of zeros', 8, Buffer.alloc(4096)],
    ['a page of noise', 0, Buffer.alloc(4096, 0xa5)],
  ])('%s', async (_name, at, bytes) => {
    const it = await Damaged.make();
    it.write(it.place(20) + at, bytes);
    const ranges = await it.walk();
    expect(ranges).toHaveLength(1);
    const range = ranges[0] as DamagedRange;
    expect(range.from).toBe(it.place(20));
    expect(await it.f.store.damage.repair(range, it.source)).toBe(range.to);
    expect(it.f.store.status()).toMatchObject({ damagedRanges: 0, repairedRanges: 1 });
    expect(await it.walk()).toEqual([]);
    for (const [offset, record] of it.replica) expect(it.f.store.recordAtTrustedOffset(offset)).toEqual(record);
    await it.f.store.stop();
  });

  it('the rest of a file up to its blank', async () => {
    const it = await Damaged.make();
    const last = it.places.findIndex((at) => at >= FILE_BYTES) - 1;
    it.write(it.place(last - 1) + 5, Buffer.from([1]));
    it.write(it.place(last) + 5, Buffer.from([1]));
    const [range] = (await it.walk()) as [DamagedRange];
    expect(range).toEqual({ from: it.place(last - 1), to: FILE_BYTES });
    expect(await it.f.store.damage.repair(range, it.source)).toBe(FILE_BYTES);
    expect(await it.walk()).toEqual([]);
    await it.f.store.stop();
  });

  it.each([
    ['missing', (path: string) => rmSync(path)],
    ['short', (path: string) => truncateSync(path, 1000)],
  ])('a whole file that is %s at a start, its blank included', async (_name, damage) => {
    const { f, replica, places } = await Damaged.make();
    await f.store.stop();
    const path = join(f.root, 'commitlog', String(FILE_BYTES).padStart(20, '0'));
    const bytes = readFileSync(path);
    damage(path);
    const again = await Fixture.open(f.root, { ...OPTIONS, enableControllerMode: true });
    const found: DamagedRange[] = [];
    again.store.damage.subscribe((range) => found.push(range));
    expect(found).toEqual([{ from: FILE_BYTES, to: 2 * FILE_BYTES }]);
    const blank = places.filter((at) => at < 2 * FILE_BYTES).at(-1) as number;
    const end = blank + (replica.get(blank) as Buffer).length;
    const head = Buffer.from(bytes.subarray(end - FILE_BYTES, end - FILE_BYTES + 8));
    const source: RecordSource = (offset) => Promise.resolve(offset === end ? head : replica.get(offset));
    expect(await again.store.damage.repair(found[0] as DamagedRange, source)).toBe(2 * FILE_BYTES);
    expect(readFileSync(path).equals(bytes)).toBe(true);
    expect(again.store.blankAt(end)).toEqual(head);
    await again.store.stop();
  });

  it('startup fails on a missing file if there are no replicas', async () => {
    const { f } = await Damaged.make();
    await f.store.stop();
    rmSync(join(f.root, 'commitlog', String(FILE_BYTES).padStart(20, '0')));
    await expect(Fixture.open(f.root, OPTIONS)).rejects.toMatchObject({ code: 'STORE_CORRUPT' });
  });

  it.each<[string, (it: Damaged, at: number) => Buffer | undefined]>([
    ['nothing', () => undefined],
    ['no bytes', () => Buffer.alloc(0)],
    ['the record of another place', (it) => it.replica.get(it.place(21))],
    ['a damaged record', (it, at) => Buffer.from(it.replica.get(at) as Buffer).fill(0x41, 88, 89)],
    ['less than a record', (it, at) => (it.replica.get(at) as Buffer).subarray(0, 60)],
    ['more than a record', (it, at) => Buffer.concat([it.replica.get(at) as Buffer, Buffer.alloc(1)])],
  ])('writes nothing when the other replica sends %s', async (_name, sent) => {
    const it = await Damaged.make();
    const at = it.place(20);
    it.write(at + 89, Buffer.from([0x7e]));
    const [range] = (await it.walk()) as [DamagedRange];
    const read = (): Buffer => readFileSync(join(it.f.root, 'commitlog', '0'.repeat(20)));
    const before = read();
    expect(await it.f.store.damage.repair(range, () => Promise.resolve(sent(it, at)))).toBe(at);
    expect(read().equals(before)).toBe(true);
    expect(it.f.store.status().damagedRanges).toBe(1);
    expect(await it.walk()).toEqual([range]);
    await it.f.store.stop();
  });

  it('never overwrites a valid record', async () => {
    const it = await Damaged.make();
    const asked: number[] = [];
    const range = { from: it.place(20), to: it.place(22) };
    const end = await it.f.store.damage.repair(range, (offset) => {
      asked.push(offset);
      return Promise.resolve(undefined);
    });
    expect(end).toBe(range.to);
    expect(asked).toEqual([]);
    await it.f.store.stop();
  });

  it('accepts a record that extends past the range, because it matches the checksum', async () => {
    const it = await Damaged.make();
    it.write(it.place(20) + 89, Buffer.from([0x7e]));
    const range = { from: it.place(20), to: it.place(21) - 1 };
    expect(await it.f.store.damage.repair(range, it.source)).toBe(it.place(21));
    await it.f.store.stop();
  });

  it('writes nothing if the store stopped or the log was truncated during the fetch', async () => {
    for (const meanwhile of ['stop', 'cut']) {
      const it = await Damaged.make();
      const at = it.place(20);
      it.write(at + 89, Buffer.from([0x7e]));
      const [range] = (await it.walk()) as [DamagedRange];
      const end = await it.f.store.damage.repair(range, async (offset) => {
        if (meanwhile === 'stop') await it.f.store.stop();
        else await it.f.store.log.truncate(it.place(10));
        return it.source(offset);
      });
      expect(end).toBe(at);
      await it.f.store.stop();
    }
  });
});
