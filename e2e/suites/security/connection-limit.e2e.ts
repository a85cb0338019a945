import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { freePorts } from 'batonmq';
import { nodeHost, silentLog } from '@batonmq/host';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, masterOf, startAll } from '../../harness/deployment';
import { grpcCall } from '../../harness/grpc-calls';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const MAX_CONNECTIONS = 60;
const LIMIT_MS = 60_000;
const NO_SESSION = 40_015;
const credentialsOf = (user: string) => ({ accessKey: user, secretKey: `${user}-secret` });
const keys = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  innerClientAuthenticationCredentials: JSON.stringify(credentialsOf('cluster')),
  maxConnections: MAX_CONNECTIONS,
};

const host = nodeHost(silentLog);
const addresses = { broker: '', 'name server': '', proxy: '', grpc: '' };
const clients: RemotingClient[] = [];
const sockets: Socket[] = [];
let directory: string;
let deployment: Deployment;

/** A client with its own connection. */
function clientOf(user: string): RemotingClient {
  const client = new RemotingClient(host, { sign: signWith(host.checksums, credentialsOf(user)) });
  clients.push(client);
  return client;
}

const ASK: OutgoingRequest = { code: RequestCode.GET_BROKER_CLUSTER_INFO };

/** Opens a connection and authenticates on it. */
async function hold(user: string, address: string): Promise<RemotingClient> {
  const client = clientOf(user);
  expect((await client.invoke(address, ASK, LIMIT_MS)).code).not.toBe(ResponseCode.NO_PERMISSION);
  return client;
}

async function connectSilently(address: string): Promise<void> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => {});
  sockets.push(socket.resume());
  await once(socket, 'connect');
}

beforeAll(async () => {
  directory = await temporaryDirectory('connection-limit');
  deployment = new Deployment(directory);
  const { names, controllers } = await deployment.nameServers(1, 1, keys);
  const namesrvAddr = names[0]?.address ?? '';
  addresses['name server'] = namesrvAddr;
  const brokers = await deployment.brokers(1, namesrvAddr, controllers, keys);
  await startAll(deployment.processes);
  const admin = deployment.admin(namesrvAddr, controllers, { credentials: credentialsOf('cluster') });
  await groupWhen(admin, 'a master', inSync(1), LIMIT_MS);
  addresses.broker = (await masterOf(admin, brokers)).address;
  const operator = clientOf('cluster');
  for (const username of ['honest', 'hostile']) {
    const body = writeJson({ username, password: credentialsOf(username).secretKey, userType: 'Normal' });
    const request = { code: RequestCode.AUTH_CREATE_USER, header: { username }, body };
    await eventually(
      LIMIT_MS,
      username,
      async () => (await operator.invoke(addresses.broker, request, 5000)).code === 0,
    );
    const policies = writeJson({
      policies: [{ entries: [{ resource: 'Cluster:*', actions: ['Get'], decision: 'Allow' }] }],
    });
    const grant = { code: RequestCode.AUTH_CREATE_ACL, header: { subject: `User:${username}` }, body: policies };
    expect((await operator.invoke(addresses.broker, grant, LIMIT_MS)).code).toBe(0);
  }
  await eventually(LIMIT_MS, 'a route', async () => (await admin.clusterInfo()).brokers.size > 0);
  const [port = 0] = await freePorts(1, [0, 1]);
  const ports = { grpcServerPort: port, remotingListenPort: port + 1, bindAddress: '127.0.0.1' };
  await deployment.add('proxy', 'mqproxy', port, { ...keys, ...ports, namesrvAddr }).start();
  addresses.grpc = `127.0.0.1:${port}`;
  addresses.proxy = `127.0.0.1:${port + 1}`;
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await Promise.all(clients.splice(0).map((client) => client.stop()));
});

afterAll(async () => {
  await deployment?.stop();
  await removeTemporaryDirectory(directory);
});

describe.each([
  ['a user', (address: string) => hold('hostile', address).catch(() => {})],
  ['an anonymous peer', connectSilently],
])('%s that opens too many connections', (_, open) => {
  it.each(['broker', 'name server', 'proxy'] as const)(
    'neither displaces nor keeps out another user at a %s',
    async (server) => {
      const address = addresses[server];
      let lost = 0;
      const connectHonestly = async (): Promise<RemotingClient> => {
        const client = await hold('honest', address);
        client.onConnectionLost(() => {
          lost += 1;
        });
        return client;
      };
      const honest = [await connectHonestly()];
      for (let round = 0; round < 4; round++) {
        for (let count = 0; count < MAX_CONNECTIONS; count++) await open(address);
        honest.push(await connectHonestly());
      }
      for (const client of honest) await client.invoke(address, ASK, LIMIT_MS);
      expect(lost).toBe(0);
      expect(await grpcCall(addresses.grpc, 'Heartbeat', {}, credentialsOf('honest'))).toBe(NO_SESSION);
      await eventually(
        LIMIT_MS,
        'the limit holds',
        () => sockets.filter(({ closed }) => !closed).length <= MAX_CONNECTIONS,
      );
    },
  );
});
