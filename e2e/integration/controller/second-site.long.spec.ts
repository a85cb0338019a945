import { Admin } from '@batonmq/admin';
import { RequestCode, type OutgoingRequest } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { TORN_RECORD, allowErrorLogs } from '../support/error-logs';
import { send } from '../support/relayed-cluster';
import { RawClient, bodiesOf, settle } from '../support/raw-client';

const QUEUE = { consumerGroup: 'billing', topic: 'Orders', queueId: '0' };

// The new controller takes the address of the old one, as when a DNS name is changed.
it('a learner takes over under new controllers, and a master that was elected meanwhile steps down', async () => {
  let overrides = {};
  const cluster: SimulatedCluster = new SimulatedCluster({
    seed: 6,
    brokers: 3,
    controllers: 1,
    brokerPropertiesAt: (address) =>
      address === learner.machine.address ? { asyncLearner: 'true', ...overrides } : {},
  });
  const learner = cluster.brokers[2]!;
  const firstSite = cluster.brokers.slice(0, 2);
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
  expect(learner.service?.replication?.behindMs(0)).toBeGreaterThan(9000);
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

it('a learner that reads old packets reports the time of its last message, also after a restart', async () => {
  const cluster = new SimulatedCluster({ seed: 2, pace: 'default', brokers: 2, learners: 1, controllers: 1 });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const learner = cluster.learners[0]!;
  const { remoting } = new RawClient(cluster);
  const { clock } = cluster.client('clock');
  const call = (address: string, request: OutgoingRequest) => settle(cluster, remoting.invoke(address, request, 3000));
  const behindMs = () => learner.service!.replication!.behindMs(learner.service!.core.store.status().lastTimestamp)!;
  const reportedMs = async (): Promise<number> => {
    const { body } = await call(learner.address, { code: RequestCode.GET_BROKER_RUNTIME_INFO });
    return Date.parse((JSON.parse(String(body)) as { table: { lastMessageTime: string } }).table.lastMessageTime);
  };
  await call(cluster.master!.address, send('broker-a'));
  await cluster.world.run(15_000);
  expect(behindMs()).toBeLessThan(6500);

  learner.machine.freeze(10_000);
  const sends: { startMs: number; end: number }[] = [];
  for (let count = 0; count < 200; count++) {
    const startMs = clock.wallMs();
    await call(cluster.master!.address, send('broker-a', 'x'.repeat(3000)));
    sends.push({ startMs, end: cluster.master!.service!.core.store.log.maxOffset() });
    await cluster.world.run(20);
  }
  for (const { name } of cluster.brokers) if (name !== learner.name) cluster.crash(name, { silent: true });
  await cluster.world.run(7000);

  const copied = learner.service!.core.store.log.maxOffset();
  const firstLost = sends.find(({ end }) => end > copied)!;
  const expectLossIsCovered = async (): Promise<void> => {
    const earlyMs = firstLost.startMs - (await reportedMs());
    expect(earlyMs).toBeGreaterThanOrEqual(0);
    expect(earlyMs).toBeLessThan(200);
    expect(behindMs()).toBeGreaterThanOrEqual(clock.wallMs() - firstLost.startMs);
  };
  await expectLossIsCovered();
  // The transfer ended within a record.
  allowErrorLogs(TORN_RECORD);
  cluster.restart(learner.name);
  await cluster.world.run(5000);
  await expectLossIsCovered();
});
