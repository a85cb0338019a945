import { ObservedStore, queueFile } from '../../test/observed-store';

it.each(['T', 'U'])('a sync of the queues fails if only the file of topic %s cannot be synced', async (topic) => {
  const node = await ObservedStore.with('a');
  await node.send('b', { topic: 'U' });

  node.disk.failSyncs((path) => path === queueFile(0, topic));

  await expect(node.finish(node.store.syncQueues())).rejects.toMatchObject({ code: 'STORE_FAILED' });
});
