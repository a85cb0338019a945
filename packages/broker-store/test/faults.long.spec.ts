import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { type StoreOptions, inspectStore } from '../src/index';
import { bodiesOf } from './check-store';
import { FaultyFiles } from './faulty-files';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const FILE = 4096;
const OPTIONS: Partial<StoreOptions> = {
  mappedFileSizeCommitLog: FILE,
  flushIntervalCommitLog: 5,
  flushCommitLogThoroughInterval: 5,
  flushIntervalConsumeQueue: 10,
};
const inLog = (path: string): boolean => path.includes('/commitlog/');
const inQueues = (path: string): boolean => path.includes('/consumequeue/');

interface World {
  f: Fixture;
  root: string;
  disk: FaultyFiles;
  bodies: string[];
}

async function open(root: string, more: Partial<StoreOptions> = {}): Promise<{ f: Fixture; disk: FaultyFiles }> {
  const host = nodeHost(silentLog);
  const disk = new FaultyFiles(host.files);
  return { f: await Fixture.open(root, { ...OPTIONS, ...more }, { ...host, files: disk.files }), disk };
}

async function running(more: Partial<StoreOptions> = {}, count = 10): Promise<World> {
  const root = tempRoot();
  const { f, disk } = await open(root, more);
  const bodies = Array.from({ length: count }, (_, index) => `m${index}`);
  for (const body of bodies) await f.put(message('T', 0, body));
  return { f, root, disk, bodies };
}

/** The written mark in the `abort` file. */
function notedAsWritten(root: string): number {
  return Number(/^written (\d+)/m.exec(readFileSync(join(root, 'abort'), 'latin1'))?.[1] ?? -1);
}

