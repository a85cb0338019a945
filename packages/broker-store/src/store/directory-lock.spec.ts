import { ObservedMachine } from '../../test/observed-machine';
import { DirectoryLock } from './directory-lock';

let node: ObservedMachine;
let lock: DirectoryLock;

async function startProcess(flushDiskType = 'ASYNC_FLUSH'): Promise<void> {
  node.kill();
  lock = new DirectoryLock(node.host, '/store', flushDiskType);
  await node.finish(lock.take());
  lock.markRunning();
}

beforeEach(async () => {
  node = new ObservedMachine();
  await startProcess();
});

it('records durably that the store is ours and running', async () => {
  const sizes = {
    mappedFileSizeCommitLog: 1 << 30,
    mappedFileSizeConsumeQueue: 20,
    mapperFileSizeBatchConsumeQueue: 46,
  };
  lock.markOurs(sizes);
  node.losePower();

  await startProcess();

  expect(lock).toMatchObject({ wasOurs: true, formerFileSizes: sizes, unsyncedTailLost: true });
});

it('judges a power loss by the flush mode of the process that it ended', async () => {
  node.losePower();

  await startProcess('SYNC_FLUSH');
  await startProcess('SYNC_FLUSH');

  expect(lock.unsyncedTailLost).toBe(true);
});

it('remembers a tail that was lost to corruption, even with SYNC_FLUSH and through a clean stop', async () => {
  await startProcess('SYNC_FLUSH');

  lock.markLostTail();
  lock.markClean(true);
  node.losePower();
  await startProcess('SYNC_FLUSH');

  expect(lock.unsyncedTailLost).toBe(true);
});

describe('the written mark', () => {
  beforeEach(() => lock.setWrittenMark(500));

  it.each([0, 400, 600, -1])('reaches the next process as %i, also after `abort` was replaced', async (offset) => {
    lock.markLostTail();

    lock.setWrittenMark(offset);
    await startProcess();

    expect(lock.writtenTo).toBe(offset);
  });

  it('is void after a reboot, even if it has reached the disk', async () => {
    await startProcess();
    node.losePower();

    await startProcess();

    expect(lock.writtenTo).toBe(-1);
  });

  it('is not used if reboots cannot be recognized', () => {
    const host = { ...node.host, machine: { ...node.host.machine, bootId: undefined } };
    lock = new DirectoryLock(host, '/store', 'ASYNC_FLUSH');
    lock.markRunning();

    lock.setWrittenMark(600);

    expect(lock.writtenTo).toBe(-1);
  });

  it.each([400, 600])('counts as the lower value after a failed change to %i, and is written again', async (offset) => {
    node.disk.failWrites('FILE_IO');
    expect(() => lock.setWrittenMark(offset)).toThrow('cannot write');
    expect(lock.writtenTo).toBe(Math.min(500, offset));
    node.disk.heal();

    lock.setWrittenMark(offset);
    await startProcess();

    expect(lock.writtenTo).toBe(offset);
  });
});
