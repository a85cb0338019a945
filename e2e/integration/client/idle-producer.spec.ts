import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

it('an idle producer registers with the new master, so it can receive transaction checks', async () => {
  const cluster = new SimulatedCluster({ seed: 41, controllers: 1 });
  await cluster.start();
  await cluster.createTopic('orders', 1);
  const options = { host: cluster.client('shop'), nameServers: cluster.namesrvAddress, group: 'shop' };
  const producer = new Producer({ ...options, checkTransaction: async () => 'commit' });
  await settle(cluster, producer.send({ topic: 'orders', body: 'a book' }));
  cluster.kill(cluster.master?.name ?? '');
  await cluster.until('there is another master', 60_000, () => cluster.groupState()?.masterEpoch === 2);
  const knows = (): boolean =>
    [...(cluster.master?.service?.core.clients.producerGroups() ?? [])].some(([group]) => group === 'shop');
  await cluster.until('it knows the producer', 40_000, knows);
});
