import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group, coreOf } from '../../support/metadata-group';

type Change = readonly [code: number, header: Record<string, string | number | boolean>, body?: object];

const HA_PORT = 10_912;
const SECURED = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"cluster-secret"}',
};

const QUEUES = { readQueueNums: 2, writeQueueNums: 2, perm: 6 };
const POLICY = { policies: [{ entries: [{ resource: 'Topic:Orders', actions: ['Pub'], decision: 'Allow' }] }] };
const MAPPING = { topic: 'Static', bname: 'broker-a', epoch: 1, totalQueues: 1, hostedQueues: {} };
const CREATE_GROUP: Change = [RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: 'shipping' }];

/** The life cycles of topics, groups, users and policies. */
const CHANGES: readonly Change[] = [
  [RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'Batches', ...QUEUES, attributes: '+queue.type=BatchCQ' }],
  [RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'Batches', ...QUEUES, attributes: '-message.type' }],
  [RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, { topicConfigList: [{ topicName: 'Listed', ...QUEUES }] }],
  [RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, { topic: 'Static', ...QUEUES }, MAPPING],
  CREATE_GROUP,
  [RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, {}, { groupConfigList: [{ groupName: 'listed' }] }],
  [RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN, { group: 'shipping', topic: 'Listed', readable: false }],
  [RequestCode.AUTH_CREATE_USER, { username: 'ann' }, { password: 'secret' }],
  [RequestCode.AUTH_UPDATE_USER, { username: 'ann' }, { password: 'another' }],
  [RequestCode.AUTH_CREATE_ACL, { subject: 'User:ann' }, POLICY],
  [RequestCode.AUTH_UPDATE_ACL, { subject: 'User:ann' }, POLICY],
  [RequestCode.AUTH_DELETE_ACL, { subject: 'User:ann', resource: 'Topic:Orders' }],
  [RequestCode.AUTH_DELETE_USER, { username: 'ann' }],
  [RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'shipping', cleanOffset: true }],
  [RequestCode.DELETE_SUBSCRIPTION_GROUP_LIST, {}, { groupNameList: ['listed'] }],
  [RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Batches' }],
  [RequestCode.DELETE_TOPIC_IN_BROKER_LIST, {}, { topicList: ['Listed'] }],
];

async function classicPair(): Promise<Group> {
  const group = new Group({ enableControllerMode: 'false' });
  const { cluster, properties } = group;
  cluster.nameServers[0]?.start();
  for (const [id, brokerRole] of ['ASYNC_MASTER', 'SLAVE'].entries()) {
    Object.assign(properties, { brokerRole, brokerId: String(id) });
    cluster.brokers[id]?.start();
    await group.until(() => cluster.brokers[id]?.service?.core.metadata.key !== undefined);
  }
  return group;
}

describe.each([
  ['with a controller', () => Group.start()],
  ['in classic mode', classicPair],
])('a slave %s', (_, start) => {
  it.each(['first', 'last'])('passes each change to its master, if a tool asks it %s', async (turn) => {
    const group = await start();
    const { master, slave } = group;

    for (const [code, header, body] of CHANGES) {
      for (const node of turn === 'first' ? [slave, master] : [master, slave]) {
        const logEnd = coreOf(master).store.log.maxOffset();
        const response = await group.callAt(node, code, header, body);
        expect([code, response.code, response.remark]).toEqual([code, 0, undefined]);
        expect(coreOf(master).store.log.maxOffset()).toBeGreaterThan(logEnd);
      }
    }
  });

  it('reports no success without a master, and changes nothing', async () => {
    const group = await start();
    const { master, slave, cluster } = group;
    for (const node of [...cluster.controllers, master]) node.kill();

    expect((await group.callAt(slave, ...CREATE_GROUP)).code).toBe(ResponseCode.SERVICE_NOT_AVAILABLE);
    expect(coreOf(slave).groups.get('shipping')).toBeUndefined();
  });
});

it('a slave waits for a master that waits for a silent name server', async () => {
  const group = await Group.start();
  group.cluster.partition([group.master.name], ['namesrv-1']);

  const response = await group.callAt(group.slave, RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'Late', ...QUEUES });

  expect(response.code).toBe(0);
});

it('a slave checks the rights of the user before it signs a change as the cluster', async () => {
  const group = new Group({ ...SECURED });
  await group.cluster.start();
  group.signAs({ accessKey: 'cluster', secretKey: 'cluster-secret' });
  await group.createUser('shop');
  await group.cluster.world.run(100);
  group.signAs({ accessKey: 'shop', secretKey: 'password-of-shop' });
  const logEnd = coreOf(group.master).store.log.maxOffset();

  for (const [code, header, body] of CHANGES) {
    const response = await group.callAt(group.slave, code, header, body);
    expect([code, response.code]).toEqual([code, ResponseCode.NO_PERMISSION]);
  }
  expect(coreOf(group.master).store.log.maxOffset()).toBe(logEnd);
});

describe('a master checks the user again, because a slave that does not replicate misses', () => {
  const CLUSTER = { accessKey: 'cluster', secretKey: 'cluster-secret' };
  const OPERATOR = { accessKey: 'ann', secretKey: 'password-of-ann' };
  const MAY_CREATE = { policies: [{ entries: [{ resource: 'Group:*', actions: ['Create'], decision: 'Allow' }] }] };

  it.each<[string, Change]>([
    ['a deletion', [RequestCode.AUTH_DELETE_USER, { username: 'ann' }]],
    ['a suspension', [RequestCode.AUTH_UPDATE_USER, { username: 'ann' }, { userStatus: 'disable' }]],
    ['a removed policy', [RequestCode.AUTH_DELETE_ACL, { subject: 'User:ann' }]],
  ])('%s', async (_, revocation) => {
    const group = new Group({ ...SECURED });
    const { cluster } = group;
    await cluster.start();
    const { master, slave } = group;
    group.signAs(CLUSTER);
    await group.createUser('ann');
    await group.must(RequestCode.AUTH_CREATE_ACL, { subject: 'User:ann' }, MAY_CREATE);
    await cluster.world.run(100);
    group.signAs(OPERATOR);
    expect((await group.callAt(slave, ...CREATE_GROUP)).code).toBe(0);

    cluster.world.blockPort(master.name, HA_PORT);
    await group.until(() => coreOf(master).role.inSync.length === 1);
    group.signAs(CLUSTER);
    await group.must(...revocation);
    group.signAs(OPERATOR);
    const logEnd = coreOf(master).store.log.maxOffset();
    const warnings = jest.spyOn(coreOf(master).host.log, 'warn');

    expect((await group.callAt(slave, ...CREATE_GROUP)).code).toBe(ResponseCode.NO_PERMISSION);
    expect(warnings).toHaveBeenCalledWith(expect.objectContaining({ user: 'ann' }), 'request denied');
    expect(coreOf(master).store.log.maxOffset()).toBe(logEnd);
  });
});
