import { FILE, LOG, ObservedStore, QUEUES, queueFile } from '../../test/observed-store';

describe('while the deletion of an expired queue file is not durable', () => {
  let node: ObservedStore;
  let neededFrom: number;
  let finishDeletion: () => void;
  beforeEach(async () => {
    node = await ObservedStore.with('abcdefghij', { fileReservedTime: 0 });
    await node.checkpoint();
    neededFrom = 2 * FILE;
    node.store.log.holdForSlaves(() => neededFrom);
    finishDeletion = node.holdSyncs(`${QUEUES}/T/0`);
    await node.settles(node.store.deleteExpired());
  });

  it('a stop waits', async () => {
    const stopped = node.store.stop();
    expect(await node.settles(stopped)).toBe(false);

    finishDeletion();
    expect(await node.settles(stopped)).toBe(true);
  });

  it('log files are still deleted, but their units stay until that is durable', async () => {
    const waitingPass = node.store.deleteExpired();
    await node.pass();
    const remove = node.files.remove.bind(node.files);
    jest.spyOn(node.files, 'remove').mockImplementationOnce((path) => {
      node.holdSyncs(LOG);
      remove(path);
    });
    neededFrom = Infinity;
    await node.settles(node.store.deleteExpired());

    finishDeletion();
    await node.finish(waitingPass);

    expect(node.logFiles()).toEqual([3]);
    expect([node.exists(queueFile(0)), node.exists(queueFile(1))]).toEqual([false, true]);
  });
});
