import { type Files, type Host, type OpenFile, nodeHost, silentLog } from '@batonmq/host';
import { RecordHeader } from '@batonmq/message';
import type { MessageStore, StoreOptions } from '../src/index';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

/** Counts blocking and background commit log reads, and queue reads. */
class Reads {
  blocking: number[] = [];
  background: number[] = [];
  /** Bytes of blocking reads that had not been prefetched. */
  missed = 0;
  queues: number[] = [];
  private readonly inMemory: Record<string, { from: number; to: number }[]> = {};
  /** Resolves when the background reads so far have completed. */
  settled: Promise<unknown> = Promise.resolve();

  host(): Host {
    const plain = nodeHost(silentLog);
    // The store forgets loaded pages after some seconds. With a running clock, a pause would repeat their loads.
    const clock = { monotonicMs: () => 0, wallMs: () => plain.clock.wallMs() };
    return { ...plain, clock, files: this.files(plain.files) };
  }

  private files(files: Files): Files {
    return Object.assign(Object.create(files) as Files, {
      open: (path: string, mode: 'read' | 'write' | 'create') => {
        const file = files.open(path, mode);
        if (path.includes('commitlog')) return this.counting(file);
        return path.includes('consumequeue/') ? this.countingQueue(file) : file;
      },
    });
  }

  private countingQueue(file: OpenFile): OpenFile {
    return Object.assign(Object.create(file) as OpenFile, {
      readSync: (target: Buffer, start: number, length: number, position: number) => {
        this.queues.push(length);
        return file.readSync(target, start, length, position);
      },
    });
  }

  private counting(file: OpenFile): OpenFile {
    const inMemory = this.inMemory[file.path] ?? [];
    this.inMemory[file.path] = inMemory;
    return Object.assign(Object.create(file) as OpenFile, {
      readSync: (target: Buffer, start: number, length: number, position: number) => {
        this.blocking.push(length);
        let at = position;
        for (const { from, to } of inMemory.sort((a, b) => a.from - b.from)) if (from <= at && to > at) at = to;
        this.missed += Math.max(0, position + length - at);
        return file.readSync(target, start, length, position);
      },
      read: (targets: Buffer[], position: number) => {
        this.background.push(sum(targets.map((target) => target.length)));
        const got = file.read(targets, position).then((count) => {
          inMemory.push({ from: position, to: position + count });
          return count;
        });
        this.settled = Promise.all([this.settled, got.catch(() => 0)]);
        return got;
      },
    });
  }
}

const MiB = 1 << 20;
const QUEUES = 4;
const sum = (list: number[]): number => list.reduce((total, each) => total + each, 0);

/**
 * No part of the log is expected in the page cache. Like a really old log, it is synced. Otherwise its second file
 * could lose its provisional name during a test, and be loaded again under the new one.
 */
const OLD: Partial<StoreOptions> = { accessMessageInMemoryMaxRatio: 0, flushDiskType: 'SYNC_FLUSH' };

const options = (): Partial<StoreOptions> => ({
  mappedFileSizeCommitLog: 4 * MiB,
  mappedFileSizeConsumeQueue: 6_000_000,
  tailCacheBytes: 1,
});

/** Reopens the store, so that no units are buffered in memory. */
async function reopened(root: string, reads: Reads): Promise<MessageStore> {
  const { store } = await Fixture.open(root, options(), reads.host());
  reads.queues = [];
  return store;
}

/** 8 MiB of 2 KB messages in four queues, older than the tail cache. */
async function backlog(reads: Reads, more: Partial<StoreOptions> = {}): Promise<Fixture> {
  const host = reads.host();
  const fixture = await Fixture.open(tempRoot(), { ...options(), ...more }, host);
  for (let i = 0; i < 4000; i++) {
    fixture.store.put(message('T', i % QUEUES, Buffer.alloc(1900, i)));
    if (i % 100 === 0) await fixture.store.whenDurable(fixture.store.log.maxOffset());
  }
  await fixture.store.whenDispatched(fixture.store.log.maxOffset());
  reads.blocking = [];
  reads.background = [];
  return fixture;
}

/** Pulls all of a queue; checks that the records are those that were put. */
async function readAll(store: MessageStore, queueId: number, between: () => unknown): Promise<Buffer[]> {
  const kept: Buffer[] = [];
  const header = new RecordHeader();
  let number = 0;
  for (let offset = 0; offset < store.maxOffsetInQueue('T', queueId);) {
    const found = store.getMessages('T', queueId, offset, 32, MiB);
    for (const slice of found.chunks) {
      for (let at = 0; at < slice.length; at += header.size, number++) {
        header.read(slice, at, slice.length - at);
        const body = slice[header.bodyStart];
        if (header.queueOffset !== number || body !== ((number * QUEUES + queueId) & 0xff)) {
          throw new Error(`queue ${queueId}, message ${number}: found ${header.queueOffset} with body ${body}`);
        }
      }
      kept.push(slice);
    }
    offset = found.nextBeginOffset;
    await between();
  }
  return kept;
}

afterAll(removeTempRoots);

