import type { CommitLog } from '../log/commit-log';
import { ReadAhead } from './read-ahead';

const KiB = 1 << 10;
const MiB = 1 << 20;
const FILE_BYTES = 32 * MiB;
const RECORD_BYTES = 1 << 10;

interface Part {
  readonly from: number;
  readonly to: number;
}

/** A log whose background reads complete on demand and add to `inMemory`. */
class FakeLog {
  readonly fileSize = FILE_BYTES;
  readonly ahead = new ReadAhead(this as unknown as CommitLog);
  readonly blocking: Part[] = [];
  background: Part[] = [];
  mostUnderWay = 0;
  isOld = true;
  private inMemory: Part[] = [];
  private waiting: (() => void)[] = [];

  constructor(readonly writtenEnd: number) {}

  hasFile(offset: number): boolean {
    return offset < this.writtenEnd;
  }

  mayBeUncached(): boolean {
    return this.isOld;
  }

  async load(offset: number, bytes: number): Promise<void> {
    const part = { from: offset, to: offset + bytes };
    this.background.push(part);
    await new Promise<void>((resolve) => {
      this.waiting.push(resolve);
      this.mostUnderWay = Math.max(this.mostUnderWay, this.waiting.length);
    });
    this.inMemory.push(part);
  }

  /** Completes all pending background reads. */
  async settle(): Promise<void> {
    for (const done of this.waiting.splice(0)) done();
    for (let i = 0; i < 4; i++) await Promise.resolve();
  }

  /** Blocking reads that had to go to the disk. */
  get misses(): Part[] {
    const merged = [...this.inMemory].sort((a, b) => a.from - b.from);
    return this.blocking.filter(({ from, to }) => {
      let at = from;
      for (const part of merged) if (part.from <= at && part.to > at) at = part.to;
      return at < to;
    });
  }
}

const bytesOf = (parts: readonly Part[]): number => parts.reduce((total, { from, to }) => total + to - from, 0);

class Reader {
  constructor(
    private readonly log: FakeLog,
    private at: number,
  ) {}

  /** Reads the given number of 1 KiB records at once. */
  read(count: number): void {
    const part = { from: this.at, to: this.at + count * RECORD_BYTES };
    this.log.ahead.onRead(part.from, part.to);
    this.log.blocking.push(part);
    this.at = part.to;
  }
}

/** Alternates between the readers, 32 records at a time. */
async function readRoundRobin(log: FakeLog, readers: readonly Reader[], bytes: number): Promise<void> {
  for (let done = 0; done < bytes; done += 32 * RECORD_BYTES) {
    for (const reader of readers) reader.read(32);
    await log.settle();
  }
}

describe('ReadAhead', () => {
  it('prefetches each range once, never across a file boundary', async () => {
    const log = new FakeLog(3 * FILE_BYTES);
    await readRoundRobin(log, [new Reader(log, 0)], 3 * FILE_BYTES);
    expect(bytesOf(log.misses)).toBe(256 * KiB);
    let due = 256 * KiB;
    for (const { from, to } of log.background) {
      expect(from).toBe(due);
      expect(Math.floor(from / FILE_BYTES)).toBe(Math.floor((to - 1) / FILE_BYTES));
      due = to;
    }
    expect(due).toBe(3 * FILE_BYTES);
  });

  it('increases read-ahead during a sequential read, with at most two reads in flight', async () => {
    const log = new FakeLog(4 * FILE_BYTES);
    const reader = new Reader(log, 0);
    const before: number[] = [];
    for (let done = 0; done < 3 * FILE_BYTES; done += 128 * KiB) {
      reader.read(128);
      for (let i = 0; i < 4; i++) await log.settle();
      before.push((log.background.at(-1)?.to ?? 0) - done - 128 * KiB);
    }
    expect(before[1]).toBeLessThanOrEqual(2 * MiB);
    expect(Math.max(...before)).toBeGreaterThan(14 * MiB);
    expect(Math.max(...before)).toBeLessThanOrEqual(16 * MiB);
    expect(log.mostUnderWay).toBe(2);
  });

  it('does not prefetch unwritten data or for random reads', async () => {
    const log = new FakeLog(900 * KiB);
    for (const at of [512, 0, 300, 800]) new Reader(log, at * KiB).read(10);
    expect(log.background).toEqual([]);
    new Reader(log, 0).read(800);
    await log.settle();
    expect(log.background.every(({ to }) => to <= 900 * KiB)).toBe(true);
  });

  it.each([1, 4, 10, 16, 24, 30])('bounds the read-ahead of %d readers at different offsets', async (count) => {
    const each = FILE_BYTES;
    const log = new FakeLog(count * 2 * each);
    const readers = Array.from({ length: count }, (_, i) => new Reader(log, i * 2 * each));
    await readRoundRobin(log, readers, each);
    const ahead = bytesOf(log.background) - count * each;
    expect(ahead).toBeLessThanOrEqual(128 * MiB);
  });

  it('idle streams do not reduce the read-ahead of an active one', async () => {
    const log = new FakeLog(100 * FILE_BYTES);
    for (let i = 0; i < 64; i++) await readRoundRobin(log, [new Reader(log, i * FILE_BYTES)], MiB);
    log.background = [];
    await readRoundRobin(log, [new Reader(log, 70 * FILE_BYTES)], 10 * FILE_BYTES);
    expect(Math.max(...log.background.map(({ from, to }) => to - from))).toBe(2 * MiB);
  });

  it('prefetches once for the readers of several queues at the same position', async () => {
    const log = new FakeLog(FILE_BYTES);
    await readRoundRobin(log, [new Reader(log, 0), new Reader(log, 0), new Reader(log, 0)], FILE_BYTES);
    expect(bytesOf(log.background)).toBe(FILE_BYTES - 256 * KiB);
  });

  it('does not prefetch data that is expected in the page cache, until its reads turn out to be slow', async () => {
    const log = new FakeLog(FILE_BYTES);
    const reader = new Reader(log, 0);
    log.isOld = false;
    await readRoundRobin(log, [reader], 8 * MiB);
    expect(log.background).toEqual([]);
    log.isOld = true;
    await readRoundRobin(log, [reader], MiB);
    expect(bytesOf(log.background)).toBeGreaterThan(2 * MiB);
  });
});
