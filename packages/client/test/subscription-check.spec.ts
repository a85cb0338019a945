import { Requests } from '@batonmq/protocol';
import { Consumer } from '../src';
import { FakeCluster } from './fake-cluster';

it('asks another member for its subscription if the broker, like RocketMQ, does not compare them', async () => {
  const cluster = new FakeCluster('orders');
  cluster.members.add('other');
  const subscriptionSet = [{ topic: 'orders', subString: 'paid' }];
  cluster.server.handle(Requests.GetConsumerRunningInfo, ({ reply }) => reply({}, { subscriptionSet }));
  await cluster.server.start();
  const consumer = new Consumer({ nameServers: cluster.address, group: 'shop', topic: 'orders' }, () => {});
  const warning = new Promise((resolve) => consumer.once('warning', resolve));
  try {
    await consumer.start();
    expect(await warning).toMatchObject({ code: 'SUBSCRIPTIONS_DIFFER', message: expect.stringContaining('filters') });
  } finally {
    await consumer.stop();
    await cluster.server.stop();
  }
});
