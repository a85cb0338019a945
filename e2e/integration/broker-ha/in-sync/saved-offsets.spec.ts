import { RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, settle } from '../../support/raw-client';

it('a replica that restarts right after joining the SyncStateSet is elected with the consumer offsets', async () => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1 });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const { master } = cluster;
  const slave = cluster.brokers.find((node) => node !== master);
  slave?.kill();
  const client = new RawClient(cluster);
  await client.send('order');
  await client.pull(1, { sysFlag: '5', commitOffset: '1' });
  slave?.start();
  await cluster.until('the slave joins', 10_000, () => cluster.isComplete());
  master?.kill();
  slave?.start();
  await cluster.until('the slave is master', 30_000, () => cluster.master === slave);
  const queue = { topic: 'Orders', consumerGroup: 'billing', queueId: '0' };
  const response = await settle(cluster, client.invoke(RequestCode.QUERY_CONSUMER_OFFSET, queue));
  expect(response.extFields['offset']).toBe('1');
});
