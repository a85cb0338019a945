import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { Admin } from '@batonmq/admin';
import { nodeHost, silentLog } from '@batonmq/host';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { grpcCall } from '../../harness/grpc-calls';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const inner = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const operator = { accessKey: 'admin', secretKey: 'secret' };
const KEYS = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(inner),
  initAuthenticationUser: JSON.stringify({ username: operator.accessKey, password: operator.secretKey }),
};

describe('a broker with the four keys of access control and a proxy in its process', () => {
  let directory: string;
  let cluster: LocalCluster;
  let port: number;

  beforeAll(async () => {
    directory = await temporaryDirectory('local-proxy');
    port = await freePorts(2);
    const proxyConfigPath = join(directory, 'rmq-proxy.json');
    writeFileSync(proxyConfigPath, JSON.stringify({ grpcServerPort: port }));
    cluster = new LocalCluster({
      directory: join(directory, 'cluster'),
      nameServers: 1,
      brokers: 1,
      credentials: inner,
      namesrvProperties: KEYS,
      brokerProperties: { ...KEYS, enableProxy: 'true', proxyConfigPath, operatorPort: String(port + 1) },
    });
    await cluster.start();
    const admin = new Admin({ host: nodeHost(silentLog), nameServers: cluster.namesrvAddress, credentials: inner });
    await admin.createTopic((await cluster.masterNode()).address, 'orders', 1);
    await eventually(30_000, 'a route', () => admin.hasRoute(cluster.namesrvAddress, 'orders'));
    await admin.stop();
    await eventually(30_000, 'the proxy', async () => (await fetch(`http://127.0.0.1:${port + 1}/readyz`)).ok);
  }, 120_000);

  afterAll(async () => {
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  }, 60_000);

  it('serves only known users and counts their calls', async () => {
    const systemProperties = { messageId: 'id', messageType: 1, bornTimestamp: { seconds: 1 } };
    const request = { messages: [{ topic: { name: 'orders' }, body: Buffer.from('x'), systemProperties }] };
    expect(await grpcCall(`127.0.0.1:${port}`, 'SendMessage', request, operator)).toBe(20000);
    expect(await grpcCall(`127.0.0.1:${port}`, 'SendMessage', request)).toBe(40100);
    const metrics = await (await fetch(`http://127.0.0.1:${port + 1}/metrics`)).text();
    expect(metrics).toMatch(/^rocketmq_rpc_latency\w+_count.*"grpc".*"unauthorized".* 1$/m);
    expect(metrics).toMatch(/^rocketmq_rpc_latency\w+_count.*"remoting"/m);
    expect(metrics).toMatch(/^batonmq_proxy_clients.* 0$/m);
  });
});
