import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../../support/raw-client';

const topic = 'Orders';

it.each([
  ['2m-noslave', 'ASYNC_MASTER', 1],
  ['2m-2s-async', 'ASYNC_MASTER', 2],
  ['2m-2s-sync', 'SYNC_MASTER', 2],
])("with the keys of RocketMQ's conf/%s, every send succeeds while a master is lost", async (_name, role, brokers) => {
  const brokerProperties = { enableControllerMode: 'false', allAckInSyncStateSet: 'false', inSyncReplicas: '1' };
  const cluster = new SimulatedCluster({ seed: 1, brokers, controllers: 1, brokerProperties });
  const groups = [cluster.brokers, cluster.addReplicaGroup('broker-b', brokers)];
  cluster.nameServers[0]?.start();
  for (const [id, node] of groups.flatMap((nodes) => [...nodes.entries()])) {
    Object.assign(brokerProperties, { brokerId: String(id), brokerRole: id === 0 ? role : 'SLAVE' });
    node.start();
    await cluster.world.run(1000);
  }
  const client = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const admin = new Admin(client);
  const producer = new Producer(client);
  const [lost, other] = groups.map(([master]) => master);
  for (const master of [lost, other]) await settle(cluster, admin.createTopic(master?.address ?? '', topic, 1));
  const sendEverySecond = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      await settle(cluster, producer.send({ topic, body: 'order' }));
      await cluster.world.run(1000);
    }
  };
  await sendEverySecond(4);
  expect([lost, other].map((master) => master?.service?.store.maxOffsetInQueue(topic, 0))).toEqual([2, 2]);

  cluster.crash(lost?.name ?? '', { silent: true });
  await sendEverySecond(40);
  expect(other?.service?.store.maxOffsetInQueue(topic, 0)).toBe(42);
});
