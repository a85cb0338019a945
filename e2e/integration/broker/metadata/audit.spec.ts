import { RemotingClient, RequestCode, signWith, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { Group, coreOf } from '../../support/metadata-group';
import { settle } from '../../support/raw-client';

const ADMIN = { accessKey: 'admin', secretKey: 'admin-secret' };

it('writes one record per change, with its original user and without secrets, and none for routine traffic', async () => {
  const group = new Group({
    authenticationEnabled: 'true',
    authorizationEnabled: 'true',
    innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"cluster-secret"}',
    initAuthenticationUser: '{"username":"admin","password":"admin-secret"}',
  });
  const { cluster } = group;
  await cluster.start();
  const logs = [group.master, group.slave].map((node) => jest.spyOn(coreOf(node).host.log, 'info'));
  const office = cluster.client('office');
  const client = new RemotingClient(office, { sign: signWith(office.checksums, ADMIN) });
  const atSlave = (request: OutgoingRequest) => settle(cluster, client.invoke(group.slave.address, request, 10_000));
  const forged = { batonSentBy: 'another', batonBornAt: '192.0.2.1:1' };

  group.signAs(ADMIN);
  await group.createTopic('Orders');
  expect(await group.send('Orders', 'routine')).toBe(0);
  await group.pull('Orders', 0);
  await cluster.world.run(11_000);
  await atSlave({
    code: RequestCode.AUTH_CREATE_USER,
    header: { username: 'ann', ...forged },
    body: writeJson({ password: 'secret' }),
  });
  await atSlave({ code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body: writeJson({ groupName: 'billing' }) });
  await atSlave({ code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic: 'Orders', ...forged } });
  await group.call(RequestCode.UPDATE_BROKER_CONFIG, forged, 'fileReservedTime=1\nmaxMessageSize=\\\n  secret');

  const records = logs.flatMap(({ mock }) => mock.calls.map(([fields]) => fields)).filter(({ audit }) => audit);
  const forwardedFor = expect.stringContaining(`${office.machine.address}:`);
  expect(records).toMatchObject([
    { user: 'admin', action: 'UPDATE_AND_CREATE_TOPIC', resource: 'Topic:Orders', result: 'SUCCESS' },
    { user: 'admin', action: 'AUTH_CREATE_USER', resource: 'User:ann', result: 'SUCCESS', forwardedFor },
    { user: 'admin', action: 'UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', resource: 'Group:billing', forwardedFor },
    { user: 'admin', action: 'DELETE_TOPIC_IN_BROKER', resource: 'Topic:Orders', result: 'SUCCESS', forwardedFor },
    { user: 'admin', audit: 'failed', details: { settings: ['fileReservedTime=1', 'maxMessageSize'] } },
  ]);
  expect(JSON.stringify(records)).not.toContain('secret');
});