/** Waits for a condition, with a deadline far above what it takes. */
async function until(what: string, condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 20_000;
  while (!condition()) {
    if (Date.now() > deadline) throw new Error(`never: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Checks that the store accepts puts again and has lost no acknowledged message, including after restarts. */
async function goesOn({ f, root, bodies }: World, stored: string[] = []): Promise<void> {
  await until('writable', () => f.store.writable);
  await f.put(message('T', 0, 'after'));
  const all = [...bodies, ...stored, 'after'];
  expect(bodiesOf(f.store, 'T', 0)).toEqual(all);
  await f.kill();
  const again = await Fixture.open(root, OPTIONS);
  expect(bodiesOf(again.store, 'T', 0)).toEqual(all);
  await again.store.stop();
  const third = await Fixture.open(root, OPTIONS);
  expect(bodiesOf(third.store, 'T', 0)).toEqual(all);
  await third.store.stop();
}

describe('a file system that fails', () => {
  it.each(['DISK_FULL', 'FILE_IO'] as const)(
    '%s on a write of the log: puts fail until the disk recovers',
    async (code) => {
      const world = await running();
      const { f, disk } = world;
      disk.failWrites(code, inLog);
      const { endOffset } = accepted(f.store.put(message('T', 0, 'lost')));
      await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      expect(f.store.writable).toBe(false);
      expect(f.store.put(message('T', 0, 'rejected')).status).toBe('SERVICE_NOT_AVAILABLE');
      expect(() => f.store.log.append(f.store.log.maxOffset(), Buffer.alloc(100))).toThrow(
        expect.objectContaining({ code: 'STORE_FAILED' }),
      );
      // Recovery is retried but must not report success while the disk still fails.
      const { rejected } = disk;
      await until('another try', () => disk.rejected > rejected);
      expect(f.store.writable).toBe(false);
      expect(bodiesOf(f.store, 'T', 0)).toEqual(world.bodies);
      disk.heal();
      await goesOn(world);
    },
  );

  it.each(['SYNC_FLUSH', 'ASYNC_FLUSH'] as const)(
    'sync-error-swallowed: EIO on datasync (%s): written again, then synced',
    async (flushDiskType) => {
      const world = await running({ flushDiskType });
      const { f, disk } = world;
      // A sync still in flight could fail before the next put is written, which discards that put.
      await until('synced', () => f.store.status().flushedOffset === f.store.log.maxOffset());
      const flushed = f.store.status().flushedOffset;
      disk.failSyncs(inLog);
      const { endOffset } = accepted(f.store.put(message('T', 0, 'unsure')));
      if (flushDiskType === 'SYNC_FLUSH') {
        await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      } else {
        await until('failed', () => !f.store.writable);
      }
      await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
      disk.heal();
      await until('writable', () => f.store.writable);
      // Every byte since the last successful sync was rewritten.
      const again = disk.writtenSinceFailedSync.filter((each) => inLog(each.path));
      expect(Math.min(...again.map((each) => each.from))).toBeLessThanOrEqual(flushed);
      expect(Math.max(...again.map((each) => each.to))).toBeGreaterThanOrEqual(endOffset);
      // As with a timeout, a put reported as failed can still be in the log.
      await goesOn(world, ['unsure']);
    },
  );

  it('EIO on datasync, then kill -9: the next process rewrites the unsynced data', async () => {
    const world = await running({ flushDiskType: 'SYNC_FLUSH' });
    const { f, disk, root, bodies } = world;
    const flushed = f.store.status().flushedOffset;
    disk.failSyncs(inLog);
    const { endOffset } = accepted(f.store.put(message('T', 0, 'unsure')));
    await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    await f.kill();
    const next = await open(root);
    const again = next.disk.written.filter((each) => inLog(each.path));
    expect(again.some((each) => each.from <= flushed && each.to >= endOffset)).toBe(true);
    expect(existsSync(join(root, 'unsynced'))).toBe(false);
    expect(bodiesOf(next.f.store, 'T', 0)).toEqual([...bodies, 'unsure']);
    await next.f.store.stop();
  });

  it('a lagging dispatch does not take a discarded record for the one that replaced it', async () => {
    const { f, disk } = await open(tempRoot(), { enableControllerMode: true, tailCacheBytes: FILE });
    const { store } = f;
    // Each record fills a file and a cache segment, so the third reuses the segment that dispatch read last.
    const filling = (topic: string, name: string) => message(topic, 0, name.padEnd(3000));
    const confirm = (end: number): Promise<void> => {
      store.log.setConfirmOffset(end);
      return store.whenDispatched(end);
    };
    await confirm(await f.put(filling('T', 'first')));
    await f.put(filling('T', 'second'));
    const { endOffset } = accepted(store.put(filling('U', 'discarded')));
    disk.failWrites('DISK_FULL', inLog);
    await expect(store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    disk.heal();
    await until('writable', () => store.writable);
    await confirm(await f.put(filling('T', 'third')));

    const found = ['T', 'U'].map((topic) => bodiesOf(store, topic, 0).map((body) => body.trim()));
    await store.stop();
    expect(found).toEqual([['first', 'second', 'third'], []]);
  });

  it('messages acknowledged just before a disk failure remain readable', async () => {
    const world = await running({ flushDiskType: 'SYNC_FLUSH' });
    const { f, disk } = world;
    await f.store.whenDurable(accepted(f.store.put(message('T', 0, 'acknowledged'))).endOffset);
    disk.failWrites('DISK_FULL', inLog);
    const { endOffset } = accepted(f.store.put(message('T', 0, 'lost')));
    await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    for (let turn = 0; turn < 5; turn++) await new Promise((resolve) => setImmediate(resolve));
    expect(bodiesOf(f.store, 'T', 0)).toEqual([...world.bodies, 'acknowledged']);
    disk.heal();
    await goesOn(world, ['acknowledged']);
  });

  it.each(['DISK_FULL', 'FILE_IO'] as const)(
    '%s on a queue: messages are rejected until queues can be written',
    async (code) => {
      const world = await running();
      const { f, disk } = world;
      disk.failWrites(code, inQueues);
      await f.put(message('T', 0, 'in the log'));
      await until('rejected', () => !f.store.writable);
      expect(f.store.put(message('T', 0, 'rejected'))).toMatchObject({ status: 'SERVICE_NOT_AVAILABLE' });
      disk.heal();
      await goesOn(world, ['in the log']);
    },
  );

  it('EIO on a queue sync during truncation: later syncs do not make the data trusted', async () => {
    const { f, disk, root, bodies } = await running();
    await f.store.whenDispatched(f.store.log.maxOffset());
    const keep = f.store.log.maxOffset();
    await f.put(message('T', 0, 'to be cut'));
    // Make the truncation modify the queue file.
    await until('written', () => notedAsWritten(root) === f.store.log.maxOffset());
    disk.failSyncs(inQueues);
    await expect(f.store.log.truncate(keep)).rejects.toMatchObject({ code: 'FILE_IO' });
    disk.heal();
    await f.store.log.truncate(keep);
    await f.store.stop();
    // The shutdown is not marked clean, so the next start replays the log.
    expect(existsSync(join(root, 'abort'))).toBe(true);
    const next = await open(root);
    expect(bodiesOf(next.f.store, 'T', 0)).toEqual(bodies);
    await next.f.store.stop();
    expect(existsSync(join(root, 'abort'))).toBe(false);
  });

  it('DISK_FULL on a queue, then kill -9: the next process knows that the queue was not written', async () => {
    const { f, disk, root, bodies } = await running();
    await f.store.whenDispatched(f.store.log.maxOffset());
    const before = f.store.log.maxOffset();
    await until('written', () => notedAsWritten(root) === before);
    disk.failWrites('DISK_FULL', inQueues);
    await f.put(message('T', 0, 'in the log'));
    await until('rejected', () => !f.store.writable);
    expect(notedAsWritten(root)).toBe(before);
    await f.kill();
    const next = await open(root);
    expect(bodiesOf(next.f.store, 'T', 0)).toEqual([...bodies, 'in the log']);
    await next.f.store.stop();
  });

  it('DISK_FULL for a new segment: the put fails, and the next succeeds once there is space', async () => {
    const world = await running();
    const { f, disk } = world;
    disk.failWrites('DISK_FULL', (path) => inLog(path) && !path.endsWith('0'.repeat(20)));
    const result = f.store.put(message('T', 0, 'x'.repeat(3000)));
    expect(['CREATE_MAPPED_FILE_FAILED', 'PUT_OK']).toContain(result.status);
    const second = f.store.put(message('T', 0, 'x'.repeat(3000)));
    expect(second.status).toBe('CREATE_MAPPED_FILE_FAILED');
    disk.heal();
    await until('writable', () => f.store.writable);
    const stored = result.status === 'PUT_OK' ? ['x'.repeat(3000)] : [];
    await goesOn(world, stored);
  });

  it('read-only mount: startup fails without changes; a running store waits', async () => {
    const world = await running();
    const { f, disk, root } = world;
    disk.failWrites('FILE_IO');
    const { endOffset } = accepted(f.store.put(message('T', 0, 'lost')));
    await expect(f.store.whenDurable(endOffset)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    disk.heal();
    await goesOn(world);
    const host = nodeHost(silentLog);
    const readOnly = new FaultyFiles(host.files);
    readOnly.failWrites('FILE_IO');
    const before = readFileSync(join(root, 'commitlog', '0'.repeat(20)));
    await expect(Fixture.open(root, OPTIONS, { ...host, files: readOnly.files })).rejects.toMatchObject({
      code: 'FILE_IO',
    });
    expect(readFileSync(join(root, 'commitlog', '0'.repeat(20))).equals(before)).toBe(true);
    const again = await Fixture.open(root, OPTIONS);
    await again.store.stop();
  });
});

describe('a damaged directory', () => {
  it.each(['stop', 'kill'] as const)(
    'a missing segment in the middle is named after %s, and nothing is removed',
    async (how) => {
      const { f, root } = await running({}, 120);
      await (how === 'stop' ? f.store.stop() : f.kill());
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
    const { f, root } = await running({}, 120);
    await f.store.stop();
    truncateSync(join(root, 'commitlog', '00000000000000004096'), 1000);
    await expect(Fixture.open(root, OPTIONS)).rejects.toMatchObject({
      code: 'STORE_CORRUPT',
      message: expect.stringContaining('it has 1000 bytes, expected 4096'),
    });
  });

  it('a short segment in the middle after kill -9: earlier data is served, later data is backed up', async () => {
    const { f, root, bodies } = await running({}, 120);
    await f.kill();
    truncateSync(join(root, 'commitlog', '00000000000000004096'), 1000);
    const again = await Fixture.open(root, OPTIONS);
    const served = bodiesOf(again.store, 'T', 0);
    expect(served).toEqual(bodies.slice(0, served.length));
    expect(served.length).toBeGreaterThan(35);
    const aside = readdirSync(join(root, 'cut-tail', 'segments'));
    expect(aside).toEqual(['00000000000000008192']);
    expect(readFileSync(join(root, 'cut-tail', 'segments', aside[0] as string)).includes('m119')).toBe(true);
    await again.store.stop();
  });

  const FIELDS: [name: string, at: number][] = [
    ['size', 0],
    ['magic', 4],
    ['body CRC', 8],
    ['queue id', 15],
    ['flag', 16],
    ['queue offset', 27],
    ['physical offset', 35],
    ['sysFlag', 39],
    ['born time', 47],
    ['born host', 50],
    ['store time', 62],
    ['store host', 66],
    ['reconsume times', 75],
    ['prepared offset', 83],
    ['body length', 87],
    ['body', 88],
    ['topic length', 90],
    ['topic', 91],
    ['properties length', 93],
  ];

  it.each(FIELDS)('a bit flipped in the %s of one record loses no other, after kill -9', async (_name, at) => {
    const root = tempRoot();
    const { f } = await open(root);
    const begins: number[] = [];
    for (let i = 0; i < 20; i++) {
      begins.push((await f.put(message('T', 0, `m${String(i).padStart(2, '0')}`.slice(1)))) as number);
    }
    await f.kill();
    const begin = begins[9] as number;
    const file = openSync(join(root, 'commitlog', '0'.repeat(20)), 'r+');
    const byte = Buffer.alloc(1);
    readSync(file, byte, 0, 1, begin + at);
    byte[0] = (byte[0] as number) ^ 1;
    writeSync(file, byte, 0, 1, begin + at);
    closeSync(file);
    const again = await Fixture.open(root, OPTIONS);
    const report = inspectStore(nodeHost(silentLog), root);
    const served: string[] = [];
    for (const offset of [0, ...begins.slice(0, -1)]) {
      const record = again.store.damage.isAt(offset) ? undefined : again.store.recordAtTrustedOffset(offset);
      if (record !== undefined) served.push(record.toString('latin1', 88, 90));
    }
    const wanted = Array.from({ length: 20 }, (_, index) => String(index).padStart(2, '0'));
    const copies = existsSync(join(root, 'cut-tail')) ? readdirSync(join(root, 'cut-tail')) : [];
    if (copies.length === 0) {
      // RocketMQ's CRC does not cover this field, so recovery keeps the record.
      expect(report.records).toBe(20);
      expect(served.filter((each) => wanted.includes(each)).length).toBeGreaterThanOrEqual(19);
    } else {
      expect(copies).toEqual([String(begin).padStart(20, '0')]);
      expect(served).toEqual(wanted.slice(0, 10));
      const aside = readFileSync(join(root, 'cut-tail', copies[0] as string));
      for (const body of wanted.slice(11)) expect(aside.includes(body)).toBe(true);
    }
    await again.store.stop();
  });
});
