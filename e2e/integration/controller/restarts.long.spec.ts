import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/raw-client';
import { Group, type BrokerNode } from '../support/replica-group';

const DEFAULTS = { allAckInSyncStateSet: 'false' };
const GUIDE = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };
const TWO_COPIES = { ...DEFAULTS, inSyncReplicas: '2', minInSyncReplicas: '2' };

beforeEach(() => allowErrorLogs(/the rest must be restored|after its last valid record|past the log end/));

/** A group with default timeouts, and five messages that every replica has synced. */
async function started(keys: Record<string, string>, brokers: number, seed = 1, controllers = 1) {
  const options = { seed, brokers, controllers, pace: 'default', network: { lossRate: 0 } } as const;
  const group = await Group.start({ fileReservedTime: '72', ...keys }, options);
  const { cluster, master } = group;
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await cluster.world.run(100);
  const sync = (node: BrokerNode): Promise<void> => settle(cluster, node.service!.store.log.sync());
  for (const node of cluster.brokers) await sync(node);
  const [first, second] = cluster.brokers.filter((node) => node !== master) as [BrokerNode, BrokerNode];
  return { group, cluster, world: cluster.world, master, first, second, sync };
}

describe('after the whole site has lost power', () => {
  it.each([
    ["the guide's settings", GUIDE],
    ['inSyncReplicas=2', TWO_COPIES],
    ['default settings', DEFAULTS],
  ])('with %s, the slave that had synced most is elected, although the master returns last', async (_name, keys) => {
    const { group, cluster, world, master, first, second, sync } = await started(keys, 3, 1, 3);
    await group.send('Orders', 5);
    await world.run(10);
    await sync(second);
    for (const node of cluster.nodes) node.crash({ silent: true });
    await world.run(30_000);
    for (const node of [...cluster.controllers, ...cluster.nameServers, first, second]) node.start();
    await world.run(5000);
    master.start();
    await cluster.until('a master', 3000, () => cluster.master !== undefined);
    await group.inSync(3);
    expect(group.count('Orders')).toBe(10);
  });
});

it('with inSyncReplicas=2, a slave that lost power does not make the lagging one sufficient', async () => {
  const { group, cluster, world, master, first, second } = await started(TWO_COPIES, 3);
  world.partition([master.name], [second.name]);
  await group.send('Orders', 20);
  first.crash();
  world.partition([master.name], [first.name]);
  await world.run(8000);
  first.start();
  await world.run(1000);
  master.kill();
  expect(await world.run(20_000, () => cluster.master !== undefined)).toBe(false);
  world.heal();
  master.start();
  await group.inSync(3);
  expect(group.count('Orders')).toBe(25);
});

it('with SYNC_FLUSH, a slave that loses power has every message that it acknowledged', async () => {
  const { group, cluster, master, first } = await started({ ...GUIDE, flushDiskType: 'SYNC_FLUSH' }, 2);
  first.machine.disk.slow(100);
  await group.send('Orders', 3);
  expect(first.service!.store.status().flushedOffset).toBe(group.store.log.maxOffset());
  for (const node of [master, first]) node.crash({ silent: true });
  first.start();
  await cluster.until('the slave is master', 20_000, () => cluster.master === first);
  expect(group.count('Orders')).toBe(8);
});

describe('with default settings, after both replicas were killed', () => {
  async function killed() {
    const all = await started(DEFAULTS, 2);
    all.world.partition([all.master.name], [all.first.name]);
    await all.group.send('Orders', 5);
    for (const node of all.cluster.nodes) node.kill();
    all.world.heal();
    await all.world.run(1000);
    for (const node of all.cluster.nodes) if (node !== all.master) node.start();
    return all;
  }

  it('the slave waits for a master that returns soon', async () => {
    const { group, world, master } = await killed();
    await world.run(8000);
    master.start();
    await group.inSync(2);
    expect(group.count('Orders')).toBe(10);
  });

  it('the slave takes over if the master stays away', async () => {
    const { cluster, first } = await killed();
    await cluster.until('the slave is master', 13_000, () => cluster.master === first);
  });
});

it("with the guide's settings, a pair that was stopped master first starts again with that broker alone", async () => {
  const { group, cluster, master, first } = await started(GUIDE, 2);
  for (const node of [master, first]) await settle(cluster, node.stop());
  master.start();
  await cluster.until('it is master', 2000, () => cluster.master === master);
  expect(group.count('Orders')).toBe(5);
});

it('the controller records what an elected master has synced, to recognize a restored store later', async () => {
  const { group, cluster, master, first } = await started(GUIDE, 2);
  const syncedOffset = group.store.log.maxOffset();
  master.kill();
  await cluster.until('the slave is master', 2000, () => cluster.master === first);
  expect(cluster.groupState()).toMatchObject({ lastMaster: { syncedOffset } });
});

describe('the last slave to leave a set that fell below minInSyncReplicas', () => {
  async function alone() {
    const all = await started(GUIDE, 2);
    all.first.kill();
    await all.group.inSync(1);
    await all.world.run(10);
    return all;
  }

  it('succeeds a master that does not return, however long that served alone', async () => {
    const { group, cluster, world, master, first } = await alone();
    expect((await group.trySend('Orders', {})).remark).toMatch(/IN_SYNC_REPLICAS_NOT_ENOUGH/);
    await world.run(70_000);
    master.kill();
    first.start();
    await cluster.until('the slave is master', 2000, () => cluster.master === first);
    expect(group.count('Orders')).toBe(5);
    master.start();
    await group.inSync(2);
  });

  it.each([false, true])(
    'succeeds a master that has served a new consumer group alone (restarted: %s)',
    async (restarts) => {
      const { group, cluster, world, master, first } = await alone();
      if (restarts) master.start();
      await world.run(3000);
      const pull = {
        consumerGroup: 'new',
        topic: 'Orders',
        queueId: '0',
        queueOffset: '0',
        maxMsgNums: '32',
        sysFlag: '4',
      };
      const rest = { commitOffset: '0', suspendTimeoutMillis: '0', subscription: '*', subVersion: '0' };
      expect(await group.invoke(RequestCode.PULL_MESSAGE, { ...pull, ...rest })).toMatchObject({ code: 0 });
      master.kill();
      first.start();
      await cluster.until('the slave is master', 2000, () => cluster.master === first);
    },
  );

  it('succeeds a master that was asked to create a topic alone', async () => {
    const { group, cluster, master, first } = await alone();
    const topic = { topic: 'Invoices', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
    expect(await group.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, topic)).toMatchObject({ code: 1 });
    master.kill();
    first.start();
    await cluster.until('the slave is master', 2000, () => cluster.master === first);
  });

  it('does not, if the operator has lowered minInSyncReplicas', async () => {
    const { group, cluster, world, master, first } = await alone();
    expect(await group.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, 'minInSyncReplicas=1')).toMatchObject({ code: 0 });
    await group.send('Orders');
    master.kill();
    first.start();
    expect(await world.run(20_000, () => cluster.master !== undefined)).toBe(false);
  });
});
