// The processes that get their sockets from a supervisor: a broker, and the workers of a proxy.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { freePorts } from 'batonmq';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { eventually } from '../../harness/deadline';
import { Deployment, startAll, type ServerProcess } from '../../harness/deployment';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

const LIMIT_MS = 60_000;
const ROUNDS = 12;
/** Enough for their messages to fill the pipe between the processes. */
const CLIENTS = 600;

let directory: string;
let deployment: Deployment;
let broker: ServerProcess;
let proxy: ServerProcess;
let remotingPort: number;
let operatorPort: number;

const childrenOf = ({ pid }: ServerProcess): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number);

async function open(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  return socket.on('error', () => {});
}

/** Resolves when a request on a new connection has got a response. */
async function request(port: number): Promise<void> {
  const client = new RemotingClient(nodeHost(silentLog));
  const question = Requests.GetMaxOffset.request({ topic: 'TBW102', queueId: 0 });
  await client.invoke(`127.0.0.1:${port}`, question, LIMIT_MS).finally(() => client.stop());
}

beforeAll(async () => {
  directory = await temporaryDirectory('bursts');
  deployment = new Deployment(directory);
  const { names, controllers } = await deployment.nameServers(1, 1);
  const namesrvAddr = names[0]?.address ?? '';
  const [grpcServerPort = 0, ...ports] = await freePorts(3);
  [remotingPort = 0, operatorPort = 0] = ports;
  [broker] = (await deployment.brokers(1, namesrvAddr, controllers, { keepAddress: true, operatorPort })) as [
    ServerProcess,
  ];
  const keys = { namesrvAddr, grpcServerPort, remotingListenPort: remotingPort, proxyWorkers: 2 };
  proxy = deployment.add('proxy', 'mqproxy', grpcServerPort, keys);
  await startAll(deployment.processes);
});

afterAll(async () => {
  await deployment.stop();
  await removeTemporaryDirectory(directory);
});

it.each(['broker', 'proxy'])('a busy %s serves new connections after bursts of abandoned ones', async (name) => {
  const [server, port] = name === 'broker' ? [broker, broker.port] : [proxy, remotingPort];
  const children = childrenOf(server);
  for (let round = 0; round < ROUNDS; round++) {
    for (const pid of children) process.kill(pid, 'SIGSTOP');
    try {
      const sockets = await Promise.all(Array.from({ length: CLIENTS }, () => open(port)));
      for (const socket of sockets) socket.destroy();
    } finally {
      for (const pid of children) process.kill(pid, 'SIGCONT');
    }
    await request(port);
  }
  expect(childrenOf(server)).toEqual(children);
});

it('a broker fails its health checks, and logs why, while its supervisor passes no connections', async () => {
  allowErrorLogs(/the supervisor passes no connections/);
  const statusIs = (path: string, status: number) =>
    eventually(LIMIT_MS, `${path} returns ${status}`, async () => {
      const response = await fetch(`http://127.0.0.1:${operatorPort}${path}`);
      return response.status === status;
    });
  await statusIs('/healthz', 200);
  broker.freeze();
  await statusIs('/healthz', 503);
  await statusIs('/readyz', 503);
  await eventually(LIMIT_MS, 'the error is logged', () => broker.output.includes('passes no connections'));
  broker.thaw();
  await statusIs('/healthz', 200);
  await request(broker.port);
});
