import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

const HUNG_MS = 40_000;

async function withHungMaster(keys: Record<string, string>, brokers: number): Promise<Group> {
  const group = await Group.start({ fileReservedTime: '72', ...keys }, { brokers, pace: 'default' });
  await group.send('Orders');
  group.master.machine.disk.hangSyncs(group.cluster.world.now() + HUNG_MS);
  await group.send('Orders');
  return group;
}

it.each<Record<string, string>>([
  { minInSyncReplicas: '2' },
  { allAckInSyncStateSet: 'false' },
  { allAckInSyncStateSet: 'false', inSyncReplicas: '2' },
])('a master whose sends wait for a sync hands over, and forwards its clients: %j', async (keys) => {
  allowErrorLogs(/stepping down .*the disk has not responded/);
  const group = await withHungMaster(keys, 3);
  const { cluster, master, slave } = group;
  slave.start();
  await cluster.world.run(100);
  expect(await group.trySend('Orders', {})).toMatchObject({ code: 12 });
  expect(cluster.master).toBe(master);
  await cluster.until('another master', 3000, () => ![master, undefined].includes(cluster.master));
  await cluster.world.run(5000);
  await group.send('Orders', 1, {}, { address: master.address });
  await group.inSync(3);
  expect(group.count('Orders')).toBe(4);
});

it('a slave whose sync hangs does not hold up the sends after a failover', async () => {
  const group = await Group.start({}, { brokers: 3, pace: 'default' });
  const { cluster } = group;
  await group.send('Orders');
  await cluster.world.run(1500);
  cluster.brokers
    .find(({ name }) => cluster.brokerIdOf(name) === 3)!
    .machine.disk.hangSyncs(cluster.world.now() + HUNG_MS);
  group.master.kill();
  await cluster.world.run(300);
  await group.send('Orders', 3);
});

it('a master that an adoption has made the only member keeps its role', async () => {
  const group = await withHungMaster({}, 3);
  const { cluster, master } = group;
  cluster.loseStore('controller-1');
  cluster.restart('controller-1');
  await group.inSync(1);
  for (let count = 0; count < 4; count++) await group.trySend('Orders', {});
  expect(cluster.groupState()?.masterBrokerId).toBe(cluster.brokerIdOf(master.name));
});

it('a master without a healthy member keeps its role, and warns', async () => {
  const group = await withHungMaster({}, 2);
  const { cluster } = group;
  group.slave.kill();
  await cluster.world.run(10_000);
  expect(await group.trySend('Orders', {})).toMatchObject({ code: 12 });
  expect(cluster.world.trace.join('\n')).toContain('no healthy member can take over');
  await cluster.world.run(HUNG_MS);
  await group.send('Orders');
  expect(cluster.groupState()?.masterEpoch).toBe(1);
});

it('a sync that no send waits for causes no election, and an administrative change blames the disk', async () => {
  const group = await withHungMaster({}, 2);
  const { remark } = await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"readers"}');
  expect(remark).toContain("the master's disk");
  await group.cluster.world.run(20_000);
  await group.send('Orders');
  expect(group.cluster.groupState()?.masterEpoch).toBe(1);
});
