import { basename, dirname } from 'node:path';
import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** A power loss can undo any unsynced deletion. Recovery would take the resulting gap for the end of the queue. */
it('makes the deletion of each expired file durable before it deletes the next', async () => {
  const host = nodeHost(silentLog);
  const unsynced = new Set<string>();
  const removed: string[] = [];
  const outOfOrder: string[] = [];
  const files = Object.assign(Object.create(host.files) as Files, {
    stat: (path: string) => {
      const stat = host.files.stat(path);
      return stat && { ...stat, modifiedMs: 0 };
    },
    syncDirs: async (paths: Iterable<string>) => {
      const all = [...paths];
      await host.files.syncDirs(all);
      for (const path of all) unsynced.delete(path);
    },
    remove: (path: string) => {
      host.files.remove(path);
      // The files of checksums do not depend on each other.
      if (!/^\d{20}$/.test(basename(path)) || path.includes('/checksums/')) return;
      if (unsynced.has(dirname(path))) outOfOrder.push(path);
      unsynced.add(dirname(path));
      removed.push(path);
    },
  });
  const fixture = await Fixture.open(tempRoot(), { mappedFileSizeConsumeQueue: 40 }, { ...host, files });
  // One message per log file, and two per queue file.
  for (let i = 0; i < 9; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  await fixture.store.deleteExpired();
  await fixture.store.stop();
  expect(removed.filter((path) => path.includes('consumequeue'))).toHaveLength(4);
  expect(outOfOrder).toEqual([]);
});
