import { SimulatedCluster } from '@batonmq/testing';
import { GROUP, TOPIC, createProxy, roundTrip } from '../support/proxied-run';
import { settle } from '../support/traffic';

it.each([
  ['is gone', 1],
  ['opens another', 0],
  ['still sends heartbeats', 0],
  ['still makes other calls', 0],
])('a consumer whose telemetry stream has closed and that %s has %d messages redelivered', async (then, count) => {
  const cluster = new SimulatedCluster({ seed: 4, brokers: 1, controllers: 1 });
  await cluster.start();
  await cluster.createTopic(TOPIC.name, 1);
  const proxy = createProxy(cluster, 'proxy', { defaultInvisibleTimeMills: 20_000 });
  const worker = proxy.client('worker');
  async function openStream() {
    const command = roundTrip('Telemetry', {
      settings: { clientType: 2, subscription: { group: GROUP, subscriptions: [{ topic: TOPIC }] } },
    });
    const call = {
      clientId: 'worker',
      language: 'JAVA',
      version: '5',
      remote: 'x:1',
      deadlineMs: Infinity,
      cancelled: false,
    };
    const channel = { send: () => true, end() {}, isClosed: false };
    await settle(cluster, proxy.messaging.telemetry.take(command as never, call, channel));
    return channel;
  }
  const receive = async (client = worker) =>
    (await settle(cluster, client.receive(1, { autoRenew: true }))).filter(({ message }) => message);
  const stream = await openStream();
  await settle(cluster, worker.send('work'));
  expect(await receive()).toHaveLength(1);

  stream.isClosed = true;
  await cluster.world.run(10_000);
  if (then === 'opens another') await openStream();
  if (then === 'still sends heartbeats') await settle(cluster, worker.invoke('Heartbeat', {}));
  if (then === 'still makes other calls') {
    await settle(
      cluster,
      worker.invoke('QueryOffset', {}).catch(() => {}),
    );
  }
  await cluster.world.run(15_000);
  expect(await receive(proxy.client('other'))).toHaveLength(count);
});
