import { nodeHost, silentLog } from '@batonmq/host';
import { bodiesOf } from './check-store';
import { FaultyFiles } from './faulty-files';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const KIB = 1024;
const SYNCED = { flushDiskType: 'SYNC_FLUSH', mappedFileSizeCommitLog: 1024 * KIB } as const;
const isLog = (path: string) => path.includes('/commitlog/');

async function open(options = {}) {
  const host = nodeHost(silentLog);
  const disk = new FaultyFiles(host.files);
  const fixture = await Fixture.open(tempRoot(), { ...SYNCED, ...options }, { ...host, files: disk.files });
  const put = (bytes: number) => fixture.put(message('T', 0, 'x'.repeat(bytes)));
  const logWrites = () => disk.written.filter(({ path }) => isLog(path));
  const writtenEnd = () => Math.max(...logWrites().map(({ to }) => to));
  return { fixture, disk, put, logWrites, writtenEnd };
}

it('writes small synced records into blocks that an earlier sync has allocated', async () => {
  const { fixture, put, logWrites, writtenEnd } = await open();
  let end = await put(10);
  for (let count = 0; count < 40; count++) {
    const allocated = writtenEnd();
    end = await put(16 * KIB);
    expect(end).toBeLessThan(allocated);
  }
  expect(logWrites().filter(({ from, to }) => to - from > 32 * KIB)).toHaveLength(3);
  expect(writtenEnd() - end).toBeLessThan(300 * KIB);
  await fixture.store.stop();
});

it.each([
  ['large records', {}, 64 * KIB],
  ['a log that is not synced for each put', { flushDiskType: 'ASYNC_FLUSH' }, 10],
])('does not write %s twice', async (_, options, bytes) => {
  const { fixture, put, writtenEnd } = await open(options);
  const end = await put(bytes);
  await fixture.store.log.sync();
  expect(writtenEnd()).toBe(end);
  await fixture.store.stop();
});

it('keeps every record and the size of each file, also when large records overtake the zeros', async () => {
  const { fixture, put, writtenEnd } = await open();
  const sizes = Array.from({ length: 24 }, (_, index) => (index % 4 === 1 ? 400 * KIB : 10 + index));
  for (const bytes of sizes) await put(bytes);
  expect(writtenEnd()).toBe(SYNCED.mappedFileSizeCommitLog);
  await fixture.kill();

  const { store } = await Fixture.open(fixture.root, SYNCED);
  expect(bodiesOf(store, 'T', 0).map(({ length }) => length)).toEqual(sizes);
  await store.stop();
});

it('writes the zeros again after a truncation has freed their blocks', async () => {
  const { fixture, disk, put, writtenEnd } = await open();
  const kept = await put(10);
  await put(10);
  await fixture.store.log.truncate(kept);
  disk.written = [];
  const end = await put(10);
  expect(writtenEnd()).toBeGreaterThan(end);
  await fixture.store.stop();
});

it('acknowledges a record that fits on a disk without room for the zeros', async () => {
  const { fixture, disk } = await open();
  const { endOffset } = accepted(fixture.store.put(message('T', 0, 'last')));
  disk.failWrites('DISK_FULL', (path) => isLog(path) && disk.written.some((write) => isLog(write.path)));
  await fixture.store.whenDurable(endOffset);
  expect(disk.rejected).toBe(1);
  expect(fixture.store.log.failure()).toBeUndefined();
  await fixture.store.stop();
});
