import { existsSync, readFileSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { type StoreOptions, inspectStore } from '../src/index';
import { bodiesOf } from './check-store';
import { FaultyFiles } from './faulty-files';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const LOG_FILE_BYTES = 4096;
const FIRST_LOG_FILE = '0'.repeat(20);
const OPTIONS: Partial<StoreOptions> = {
  mappedFileSizeCommitLog: LOG_FILE_BYTES,
  flushIntervalCommitLog: 5,
  flushCommitLogThoroughInterval: 5,
  flushIntervalConsumeQueue: 10,
};
const inLog = (path: string): boolean => path.includes('/commitlog/');
const inQueues = (path: string): boolean => path.includes('/consumequeue/');

/** A running store, on a disk that can be made to fail. */
interface World {
  fixture: Fixture;
  root: string;
  disk: FaultyFiles;
  /** The messages that were acknowledged before any fault, in queue 0 of the topic T. */
  bodies: string[];
}

async function openOnFaultyDisk(
  root: string,
  more: Partial<StoreOptions> = {},
): Promise<Pick<World, 'fixture' | 'disk'>> {
  const host = nodeHost(silentLog);
  const disk = new FaultyFiles(host.files);
  return { fixture: await Fixture.open(root, { ...OPTIONS, ...more }, { ...host, files: disk.files }), disk };
}

async function openWithMessages(more: Partial<StoreOptions> = {}, count = 10): Promise<World> {
  const root = tempRoot();
  const { fixture, disk } = await openOnFaultyDisk(root, more);
  const bodies = Array.from({ length: count }, (_, index) => `m${index}`);
  for (const body of bodies) await fixture.put(message('T', 0, body));
  return { fixture, root, disk, bodies };
}

/** The written mark in the `abort` file. */
function writtenMarkOf(root: string): number {
  return Number(/^written (\d+)/m.exec(readFileSync(join(root, 'abort'), 'latin1'))?.[1] ?? -1);
}

/** The names of the copies that recovery has made of what it cut from the log. */
function backupsIn(root: string): string[] {
  const directory = join(root, 'cut-tail');
  return existsSync(directory) ? readdirSync(directory) : [];
}

function flipBit(path: string, position: number): void {
  const bytes = readFileSync(path);
  bytes.writeUInt8(bytes.readUInt8(position) ^ 1, position);
  writeFileSync(path, bytes);
}

/** Waits for a condition, with a deadline far above what it takes. */
async function until(what: string, condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 20_000;
  while (!condition()) {
    if (Date.now() > deadline) throw new Error(`never: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/**
 * Checks that the store accepts puts again and has exactly the expected messages, also after a kill and after a stop.
 * @param storedSince the messages that it must have besides `bodies`
 */
async function expectRecovery({ fixture, root, bodies }: World, storedSince: string[] = []): Promise<void> {
  await until('writable', () => fixture.store.writable);
  await fixture.put(message('T', 0, 'after'));
  const all = [...bodies, ...storedSince, 'after'];
  expect(bodiesOf(fixture.store, 'T', 0)).toEqual(all);
  await fixture.kill();
  const afterKill = await Fixture.open(root, OPTIONS);
  expect(bodiesOf(afterKill.store, 'T', 0)).toEqual(all);
  await afterKill.store.stop();
  const afterStop = await Fixture.open(root, OPTIONS);
  expect(bodiesOf(afterStop.store, 'T', 0)).toEqual(all);
  await afterStop.store.stop();
}

describe('a file system that fails', () => {
  it.each(['DISK_FULL', 'FILE_IO'] as const)(
    '%s on a write of the log: puts fail until the disk recovers',
    async (code) => {
      const world = await openWithMessages();
      const { fixture, disk } = world;
      disk.failWrites(code, inLog);
      const { endOffset } = accepted(fixture.store.put(message('T', 0, 'lost')));
      await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      expect(fixture.store.writable).toBe(false);
      expect(fixture.store.put(message('T', 0, 'rejected')).status).toBe('SERVICE_NOT_AVAILABLE');
      expect(() => fixture.store.log.append(fixture.store.log.maxOffset(), Buffer.alloc(100))).toThrow(
        expect.objectContaining({ code: 'STORE_FAILED' }),
      );
      // Recovery is retried but must not report success while the disk still fails.
      const { rejected } = disk;
      await until('another try', () => disk.rejected > rejected);
      expect(fixture.store.writable).toBe(false);
      expect(bodiesOf(fixture.store, 'T', 0)).toEqual(world.bodies);
      disk.heal();
      await expectRecovery(world);
    },
  );

  it.each(['SYNC_FLUSH', 'ASYNC_FLUSH'] as const)(
    'sync-error-swallowed: EIO on datasync (%s): written again, then synced',
    async (flushDiskType) => {
      const world = await openWithMessages({ flushDiskType });
      const { fixture, disk } = world;
      // A sync still in flight could fail before the next put is written, which discards that put.
      await until('synced', () => fixture.store.status().flushedOffset === fixture.store.log.maxOffset());
      const flushed = fixture.store.status().flushedOffset;
      disk.failSyncs(inLog);
      const { endOffset } = accepted(fixture.store.put(message('T', 0, 'unsure')));
      if (flushDiskType === 'SYNC_FLUSH') {
        await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      } else {
        await until('failed', () => !fixture.store.writable);
      }
      await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      disk.heal();
      await until('writable', () => fixture.store.writable);
      // Every byte since the last successful sync was rewritten.
      const rewritten = disk.writtenSinceFailedSync.filter((each) => inLog(each.path));
      expect(Math.min(...rewritten.map((each) => each.from))).toBeLessThanOrEqual(flushed);
      expect(Math.max(...rewritten.map((each) => each.to))).toBeGreaterThanOrEqual(endOffset);
      // As with a timeout, a put reported as failed can still be in the log.
      await expectRecovery(world, ['unsure']);
    },
  );

  it('EIO on datasync, then kill -9: the next process rewrites the unsynced data', async () => {
    const world = await openWithMessages({ flushDiskType: 'SYNC_FLUSH' });
    const { fixture, disk, root, bodies } = world;
    const flushed = fixture.store.status().flushedOffset;
    disk.failSyncs(inLog);
    const { endOffset } = accepted(fixture.store.put(message('T', 0, 'unsure')));
    await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    await fixture.kill();
    const next = await openOnFaultyDisk(root);
    const rewritten = next.disk.written.filter((each) => inLog(each.path));
    expect(rewritten.some((each) => each.from <= flushed && each.to >= endOffset)).toBe(true);
    expect(existsSync(join(root, 'unsynced'))).toBe(false);
    expect(bodiesOf(next.fixture.store, 'T', 0)).toEqual([...bodies, 'unsure']);
    await next.fixture.store.stop();
  });

  it('a lagging dispatch does not take a discarded record for the one that replaced it', async () => {
    const { fixture, disk } = await openOnFaultyDisk(tempRoot(), {
      enableControllerMode: true,
      tailCacheBytes: LOG_FILE_BYTES,
    });
    const { store } = fixture;
    // Each record fills a file and a cache segment, so the third reuses the segment that dispatch read last.
    const filling = (topic: string, name: string) => message(topic, 0, name.padEnd(3000));
    const confirm = (end: number): Promise<void> => {
      store.log.setConfirmOffset(end);
      return store.whenDispatched(end);
    };
    await confirm(await fixture.put(filling('T', 'first')));
    await fixture.put(filling('T', 'second'));
    const { endOffset } = accepted(store.put(filling('U', 'discarded')));
    disk.failWrites('DISK_FULL', inLog);
    await expect(store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    disk.heal();
    await until('writable', () => store.writable);
    await confirm(await fixture.put(filling('T', 'third')));

    const found = ['T', 'U'].map((topic) => bodiesOf(store, topic, 0).map((body) => body.trim()));
    await store.stop();
    expect(found).toEqual([['first', 'second', 'third'], []]);
  });

  it('messages acknowledged just before a disk failure remain readable', async () => {
    const world = await openWithMessages({ flushDiskType: 'SYNC_FLUSH' });
    const { fixture, disk } = world;
    await fixture.store.whenDurable(accepted(fixture.store.put(message('T', 0, 'acknowledged'))).endOffset);
    disk.failWrites('DISK_FULL', inLog);
    const { endOffset } = accepted(fixture.store.put(message('T', 0, 'lost')));
    await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    for (let turn = 0; turn < 5; turn++) await new Promise((resolve) => setImmediate(resolve));
    expect(bodiesOf(fixture.store, 'T', 0)).toEqual([...world.bodies, 'acknowledged']);
    disk.heal();
    await expectRecovery(world, ['acknowledged']);
  });

  it.each(['DISK_FULL', 'FILE_IO'] as const)(
    '%s on a queue: messages are rejected until queues can be written',
    async (code) => {
      const world = await openWithMessages();
      const { fixture, disk } = world;
      disk.failWrites(code, inQueues);
      await fixture.put(message('T', 0, 'in the log'));
      await until('rejected', () => !fixture.store.writable);
      expect(fixture.store.put(message('T', 0, 'rejected'))).toMatchObject({ status: 'SERVICE_NOT_AVAILABLE' });
      disk.heal();
      await expectRecovery(world, ['in the log']);
    },
  );

  it('EIO on a queue sync during truncation: later syncs do not make the data trusted', async () => {
    const { fixture, disk, root, bodies } = await openWithMessages();
    await fixture.store.whenDispatched(fixture.store.log.maxOffset());
    const keep = fixture.store.log.maxOffset();
    await fixture.put(message('T', 0, 'to be cut'));
    // Make the truncation modify the queue file.
    await until('written', () => writtenMarkOf(root) === fixture.store.log.maxOffset());
    disk.failSyncs(inQueues);
    await expect(fixture.store.log.truncate(keep)).rejects.toMatchObject({ code: 'FILE_IO' });
    disk.heal();
    await fixture.store.log.truncate(keep);
    await fixture.store.stop();
    // The shutdown is not marked clean, so the next start replays the log.
    expect(existsSync(join(root, 'abort'))).toBe(true);
    const next = await openOnFaultyDisk(root);
    expect(bodiesOf(next.fixture.store, 'T', 0)).toEqual(bodies);
    await next.fixture.store.stop();
    expect(existsSync(join(root, 'abort'))).toBe(false);
  });

  it('DISK_FULL on a queue, then kill -9: the next process knows that the queue was not written', async () => {
    const { fixture, disk, root, bodies } = await openWithMessages();
    await fixture.store.whenDispatched(fixture.store.log.maxOffset());
    const before = fixture.store.log.maxOffset();
    await until('written', () => writtenMarkOf(root) === before);
    disk.failWrites('DISK_FULL', inQueues);
    await fixture.put(message('T', 0, 'in the log'));
    await until('rejected', () => !fixture.store.writable);
    expect(writtenMarkOf(root)).toBe(before);
    await fixture.kill();
    const next = await openOnFaultyDisk(root);
    expect(bodiesOf(next.fixture.store, 'T', 0)).toEqual([...bodies, 'in the log']);
    await next.fixture.store.stop();
  });

  it('DISK_FULL for a new segment: the put fails, and the next succeeds once there is space', async () => {
    const world = await openWithMessages();
    const { fixture, disk } = world;
    disk.failWrites('DISK_FULL', (path) => inLog(path) && !path.endsWith(FIRST_LOG_FILE));
    // The first log file has room for one such message, but not for two.
    const large = 'x'.repeat(3000);
    expect(fixture.store.put(message('T', 0, large)).status).toBe('PUT_OK');
    expect(fixture.store.put(message('T', 0, large)).status).toBe('CREATE_MAPPED_FILE_FAILED');
    disk.heal();
    await expectRecovery(world, [large]);
  });

  it('read-only mount: startup fails without changes; a running store waits', async () => {
    const world = await openWithMessages();
    const { fixture, disk, root } = world;
    disk.failWrites('FILE_IO');
    const { endOffset } = accepted(fixture.store.put(message('T', 0, 'lost')));
    await expect(fixture.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    disk.heal();
    await expectRecovery(world);
    const host = nodeHost(silentLog);
    const readOnly = new FaultyFiles(host.files);
    readOnly.failWrites('FILE_IO');
    const before = readFileSync(join(root, 'commitlog', FIRST_LOG_FILE));
    await expect(Fixture.open(root, OPTIONS, { ...host, files: readOnly.files })).rejects.toMatchObject({
      code: 'FILE_IO',
    });
    expect(readFileSync(join(root, 'commitlog', FIRST_LOG_FILE)).equals(before)).toBe(true);
    const restarted = await Fixture.open(root, OPTIONS);
    await restarted.store.stop();
  });
});

describe('a damaged directory', () => {
  it.each(['stop', 'kill'] as const)(
    'a missing segment in the middle is named after %s, and nothing is removed',
    async (how) => {
      const { fixture, root } = await openWithMessages({}, 120);
      await (how === 'stop' ? fixture.store.stop() : fixture.kill());
      const directory = join(root, 'commitlog');
      const names = readdirSync(directory).sort();
      rmSync(join(directory, names[1] as string));
      await expect(Fixture.open(root, OPTIONS)).rejects.toMatchObject({
        code: 'STORE_CORRUPT',
        message: expect.stringContaining('a gap from 4096 to 8192'),
      });
      expect(readdirSync(directory)).toHaveLength(names.length - 1);
    },
  );

  it('a short segment in the middle is reported after a clean shutdown', async () => {
    const { fixture, root } = await openWithMessages({}, 120);
    await fixture.store.stop();
    truncateSync(join(root, 'commitlog', '00000000000000004096'), 1000);
    await expect(Fixture.open(root, OPTIONS)).rejects.toMatchObject({
      code: 'STORE_CORRUPT',
      message: expect.stringContaining('it has 1000 bytes, expected 4096'),
    });
  });

  it('a short segment in the middle after kill -9: earlier data is served, later data is backed up', async () => {
    const { fixture, root, bodies } = await openWithMessages({}, 120);
    await fixture.kill();
    truncateSync(join(root, 'commitlog', '00000000000000004096'), 1000);
    const restarted = await Fixture.open(root, OPTIONS);
    const served = bodiesOf(restarted.store, 'T', 0);
    expect(served).toEqual(bodies.slice(0, served.length));
    expect(served.length).toBeGreaterThan(35);
    const aside = readdirSync(join(root, 'cut-tail', 'segments'));
    expect(aside).toEqual(['00000000000000008192']);
    expect(readFileSync(join(root, 'cut-tail', 'segments', aside[0] as string)).includes('m119')).toBe(true);
    await restarted.store.stop();
  });

  describe('a bit that is flipped in one of 20 unsynced records, after kill -9', () => {
    const BODIES = Array.from({ length: 20 }, (_, index) => String(index).padStart(2, '0'));
    const DAMAGED = 10;
    const BODY_AT = 88;
    // The outcome must not depend on a timer. Once a record is synced, recovery keeps it for a repair instead.
    const WITHOUT_FLUSHES: Partial<StoreOptions> = {
      flushIntervalCommitLog: 3_600_000,
      flushCommitLogThoroughInterval: 3_600_000,
      flushIntervalConsumeQueue: 3_600_000,
    };

    /** Flips a bit in the byte `at` of the record, restarts the store, and reads at the offset of each record. */
    async function restartWithFlippedBit(at: number): Promise<{ root: string; damagedAt: number; served: string[] }> {
      const root = tempRoot();
      const { fixture } = await openOnFaultyDisk(root, WITHOUT_FLUSHES);
      const offsets: number[] = [];
      for (const body of BODIES) {
        offsets.push(fixture.store.log.maxOffset());
        await fixture.put(message('T', 0, body));
      }
      await fixture.kill();

      const damagedAt = offsets[DAMAGED] as number;
      flipBit(join(root, 'commitlog', FIRST_LOG_FILE), damagedAt + at);

      const { store } = await Fixture.open(root, OPTIONS);
      const records = offsets.flatMap((offset) => store.recordAtTrustedOffset(offset) ?? []);
      const served = records.map((record) => record.toString('latin1', BODY_AT, BODY_AT + 2));
      await store.stop();
      return { root, damagedAt, served };
    }

    it.each([
      { field: 'size', at: 0 },
      { field: 'magic', at: 4 },
      { field: 'body CRC', at: 8 },
      { field: 'physical offset', at: 35 },
      { field: 'body length', at: 87 },
      { field: 'body', at: BODY_AT },
      { field: 'topic length', at: 90 },
      { field: 'properties length', at: 93 },
    ])('in the $field ends the log there, and the later records are backed up', async ({ at }) => {
      const { root, damagedAt, served } = await restartWithFlippedBit(at);

      expect(served).toEqual(BODIES.slice(0, DAMAGED));
      const backupName = String(damagedAt).padStart(20, '0');
      expect(backupsIn(root)).toEqual([backupName]);
      const backup = readFileSync(join(root, 'cut-tail', backupName));
      for (const body of BODIES.slice(DAMAGED + 1)) expect(backup.includes(body)).toBe(true);
    });

    // RocketMQ's CRC covers only the body, and these fields contradict nothing else in the record.
    it.each([
      { field: 'queue id', at: 15 },
      { field: 'flag', at: 16 },
      { field: 'queue offset', at: 27 },
      { field: 'sysFlag', at: 39 },
      { field: 'born time', at: 47 },
      { field: 'born host', at: 50 },
      { field: 'store time', at: 62 },
      { field: 'store host', at: 66 },
      { field: 'reconsume times', at: 75 },
      { field: 'prepared offset', at: 83 },
      { field: 'topic', at: 91 },
    ])('in the $field goes unnoticed, and loses no record', async ({ at }) => {
      const { root, served } = await restartWithFlippedBit(at);

      expect(served).toEqual(BODIES);
      expect(backupsIn(root)).toEqual([]);
      expect(inspectStore(nodeHost(silentLog), root).records).toBe(BODIES.length);
    });
  });
});
