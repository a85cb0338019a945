import { VirtualTime } from '@batonmq/simulator';
import { settle } from '../test/settle';
import { entry } from '../test/samples';
import { StorageWriter } from './storage-writer';
import { MemoryDisk, MemoryStorage } from './storage/memory';

const DISK_TIMEOUT_MS = 100;
const SYNC_MS = 2.5 * DISK_TIMEOUT_MS;

async function slowWrite() {
  const time = new VirtualTime();
  const { host } = time;
  const disk = new MemoryDisk();
  const storage = new MemoryStorage(disk, { timers: host.timers, syncMs: SYNC_MS });
  await storage.open();
  const owner = { isRunning: jest.fn(() => true), written: jest.fn(), timedOut: jest.fn(), failed: jest.fn() };
  const writer = new StorageWriter({ host, storage, diskTimeoutMs: DISK_TIMEOUT_MS }, owner);
  writer.add({ entries: [entry(1)] });
  writer.maybeWrite();
  return { time, disk, owner };
}

it('reports a hanging write after each timeout, until it is complete', async () => {
  const { time, disk, owner } = await slowWrite();
  await settle();
  expect(disk.isBlank).toBe(true);

  await time.pass(SYNC_MS);

  expect(disk.isBlank).toBe(false);
  expect(owner.timedOut).toHaveBeenCalledTimes(2);
  expect(owner.written).toHaveBeenCalledTimes(1);
  expect(time.pendingTimers()).toBe(0);
});

it('reports a failed write, and stops watching the disk', async () => {
  const { time, disk, owner } = await slowWrite();
  disk.failure = new Error('disk full');

  await time.pass(SYNC_MS);

  expect(owner.failed.mock.calls).toMatchObject([[{ code: 'STORAGE', cause: disk.failure }]]);
  expect(owner.written).not.toHaveBeenCalled();
  expect(time.pendingTimers()).toBe(0);
});

it('reports nothing to a node that has stopped', async () => {
  const { time, owner } = await slowWrite();
  owner.isRunning.mockReturnValue(false);

  await time.pass(SYNC_MS);

  expect(owner.timedOut).not.toHaveBeenCalled();
  expect(owner.written).not.toHaveBeenCalled();
});
