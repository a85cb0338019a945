import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { settle } from '../../support/raw-client';
import { Group, METADATA_TOPIC, coreOf } from '../../support/metadata-group';

const CLUSTER = { accessKey: 'cluster', secretKey: 'secret' };
const ACL = { authenticationEnabled: 'true', authorizationEnabled: 'true' };
const credentials = () => ({ innerClientAuthenticationCredentials: JSON.stringify(CLUSTER) });

it('replaces the key when a rolling restart enables access control', async () => {
  const group = await Group.start(credentials());
  await group.createUser('ann');
  const secrets = () => [group.master, group.slave].map((node) => coreOf(node).metadata.key?.secret);
  const [before] = secrets();
  Object.assign(group.properties, ACL);
  for (const node of [group.slave, group.master]) {
    await settle(group.cluster, node.stop());
    node.start();
    await group.inSync();
  }
  const [after] = secrets();
  expect(after).not.toBe(before);
  expect(secrets()).toEqual([after, after]);
  group.signAs(CLUSTER);
  await group.createUser('bob');
  await group.failOver();
  expect([await group.hasUser('ann'), await group.hasUser('bob')]).toEqual([true, true]);
});

it('closes snapshots and replicated state to a normal user with all permissions', async () => {
  const group = new Group({ ...credentials(), ...ACL, autoCreateTopicEnable: 'true' });
  await group.cluster.start();
  group.signAs(CLUSTER);
  await group.createUser('ann');
  const entries = [{ resource: '*', actions: ['All'], decision: 'Allow' }];
  await group.must(RequestCode.AUTH_CREATE_ACL, { subject: 'User:ann' }, { policies: [{ entries }] });
  group.signAs({ accessKey: 'ann', secretKey: 'password-of-ann' });
  expect(await group.send('Orders', 'allowed')).toBe(0);
  const snapshot = await group.call(RequestCode.GET_ALL_TOPIC_CONFIG, { batonMetadata: 'snapshot' });
  expect(snapshot.code).toBe(ResponseCode.NO_PERMISSION);
  for (const topic of [METADATA_TOPIC, 'rmq_sys_QUEUE_LOCKS', 'rmq_sys_POP_ORDER_INFO']) {
    expect(await group.send(topic, 'x')).toBe(ResponseCode.NO_PERMISSION);
    expect((await group.pull(topic, 0)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    await expect(group.createTopic(topic)).rejects.toThrow('system topic');
    await expect(group.deleteTopic(topic)).rejects.toThrow('cannot be deleted');
  }
});
