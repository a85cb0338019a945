import { nodeHost, silentLog } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/**
 * Found by the cluster simulation: a power loss dropped the unsynced directory entries of queue files. Recovery trusts
 * queues below the checkpoint, so the replica never served those messages.
 */
it('syncs the directory entries of new queue and index files before treating them as durable', async () => {
  const root = tempRoot();
  const host = nodeHost(silentLog);
  const steps: string[] = [];
  const files = Object.assign(Object.create(host.files) as typeof host.files, {
    syncDir: (path: string) => {
      steps.push(path.slice(root.length));
      host.files.syncDir(path);
    },
    syncDirs: async (paths: Iterable<string>) => {
      const all = [...paths];
      await host.files.syncDirs(all);
      steps.push(...all.map((path) => path.slice(root.length)));
    },
    remove: (path: string) => {
      steps.push(`remove ${path.slice(root.length)}`);
      host.files.remove(path);
    },
  });
  const fixture = await Fixture.open(root, {}, { ...host, files });
  await fixture.put(message('T', 0, 'a'), message('T', 1, 'b', { properties: 'KEYS\u0001k\u0002' }));
  steps.length = 0;
  await fixture.store.stop();
  const before = steps.slice(0, steps.indexOf('remove /abort'));
  for (const path of ['/consumequeue/T/0', '/consumequeue/T/1', '/consumequeue/T', '/consumequeue', '/index', '']) {
    expect(before).toContain(path);
  }
});