describe('reading data older than the tail cache', () => {
  it('returns a few immutable slices that retain little extra memory', async () => {
    const { store } = await backlog(new Reads());
    const kept = await readAll(store, 0, () => undefined);
    const copies = kept.map((slice) => Buffer.from(slice));
    for (let queue = 1; queue < QUEUES; queue++) await readAll(store, queue, () => undefined);
    expect(kept.every((slice, i) => slice.equals(copies[i] as Buffer))).toBe(true);
    const buffers = new Set(kept.map((slice) => slice.buffer));
    const sizes = [...buffers].map((buffer) => buffer.byteLength).sort((a, b) => a - b);
    // The last slice comes from the tail cache.
    expect([sizes.at(-2), sizes.at(-1)]).toEqual([64 << 10, MiB]);
    expect(buffers.size).toBeLessThan(kept.reduce((sum, slice) => sum + slice.length, 0) / (48 << 10));
    const old = kept.filter((slice) => slice.buffer.byteLength === 64 << 10);
    expect(old.length).toBeLessThan(3 * Math.ceil(1000 / 32));
    await store.stop();
  });

  it('loads each part of the log once for queues that are read at the same pace', async () => {
    const reads = new Reads();
    const { store } = await backlog(reads, OLD);
    for (let offset = 0; offset < 1000; offset += 32) {
      for (let queue = 0; queue < QUEUES; queue++) {
        expect(store.getMessages('T', queue, offset, 32, MiB).status).toBe('FOUND');
        await reads.settled;
      }
    }
    // The first pulls are read before the prefetch has begun. Loads for each queue would give 4.
    expect((reads.missed + sum(reads.background)) / store.log.maxOffset()).toBeLessThan(1.2);
    await store.stop();
  });

  it('prefetches for a sequential reader', async () => {
    const reads = new Reads();
    const { store } = await backlog(reads, OLD);
    await readAll(store, 0, () => reads.settled);
    expect(sum(reads.background)).toBeGreaterThan(6 * MiB);
    expect(reads.missed).toBeLessThan(2 * MiB);
    await store.stop();
  });

  it('reads scattered records individually', async () => {
    const reads = new Reads();
    const { store } = await backlog(reads);
    for (let i = 0; i < 200; i++) {
      store.put(message('Rare', 0, 'x'));
      for (let k = 0; k < 40; k++) store.put(message('T', 9, Buffer.alloc(1900)));
      await store.whenDurable(store.log.maxOffset());
    }
    await store.whenDispatched(store.log.maxOffset());
    reads.blocking = [];
    expect(store.getMessages('Rare', 0, 0, 32, MiB).count).toBe(32);
    expect(reads.blocking.length).toBeLessThanOrEqual(32);
    expect(Math.max(...reads.blocking)).toBeLessThan(1000);
    await store.stop();
  });

  it('reads a thousand units of a queue at once', async () => {
    const reads = new Reads();
    const { store, root } = await backlog(reads);
    await store.stop();
    const again = await reopened(root, reads);
    for (let offset = 0; offset < 900; offset += 32) {
      for (let queue = 0; queue < QUEUES; queue++) {
        expect(again.getMessages('T', queue, offset, 32, MiB).nextBeginOffset).toBe(offset + 32);
      }
    }
    expect(reads.queues).toEqual(Array(QUEUES).fill(1000 * 20));
    await again.stop();
  });

  it('returns a full result for a pull that extends past the cached range', async () => {
    const reads = new Reads();
    const { store, root } = await backlog(reads);
    for (let i = 0; i < 2000; i++) store.put(message('Long', 0, 'x'));
    await store.whenDispatched(store.log.maxOffset());
    await store.stop();
    const again = await reopened(root, reads);
    expect(again.getMessages('Long', 0, 0, 32, MiB).count).toBe(32);
    expect(again.getMessages('Long', 0, 1010, 32, MiB).count).toBe(32);
    expect(again.getMessages('Long', 0, 1012, 32, MiB).count).toBe(32);
    expect(again.getMessages('Long', 0, 0, 32, MiB).count).toBe(32);
    expect(reads.queues).toEqual([20_480, 990 * 20, 20_480]);
    await again.stop();
  });

  it('discards read-ahead in flight when the log is truncated', async () => {
    const reads = new Reads();
    const { store } = await backlog(reads, OLD);
    const half = store.log.maxOffset() / 2;
    // Two pulls, because sequential access is detected at the second block.
    for (let offset = 0; offset < 96 && reads.background.length === 0; offset += 32) {
      store.getMessages('T', 0, offset, 32, MiB);
    }
    expect(reads.background.length).toBeGreaterThan(0);
    await store.log.truncate(0);
    for (let i = 0; store.log.maxOffset() < half; i++) {
      store.put(message('T', i % QUEUES, Buffer.alloc(1900, i)));
      if (i % 100 === 0) await store.whenDurable(store.log.maxOffset());
    }
    await store.whenDispatched(store.log.maxOffset());
    await reads.settled;
    for (let queue = 0; queue < QUEUES; queue++) await readAll(store, queue, () => reads.settled);
    await store.stop();
  });
});
