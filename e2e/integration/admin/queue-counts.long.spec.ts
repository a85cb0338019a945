import { clientFixture } from '../support/client-fixture';

it('keeps a removed queue for a group that has so far read only at another replica group', async () => {
  const { cluster, admin, producer, run, consume } = await clientFixture({}, 2);
  const billing = await consume({}, () => {});
  await cluster.world.run(1000);
  await run(billing.stop());
  const other = cluster.addReplicaGroup('broker-b', 1)[0]!;
  cluster.restart(other.name);
  await cluster.world.run(10_000);
  await run(admin.createTopic(other.address, 'orders', 2));
  await run(producer.send({ topic: 'orders', brokerName: 'broker-b', queueId: 1, body: 'a book' }));
  await consume({ group: 'audit' }, () => {});
  await cluster.world.run(7000);

  const after = { topicName: 'orders', readQueueNums: 1, writeQueueNums: 1 };
  const before = await run(admin.topics.config(other.address, 'orders'));
  const changes = (await run(admin.topics.masters('orders'))).map((master) => ({ master, before, after }));
  await run(admin.queueResize({ allowsUnread: false, howToAllow: '' }).prepare(changes));
  await run(admin.createTopic(other.address, 'orders', 1));
  const readQueues = async () => (await run(admin.topics.config(other.address, 'orders'))).readQueueNums;
  await cluster.world.run(20_000);
  expect(await readQueues()).toBe(2);

  const received: string[] = [];
  await consume({}, ({ body }) => void received.push(String(body)));
  await cluster.world.run(20_000);
  expect(received).toEqual(['a book']);
  expect(await readQueues()).toBe(1);
});
