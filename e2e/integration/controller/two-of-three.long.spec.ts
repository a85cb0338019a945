import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { Group, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/raw-client';

const DEFAULTS = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
const TWO = { ...DEFAULTS, inSyncReplicas: '2', minInSyncReplicas: '2' };

async function started(keys: Record<string, string>) {
  // A lost packet is sent again later than these tests allow for a failover.
  const group = await Group.start(keys, { brokers: 3, pace: 'default', network: { lossRate: 0 } });
  const { cluster, master } = group;
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await group.inSync(3);
  const idOf = (node: BrokerNode): number => node.service!.core.role.replicaId;
  // Among equal heartbeats, the lower id is elected.
  const [first, second] = cluster.brokers.filter((node) => node !== master).sort((a, b) => idOf(a) - idOf(b));
  const controllers = cluster.controllers.map(({ name }) => name);
  await cluster.world.run(2500);
  return { group, cluster, world: cluster.world, master, first: first!, second: second!, controllers };
}

it.each([
  ['inSyncReplicas=2', TWO],
  ['default settings', DEFAULTS],
])('with %s, the slave with the longer log takes over, whatever the last heartbeats said', async (_name, keys) => {
  const { group, cluster, world, master, first, second } = await started(keys);
  world.partition([master.name], [first.name]);
  await group.send('Orders', 5);
  await world.run(10);
  master.kill();
  await cluster.until('a successor', 150, () => cluster.master !== undefined);
  expect([cluster.master === second, group.count('Orders')]).toEqual([true, 10]);
});

it('a broker that is elected at its own request reports its log end, so that it can confirm', async () => {
  const { group, cluster, world, master, first, second } = await started(DEFAULTS);
  await settle(cluster, master.service!.store.log.sync());
  // The controller must see the slaves die first, or it elects one. The master must not, or it shrinks the set.
  world.partition([master.name], [first.name, second.name]);
  first.kill();
  second.kill();
  await world.run(10);
  master.crash();
  world.heal();
  await world.run(1000);
  master.start();
  await cluster.until('the group has no master', 5000, () => cluster.groupState()?.masterBrokerId === undefined);
  first.start();
  second.start();
  await cluster.until('a successor', 1000, () => cluster.master !== undefined);
  expect(group.count('Orders')).toBe(5);
});

describe('with inSyncReplicas=2 of three', () => {
  it('a partition that leaves the master with one slave elects nobody and loses nothing', async () => {
    const { group, cluster, world, master, first, second, controllers } = await started(TWO);
    allowErrorLogs(/could not be accepted/);
    world.partition([master.name, second.name], [first.name, ...controllers]);
    await group.send('Orders', 5);
    for (let seconds = 0; seconds < 30; seconds++) {
      await world.run(1000);
      expect(first.service!.core.role.isMaster).toBe(false);
    }
    world.heal();
    await group.inSync(3);
    await cluster.until('a master serves', 20_000, () => cluster.master !== undefined);
    expect(group.count('Orders')).toBe(10);
  });

  it('an election that cannot get its reports lets the slaves acknowledge the old master again', async () => {
    const { group, cluster, world, master, first, second, controllers } = await started(TWO);
    allowErrorLogs(/could not be accepted/);
    const { masterEpoch } = cluster.groupState()!;
    world.partition([master.name], controllers);
    await cluster.until('an election', 5000, () => cluster.groupState()!.masterEpoch > masterEpoch);
    world.partition([second.name], controllers);
    await world.run(40_000);
    expect(first.service!.core.role).toMatchObject({ current: 'slave', masterAddress: master.address });
    const header = { a: 'shop', b: 'Orders', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
    expect(await group.invoke(RequestCode.SEND_MESSAGE_V2, header, 'm', master.address)).toMatchObject({ code: 0 });
  });

  it('a member leaves the set only when another has the copies that it acknowledged', async () => {
    const { group, cluster, world, master, first, second } = await started(TWO);
    world.partition([master.name], [first.name]);
    await group.send('Orders', 5);
    second.kill();
    await world.run(200);
    master.kill();
    await world.run(5000);
    expect(cluster.master).toBeUndefined();
    second.start();
    await cluster.until('a successor', 20_000, () => cluster.master !== undefined);
    expect(group.count('Orders')).toBe(10);
  });

  it('consumers see only what two replicas have', async () => {
    const { group, world, master, first, second } = await started({ ...TWO, slaveTimeout: '500' });
    world.partition([master.name], [first.name, second.name]);
    expect((await group.trySend('Orders', {})).code).not.toBe(0);
    expect(group.count('Orders')).toBe(5);
  });
});
