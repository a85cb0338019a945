import { Admin } from '@batonmq/admin';
import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { Group, removeFiles, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/traffic';

const ACK_RULES = [{ allAckInSyncStateSet: 'true' }, { allAckInSyncStateSet: 'false' }];
const CONTROLLER = 'controller-1';

let group: Group;
let admin: Admin;

/** A group with five messages, of which a consumer has committed three. */
async function start(keys: Record<string, string>, brokers = 2): Promise<void> {
  group = await Group.start({ fileReservedTime: '72', ...keys }, { brokers, pace: 'default' });
  const { cluster } = group;
  admin = new Admin({
    host: cluster.client('admin'),
    nameServers: cluster.namesrvAddress,
    controllers: cluster.controllerAddress,
  });
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"readers"}');
  const commit = { consumerGroup: 'readers', topic: 'Orders', queueId: '0', commitOffset: '3' };
  await group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
  await cluster.world.run(12_000);
}

function loseController(): void {
  group.cluster.loseStore(CONTROLLER);
  group.cluster.restart(CONTROLLER);
}

function replaceDisk(node: BrokerNode): void {
  node.crash({ silent: true });
  removeFiles(node, '/', (name) => name === 'store');
}

function expectIntact({ service }: BrokerNode): void {
  const { topics, offsets, store } = service!.core;
  expect(topics.get('Orders')).toBeDefined();
  expect(offsets.query('Orders', 'readers', 0)).toBe(3);
  expect(store.maxOffsetInQueue('Orders', 0)).toBe(5);
}

const elect = (brokerId: number) => settle(group.cluster, admin.electMaster('DefaultCluster', 'broker-a', brokerId));

describe.each(ACK_RULES)("the controller's state and the master's disk are lost, with %j", (keys) => {
  beforeEach(() => start(keys));

  it.each(['keeps running', 'restarts'])('the empty broker founds no group while the survivor %s', async (how) => {
    const { cluster, master, slave } = group;
    const survivorId = cluster.brokerIdOf(slave.name)!;
    replaceDisk(master);
    loseController();
    master.start();
    if (how === 'restarts') slave.start();
    await cluster.world.run(25_000);
    expect(cluster.master).toBeUndefined();
    const preview = admin.controllers.previewElection('broker-a').catch((error: Error) => error.message);
    expect(await settle(cluster, preview)).toContain(`-bn broker-a -b ${survivorId} --unclean`);

    await elect(survivorId);
    await group.inSync(2);
    await cluster.world.run(2000);
    cluster.brokers.forEach(expectIntact);
  });

  it.each(['cut off', 'down'])('a survivor that was %s keeps everything, and can be brought back', async (how) => {
    allowErrorLogs(/role change failed/);
    const { cluster, master, slave } = group;
    const survivorId = cluster.brokerIdOf(slave.name)!;
    if (how === 'down') slave.kill();
    else cluster.partition([slave.name], [CONTROLLER]);
    replaceDisk(master);
    loseController();
    master.start();
    await group.inSync(1);
    cluster.world.machine('client').resetConnections([master.name]);
    await cluster.world.run(10);
    await group.send('Other', 20);
    await cluster.world.run(12_000);
    cluster.heal();
    if (how === 'down') slave.start();
    await cluster.world.run(25_000);
    expectIntact(slave);

    replaceDisk(master);
    const clean = { clusterName: 'DefaultCluster', brokerName: 'broker-a', isCleanLivingBroker: 'true' };
    expect(await group.invoke(RequestCode.CLEAN_BROKER_DATA, clean, '', cluster.controllerAddress)).toMatchObject({
      code: 0,
    });
    await cluster.world.run(3000);
    await elect(survivorId);
    master.start();
    await group.inSync(2);
    await cluster.world.run(2000);
    cluster.brokers.forEach(expectIntact);
  });
});

it.each(ACK_RULES)('a replica that an adoption has missed truncates no confirmed message, with %j', async (keys) => {
  await start(keys);
  const { cluster, master, slave } = group;
  const laggingId = cluster.brokerIdOf(slave.name)!;
  slave.kill();
  await group.inSync(1);
  await group.send('Orders', 5);
  await settle(cluster, master.stop());
  loseController();
  slave.start();
  await cluster.world.run(5000);
  await elect(laggingId);
  await group.inSync(1);
  await group.send('Orders');
  // A second adoption must not make the first one look like an ordinary failover.
  loseController();
  await group.inSync(1);
  master.start();
  await cluster.world.run(15_000);
  expect(master.service!.role.current).toBe('slave');
  expect(master.service!.store.maxOffsetInQueue('Orders', 0)).toBe(10);
});

it('an adopted group compares logs in a failover, although a slave has never registered again', async () => {
  await start({ allAckInSyncStateSet: 'false', inSyncReplicas: '2' }, 3);
  const { cluster, master } = group;
  const [lagging, paused] = cluster.brokers.filter((node) => node !== master) as [BrokerNode, BrokerNode];
  cluster.partition([lagging.name], [CONTROLLER]);
  loseController();
  await group.inSync(2);
  cluster.heal();
  await group.inSync(3);
  await cluster.world.run(6000);
  const replicas = cluster.controllers[0]!.service!.groups.get('broker-a')!.replicas;
  expect([...replicas.values()].map(({ ackReplicas }) => ackReplicas)).toEqual([2, 2, 2]);

  cluster.partition([lagging.name], [master.name]);
  await group.send('Orders', 3);
  paused.machine.freeze(500);
  master.kill();
  await group.inSync(2);
  expect(group.count('Orders')).toBe(8);
});

it('a serving master whose own registration causes the adoption is not taken for a restarted one', async () => {
  await start({});
  const { cluster, master, slave } = group;
  cluster.partition([slave.name], [CONTROLLER]);
  loseController();
  await cluster.world.run(10_000);

  const { elections } = await settle(cluster, admin.controllers.history('broker-a'));
  expect(elections.map(({ cause }) => cause)).toEqual(['adopted']);
  expect(cluster.master).toBe(master);
});

it('a group that is founded does not end the adoption of another one', async () => {
  const cluster = Group.cluster({}, { pace: 'default' });
  const others = cluster.addReplicaGroup('broker-b', 2);
  group = await Group.of(cluster);
  await cluster.world.run(2000);
  cluster.brokers.forEach(replaceDisk);
  loseController();
  for (const node of [...others, ...cluster.brokers]) node.start();
  await cluster.until('broker-b has a master', 20_000, () => others.some(({ service }) => service?.role.isMaster));
});

it('a new cluster has a master within 2 s of having a controller leader', async () => {
  const cluster = Group.cluster({}, { pace: 'default' });
  for (const node of cluster.nodes) node.start();
  await cluster.until('a leader', 10_000, () => cluster.controllersAreHealthy());
  await cluster.until('a master', 2000, () => cluster.master !== undefined);
});
