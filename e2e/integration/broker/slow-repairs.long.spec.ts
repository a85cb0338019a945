import type { Files } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/raw-client';
import { COMPACTED, Group } from '../support/replica-group';

const SYNC_MS = 1500;

/** A lone broker, whose files the test can reach. */
async function start(keys: Record<string, string> = {}) {
  const group = await Group.start({ fileReservedTime: '72', scrubInterval: '2000', ...keys }, { brokers: 1 });
  const { cluster, master } = group;
  const { files } = master.service!.core.host;
  const logged = (text: string): boolean => cluster.world.trace.some((line) => line.includes(text));
  /** Makes the disk slow, and fails if the broker waits for it on its event loop until `isDone`. */
  async function withoutBlocking(act: () => unknown, isDone: () => boolean): Promise<void> {
    master.machine.disk.slow(SYNC_MS);
    const { clock, timers } = master.service!.core.host;
    let lastMs = clock.monotonicMs();
    let longestMs = 0;
    timers.every(50, () => {
      longestMs = Math.max(longestMs, clock.monotonicMs() - lastMs);
      lastMs = clock.monotonicMs();
    });
    await act();
    await cluster.until('it is done', 120_000, isDone);
    await cluster.world.run(2 * SYNC_MS);
    expect(longestMs).toBeLessThan(200);
  }
  return { group, cluster, files, logged, withoutBlocking };
}

/** Overwrites bytes of the first file in a directory. */
function damage(files: Files, directory: string, at: number, length: number): void {
  const file = files.open(`${directory}/${files.list(directory).find((name) => /^\d+$/.test(name))}`, 'write');
  file.writeSync(Buffer.alloc(length, 0x55), 0, length, at);
  file.close();
}

it('rebuilds a damaged key index', async () => {
  allowErrorLogs(/key index is corrupt/);
  const { group, cluster, files, logged, withoutBlocking } = await start();
  await group.send('Orders', 5);
  await cluster.world.run(3000);
  await withoutBlocking(
    () => damage(files, '/store/index', 320, 40),
    () => logged('the key index was rebuilt'),
  );
});

it('refills a damaged compacted queue', async () => {
  allowErrorLogs(/compacted queue is damaged/);
  const { group, cluster, files, logged, withoutBlocking } = await start();
  await group.createTopic('Prices', COMPACTED);
  await group.send('Prices', 5);
  await cluster.world.run(12_000);
  damage(files, '/store/compaction/compactionLog/Prices/0', 100, 8);
  await withoutBlocking(
    () => group.send('Prices').then(() => group.count('Prices')),
    () => logged('repaired damaged compacted queue'),
  );
  expect(group.count('Prices')).toBe(6);
});

it('rebuilds a damaged timer log', async () => {
  allowErrorLogs(/failed to update derived state/);
  const { group, cluster, files, logged, withoutBlocking } = await start();
  await group.send('Orders', 3, { TIMER_DELAY_SEC: '30' });
  await cluster.world.run(12_000);
  await withoutBlocking(
    () => damage(files, '/store/timerlog', 0, 100),
    () => group.count('Orders') === 3,
  );
  expect(logged('failed to update derived state')).toBe(true);
});

it('serves an LMQ with a damaged unit', async () => {
  allowErrorLogs(/the LMQ index is incomplete/);
  const { group, cluster, files, logged, withoutBlocking } = await start({
    enableLmq: 'true',
    enableMultiDispatch: 'true',
  });
  await group.send('Orders', 3, { INNER_MULTI_DISPATCH: '%LMQ%a' });
  await cluster.world.run(3000);
  await withoutBlocking(
    () => damage(files, '/store/lmqindex', 0, 300),
    () => group.count('%LMQ%a') === 3,
  );
  expect(logged('the LMQ index is incomplete')).toBe(true);
});

it('serves a topic that is created again with another queue type, also after a power loss', async () => {
  const { group, cluster, withoutBlocking } = await start();
  await group.createTopic('Orders', '+queue.type=BatchCQ');
  await group.send('Orders', 3);
  await cluster.world.run(3000);
  await withoutBlocking(
    async () => {
      // The syncs of the deletion are slower than those that confirm it.
      const { files } = group.master.service!.core.host;
      const syncDirs = files.syncDirs.bind(files);
      jest.spyOn(files, 'syncDirs').mockImplementation(async (paths) => {
        const all = [...paths];
        for (let i = all.includes('/store/batchconsumequeue') ? 8 : 1; i > 0; i--) await syncDirs(all);
      });
      await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
      await group.createTopic('Orders');
      await group.send('Orders');
      expect(group.count('Orders')).toBe(0);
    },
    () => group.count('Orders') === 1,
  );
  await settle(cluster, group.store.log.sync());
  group.master.machine.disk.slow(0);
  await group.powerCycle();
  expect(group.count('Orders')).toBe(1);
});
