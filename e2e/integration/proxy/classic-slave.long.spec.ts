import { Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, signWith, type OutgoingRequest } from '@batonmq/remoting';
import { Pair } from '../broker-ha/classic/pair';
import { createProxy } from '../support/proxied-run';
import { A, consumerGroup, heartbeat, pull, send, topic } from '../support/relayed-cluster';

const USER = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const innerClientAuthenticationCredentials = JSON.stringify(USER);
const BROKER_ACCESS = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  haTrustedAddresses: '0.0.0.0/0',
  innerClientAuthenticationCredentials,
};

it.each([
  ['without access control', {}, {}],
  ['with access control', BROKER_ACCESS, { authenticationEnabled: true, innerClientAuthenticationCredentials }],
  ['with access control at the brokers only', BROKER_ACCESS, {}],
])('a consumer behind a proxy starts at a classic slave while the master is down, %s', async (_, keys, proxyKeys) => {
  const pair = new Pair(1, { slaveReadEnable: 'true', ...keys });
  const { cluster } = pair;
  await pair.start();
  const { nameServer } = createProxy(cluster, 'proxy', proxyKeys);
  const host = cluster.client('application');
  const client = new RemotingClient(host, {
    sign: keys === BROKER_ACCESS ? signWith(host.checksums, USER) : undefined,
  });
  const call = (request: OutgoingRequest, address = nameServer) =>
    pair.wait('a response', client.invoke(address, request, 3000));

  const queue = { consumerGroup, topic, queueId: 0, bname: A };
  const master = pair.node('master');
  const header = { topic, defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
  await call({ code: Requests.UpdateAndCreateTopic.code, header }, master.address);
  await call(Requests.UpdateAndCreateSubscriptionGroup.request({}, { groupName: consumerGroup }), master.address);
  await cluster.world.run(2000);
  expect((await call(send(A))).code).toBe(ResponseCode.SUCCESS);
  await cluster.world.run(15_000);
  cluster.kill(master.name);
  await cluster.world.run(6000);

  const start = [
    heartbeat(),
    Requests.GetConsumerListByGroup.request({ consumerGroup }),
    Requests.GetMaxOffset.request(queue),
    pull(A),
    Requests.UpdateConsumerOffset.request({ ...queue, commitOffset: 1 }),
  ];
  for (const request of start) expect([request.code, (await call(request)).code]).toEqual([request.code, 0]);
  expect((await call(Requests.QueryConsumerOffset.request(queue))).extFields).toMatchObject({ offset: '1' });
  expect((await call(send(A))).code).toBe(ResponseCode.SYSTEM_ERROR);
});
