import { LocalCluster } from 'batonmq';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, ResponseCode, signWith } from '@batonmq/remoting';
import { AdminQueries } from '../../harness/admin-queries';
import { eventually } from '../../harness/deadline';
import { grpcCall } from '../../harness/grpc-calls';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const admin = { accessKey: 'admin', secretKey: 'secret' };
const quiet = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
const ACCESS = {
  authenticationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(admin),
};
const POLICIES = [
  {
    policyType: 'Custom',
    entries: [
      { resource: 'Topic:orders', actions: ['Pub', 'Sub'], decision: 'Allow' },
      { resource: 'Group:tellers', actions: ['Sub'], decision: 'Allow' },
    ],
  },
];

describe('5.x clients on a cluster with access control', () => {
  let directory: string;
  let cluster: LocalCluster;
  const host = nodeHost(silentLog);
  const operator = new RemotingClient(host, { sign: signWith(host.checksums, admin) });
  const queries = new AdminQueries();

  const invoke = async (code: number, header: Record<string, string>, body?: object): Promise<void> => {
    const { address } = await cluster.masterNode();
    const request = { code, header, ...(body && { body: Buffer.from(JSON.stringify(body)) }) };
    expect(await operator.invoke(address, request, 5000)).toMatchObject({ code: ResponseCode.SUCCESS });
  };

  beforeAll(async () => {
    directory = await temporaryDirectory('grpc-access');
    const initAuthenticationUser = JSON.stringify({ username: 'admin', password: 'secret' });
    const brokerProperties = { ...ACCESS, authorizationEnabled: 'true', initAuthenticationUser };
    const options = { directory, nameServers: 1, brokers: 1, brokerProperties, proxy: true, proxyProperties: ACCESS };
    cluster = new LocalCluster(options);
    await cluster.start();
    for (const topic of ['orders', 'secrets']) {
      const queues = { readQueueNums: '1', writeQueueNums: '1', perm: '6' };
      await invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic, defaultTopic: 'TBW102', ...queues });
      await eventually(30_000, `a route to ${topic}`, () => queries.hasRoute(cluster.namesrvAddress, topic));
    }
    const username = 'teller';
    await invoke(RequestCode.AUTH_CREATE_USER, { username }, { username, password: 'pw', userType: 'Normal' });
    const subject = 'User:teller';
    await invoke(RequestCode.AUTH_CREATE_ACL, { subject }, { subject, policies: POLICIES });
  }, 120_000);

  afterAll(async () => {
    await Promise.all([operator.stop(), queries.stop()]);
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  }, 60_000);

  it('need a user at the remoting port, too', async () => {
    const endpoint = (cluster.grpcEndpoint ?? '').replace(/\d+$/, (port) => String(Number(port) + 1));
    const route = (user?: typeof admin) => grpcCall(endpoint, 'QueryRoute', { topic: { name: 'orders' } }, user);
    expect([await route(), await route(admin)]).toEqual([40100, 20000]);
  });

  it('are allowed or denied according to their ACLs', async () => {
    const endpoints = cluster.grpcEndpoint ?? '';
    const teller = {
      endpoints,
      namespace: '',
      logger: quiet,
      sessionCredentials: { accessKey: 'teller', accessSecret: 'pw' },
    };
    const producer = new Producer({ ...teller, topics: ['orders'] });
    const subscriptions = new Map([['orders', '*']]);
    const consumer = new SimpleConsumer({ ...teller, consumerGroup: 'tellers', subscriptions, awaitDuration: 5000 });
    await producer.startup();
    await consumer.startup();
    await producer.send({ topic: 'orders', body: Buffer.from('mine') });
    const [message] = await eventually(30_000, 'the message', async () => {
      const messages = await consumer.receive(1);
      return messages.length > 0 && messages;
    });
    expect(String(message?.body)).toBe('mine');
    if (message !== undefined) await consumer.ack(message);
    const forbidden = producer.send({ topic: 'secrets', body: Buffer.from('x') });
    await expect(forbidden).rejects.toThrow(/40300.*teller has no permission.*secrets/);
    // Use a raw call: the Node.js client leaks a timer when its startup fails.
    const settings = { subscription: { group: { name: 'bankers' } } };
    expect(await grpcCall(endpoints, 'Telemetry', { settings }, { accessKey: 'teller', secretKey: 'pw' })).toBe(40300);
    await consumer.shutdown();
    await producer.shutdown();
  }, 90_000);
});
