import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { signAsNode } from '@batonmq/remoting/internals';
import { eventually } from '../../harness/deadline';
import { Deployment, GROUP, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { grpcCall } from '../../harness/grpc-calls';
import { javaMember, type JavaProcess } from '../../harness/java-member';
import { MqAdmin } from '../../harness/mqadmin';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 180_000;
const GRPC_OK = 20_000;
const inner = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const shop = { accessKey: 'shop', secretKey: 'shop-secret' };
const access = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(inner),
};
const AUTH = 'org.apache.rocketmq.auth';
const javaKeys = {
  ...access,
  authenticationMetadataProvider: `${AUTH}.authentication.provider.LocalAuthenticationMetadataProvider`,
  authorizationMetadataProvider: `${AUTH}.authorization.provider.LocalAuthorizationMetadataProvider`,
  mappedFileSizeCommitLog: String(4 << 20),
};

interopSuite('access control with a broker and mqadmin of RocketMQ 5.5.1', ['jdk', 'maven'], () => {
  const host = nodeHost(silentLog);
  let directory: string;
  let deployment: Deployment;
  let java: JavaProcess | undefined;

  beforeAll(async () => {
    directory = await temporaryDirectory('java-nodes');
    deployment = new Deployment(directory);
  });

  afterAll(async () => {
    await java?.server.kill();
    await deployment?.stop();
    await removeTemporaryDirectory(directory);
  });

  async function askAsNode(address: string, secretKey: string): Promise<number> {
    const client = new RemotingClient(host, { sign: signAsNode(host.checksums, { ...inner, secretKey }) });
    const request = { code: RequestCode.GET_BROKER_RUNTIME_INFO };
    return (await client.invoke(address, request, 60_000).finally(() => client.stop())).code;
  }

  it("accept the signatures of BatonMQ's nodes and the reverse, as slave and as master", async () => {
    const { names: nameServers, controllers } = await deployment.nameServers(1, 1, access);
    const names = (nameServers[0] as ServerProcess).address;
    const keys = { ...access, haTrustedAddresses: '127.0.0.1' };
    const [ours] = (await deployment.brokers(1, names, controllers, keys)) as [ServerProcess];
    await startAll(deployment.processes);
    const admin = deployment.admin(names, controllers, { credentials: inner });
    await groupWhen(admin, 'ours is master', inSync(1), LIMIT_MS);
    java = await javaMember(join(directory, 'java'), { names, controllers }, javaKeys, 'server-5.5.1');
    const { address } = java;
    java.server.start();
    await groupWhen(admin, 'theirs follows', inSync(2), LIMIT_MS);
    await eventually(
      LIMIT_MS,
      'both are registered',
      async () => (await admin.clusterInfo()).brokers.get(GROUP)?.size === 2,
    );
    expect(await askAsNode(address, inner.secretKey)).toBe(ResponseCode.SUCCESS);
    expect(await askAsNode(address, 'guessed')).toBe(ResponseCode.NO_PERMISSION);

    const tool = await MqAdmin.in(join(directory, 'mqadmin'), 'server-5.5.1');
    mkdirSync(join(directory, 'mqadmin', 'conf'));
    const yaml = `accessKey: ${inner.accessKey}\nsecretKey: ${inner.secretKey}\n`;
    writeFileSync(join(directory, 'mqadmin', 'conf', 'tools.yml'), yaml);
    const everywhere = (command: string, ...args: string[]): Promise<string> =>
      tool.run(command, '-n', names, '-c', 'DefaultCluster', ...args);
    const user = await everywhere('createUser', '-u', shop.accessKey, '-p', shop.secretKey, '-t', 'Normal');
    const acl = await everywhere('createAcl', '-s', 'User:shop', '-r', 'Topic:orders', '-a', 'Pub', '-d', 'Allow');
    expect((user + acl).match(/success/g)).toHaveLength(4);
    expect(await tool.run('getSyncStateSet', '-a', controllers, '-b', GROUP)).toMatch(/SyncStateSetNums\s+2/);

    await ours.kill();
    await eventually(
      LIMIT_MS,
      'theirs is master',
      async () => (await admin.clusterInfo()).brokers.get(GROUP)?.get(0) === address,
    );
    expect(await everywhere('updateTopic', '-t', 'orders', '-a', '+message.type=NORMAL')).toContain('success');

    // The proxy fetches the users from the Java master, and signs the send as a node, with the client's credentials.
    const [port = 0] = await freePorts(1, [0, 1]);
    const ports = { grpcServerPort: port, remotingListenPort: port + 1, bindAddress: '127.0.0.1' };
    await deployment.add('proxy', 'mqproxy', port, { ...access, ...ports, namesrvAddr: names }).start();
    const systemProperties = { messageId: 'id', messageType: 1, bornTimestamp: { seconds: 1 } };
    const messages = [{ topic: { name: 'orders' }, body: Buffer.from('text'), systemProperties }];
    const send = () => grpcCall(`127.0.0.1:${port}`, 'SendMessage', { messages }, shop);
    await eventually(LIMIT_MS, 'a send through the proxy', async () => (await send()) === GRPC_OK);

    await ours.start();
    const { inSync: members } = await groupWhen(admin, 'ours follows', inSync(2), LIMIT_MS);

    // The Java master denies a request that it does not know. That must not be mistaken for wrong credentials.
    const successor = members.find(({ brokerAddress }) => brokerAddress !== address);
    const election = admin.electMaster('DefaultCluster', GROUP, successor?.brokerId as number);
    await expect(election).rejects.toThrow('cannot transfer the role (authorization context is empty.)');
  });
});
