import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group, coreOf } from '../../support/metadata-group';

const TWO_COPIES = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };

const createGroup = (group: Group, groupName: string) =>
  group.call(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName });

const logEndOf = (group: Group): number => coreOf(group.master).store.log.maxOffset();

async function killSlave(group: Group): Promise<Group['slave']> {
  const { slave } = group;
  slave.kill();
  await group.until(() => coreOf(group.master).group.hasEligibleReplicas?.() === true);
  return slave;
}

describe('a master with an eligible replica', () => {
  let group: Group;
  beforeEach(async () => {
    group = await Group.start({ ...TWO_COPIES });
    await group.consume(2);
    // The period in which a new master holds writes is over.
    await group.cluster.world.run(3000);
  });

  it.each<[string, number, Record<string, string | number>, object | undefined]>([
    ['a new group', RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: 'shipping' }],
    [
      'more queues',
      RequestCode.UPDATE_AND_CREATE_TOPIC,
      { topic: 'Orders', readQueueNums: 2, writeQueueNums: 2, perm: 6 },
      undefined,
    ],
    ['a deletion', RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' }, undefined],
    ['a new user', RequestCode.AUTH_CREATE_USER, { username: 'ann' }, { password: 'secret' }],
    [
      'a reset',
      RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
      { topic: 'Orders', group: 'billing', timestamp: 0 },
      undefined,
    ],
  ])('rejects %s without writing anything, and names the ways out', async (_, code, header, body) => {
    await killSlave(group);
    const logEnd = logEndOf(group);

    const response = await group.call(code, header, body);

    expect(response.code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(response.remark).toContain('start a replica');
    expect(response.remark).toContain(`updateBrokerConfig -b ${group.master.address} -k minInSyncReplicas -v 1`);
    expect(logEndOf(group)).toBe(logEnd);
  });

  it('is succeeded by that replica, although a change was attempted', async () => {
    const slave = await killSlave(group);
    await createGroup(group, 'shipping');
    await group.cluster.world.run(1000);

    group.master.kill();
    slave.start();

    await group.until(() => group.master === slave);
    expect(await group.read('Orders')).toEqual(['m0', 'm1']);
  });

  it('accepts a change as soon as minInSyncReplicas is lowered', async () => {
    await killSlave(group);

    await group.must(RequestCode.UPDATE_BROKER_CONFIG, {}, 'minInSyncReplicas=1');

    expect((await createGroup(group, 'shipping')).code).toBe(0);
  });

  it('keeps a change that it has written waiting, until the replica is back', async () => {
    const { master, slave, cluster } = group;
    cluster.partition([master.name], [slave.name]);
    expect((await createGroup(group, 'shipping')).remark).toContain('may take effect');
    await killSlave(group);
    await cluster.world.run(5000);
    expect(coreOf(master).group.hasEligibleReplicas?.()).toBe(true);
    expect(coreOf(master).groups.table.confirmed.has('shipping')).toBe(false);

    cluster.heal();
    slave.start();

    await group.until(() => coreOf(master).groups.table.confirmed.has('shipping'));
  });

  it('serves consumers, also those of a group that it creates automatically', async () => {
    await killSlave(group);
    const pull = { topic: 'Orders', queueId: 0, queueOffset: 0, maxMsgNums: 32, sysFlag: 4, commitOffset: 0 };
    const subscription = { consumerGroup: 'newcomer', subscription: '*', subVersion: 0 };

    await group.must(RequestCode.PULL_MESSAGE, { ...pull, ...subscription });
    await group.commit(1);

    expect(group.offset()).toBe(1);
    expect(coreOf(group.master).group.hasEligibleReplicas?.()).toBe(true);
  });
});

it('a master with a slave and an eligible replica still corrects an offset beyond the end of a queue', async () => {
  const group = await Group.start({ ...TWO_COPIES, minInSyncReplicas: '3' }, 3);
  await group.send('Orders', 'only');
  await killSlave(group);

  expect((await group.pull('Orders', 100)).code).toBe(ResponseCode.PULL_OFFSET_MOVED);
  expect(coreOf(group.master).group.hasEligibleReplicas?.()).toBe(true);
});

it('a new master holds a change until a slave has rejoined', async () => {
  const group = await Group.start({ ...TWO_COPIES }, 3);
  const { cluster, master: former } = group;
  const [one = '', other = ''] = cluster.brokers.filter((node) => node !== former).map(({ name }) => name);
  cluster.world.slowLink(one, other, 50);
  former.kill();
  await group.until(() => cluster.master?.service?.role.isMaster === true);
  expect(coreOf(group.master).group.canAccept()).toBe('not-enough-in-sync');

  expect((await createGroup(group, 'shipping')).code).toBe(0);
});

it('the first master of a group accepts a change at once, before it has a slave', async () => {
  const group = new Group({ ...TWO_COPIES });
  const { nameServers, controllers, brokers, world } = group.cluster;
  for (const node of [...nameServers, ...controllers, ...brokers.slice(0, 1)]) node.start();
  await group.until(() => brokers[0]?.service?.role.isMaster === true);
  expect(coreOf(group.master).group.canAccept()).toBe('not-enough-in-sync');
  const sentMs = world.now();

  expect((await createGroup(group, 'shipping')).code).toBe(0);
  expect(world.now() - sentMs).toBeLessThan(500);
});
