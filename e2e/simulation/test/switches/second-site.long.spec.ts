import { Admin } from '@batonmq/admin';
import { RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle } from '../raw-client';

const QUEUE = { consumerGroup: 'billing', topic: 'Orders', queueId: '0' };

// The new controller takes the address of the old one, as when a DNS name is changed.
it('a learner takes over under new controllers, and a master that was elected meanwhile steps down', async () => {
  let overrides = {};
  const cluster: SimulatedCluster = new SimulatedCluster({
    ...{ seed: 6, brokers: 3, controllers: 1 },
    brokerPropertiesAt: (address) =>
      address === learner.machine.address ? { asyncLearner: 'true', ...overrides } : {},
  });
  const [learner, firstSite] = [cluster.brokers[2]!, cluster.brokers.slice(0, 2)];
  for (const node of cluster.nodes) node.start();
  await cluster.until('the learner is ready', 20_000, () => learner.service?.notReady() === undefined);
  await cluster.createTopic('Orders', 1);
  const client = new RawClient(cluster);
  const admin = new Admin({
    host: cluster.client('admin'),
    nameServers: cluster.namesrvAddress,
    controllers: cluster.controllerAddress,
  });
  const elect = (name: string, id = cluster.brokerIdOf(name)!, unclean = false) =>
    settle(cluster, admin.controllers.elect('DefaultCluster', 'broker-a', id, unclean));
  for (const body of ['consumed', 'kept']) await client.send(body);
  await client.pull(1, { sysFlag: '5', commitOffset: '1' });
  await cluster.world.run(15_000);

  const learnerId = cluster.brokerIdOf(learner.name);
  const oldNames = firstSite.map(({ name }) => name);
  cluster.partition([learner.name], [...oldNames, 'controller-1']);
  await client.send('lost');
  for (let round = 0; round < 3; round++) {
    await elect(firstSite.find((one) => one !== cluster.master)!.name);
    await cluster.world.run(3000);
  }
  expect(learner.service?.replication?.behindMs()).toBeGreaterThan(9000);
  const oldMaster = cluster.master!;

  cluster.heal();
  cluster.partition(oldNames, [learner.name, 'controller-1']);
  cluster.loseStore('controller-1');
  cluster.restart('controller-1');
  overrides = { asyncLearner: 'false' };
  cluster.restart(learner.name);
  await cluster.world.run(5000);
  await elect(learner.name, learnerId, true);
  await cluster.until('the learner is master', 10_000, () => cluster.master === learner);
  expect(oldMaster.service?.role.isMaster).toBe(true);
  await client.send('new');

  cluster.heal();
  await cluster.until('the old master steps down', 20_000, () => oldMaster.service?.role.current === 'slave');
  await cluster.world.run(20_000);
  expect(cluster.master).toBe(learner);
  expect(bodiesOf(await client.pull(0))).toEqual(['consumed', 'kept', 'new']);
  const { extFields } = await settle(cluster, client.invoke(RequestCode.QUERY_CONSUMER_OFFSET, QUEUE));
  expect(extFields['offset']).toBe('1');
  // They keep the only copies of the lost message until an operator decides.
  expect(cluster.groupState()?.syncStateSet).toEqual([learnerId]);
});
