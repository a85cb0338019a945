import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { isRunning, pidsOf } from '../../harness/child-processes';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { grpcCall } from '../../harness/grpc-calls';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { typedTopics } from '../../harness/proxied-cluster';
import { allowErrorLogs } from '../../harness/jest/error-logs';

const LIMIT_MS = 30_000;
const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };

describe('mqproxy with proxyWorkers=2', () => {
  let directory: string;
  let deployment: Deployment;
  let namesrvAddr: string;
  let proxy: ServerProcess;
  let remotingPort: number;
  let operatorPort: number;

  const addProxy = async (keys: Record<string, string | number> = {}): Promise<ServerProcess> => {
    const [port = 0, remotingListenPort = 0] = await freePorts(2);
    const own = { namesrvAddr, grpcServerPort: port, remotingListenPort, remotingAccessAddr: '127.0.0.1' };
    return deployment.add(`proxy-${port}`, 'mqproxy', port, { ...own, proxyWorkers: 2, ...keys });
  };
  const get = (path: string) => fetch(`http://127.0.0.1:${operatorPort}${path}`);
  /** The values of a metric, by worker. */
  const metric = async (name: string): Promise<number[]> => {
    const lines = (await (await get('/metrics')).text()).matchAll(new RegExp(`^${name}{.*worker=.* (\\S+)$`, 'gm'));
    return [...lines].map(([, value]) => Number(value));
  };
  const metricIs = (name: string, ...values: number[]) =>
    eventually(LIMIT_MS, `${name} is ${values}`, async () => {
      expect(await metric(name)).toEqual(values);
      return true;
    });
  /** Sends a request to the remoting port over a new connection, and waits until the worker has released it. */
  const invoke = async (request: OutgoingRequest) => {
    const before = await metric('batonmq_worker_connections');
    const client = new RemotingClient(nodeHost(silentLog));
    const response = await client.invoke(`127.0.0.1:${remotingPort}`, request, 240_000).finally(() => client.stop());
    await metricIs('batonmq_worker_connections', ...before);
    return response;
  };
  const queryRoute = (to = proxy) => grpcCall(to.address, 'QueryRoute', { topic: { name: 'orders' } });
  const workerPids = (of: ServerProcess) =>
    eventually(LIMIT_MS, 'both workers', () => {
      const pids = ['worker0', 'worker1'].flatMap((name) => pidsOf(of, name).slice(-1));
      return pids.length === 2 && (pids as [number, number]);
    });
  const clientOptions = () => ({ endpoints: proxy.address, namespace: '', logger, requestTimeout: 30_000 });

  beforeAll(async () => {
    directory = await temporaryDirectory('proxy-workers');
    deployment = new Deployment(directory);
    const { names, controllers } = await deployment.nameServers(1, 1);
    namesrvAddr = names[0]?.address ?? '';
    await deployment.brokers(1, namesrvAddr, controllers);
    await startAll(deployment.processes);
    const admin = deployment.admin(namesrvAddr, controllers);
    await groupWhen(admin, 'there is a master', inSync(1));
    await eventually(LIMIT_MS, 'the master is registered', () => admin.brokers.masters());
    await typedTopics(namesrvAddr, { orders: 'NORMAL' }, ['billing']);
    [remotingPort = 0, operatorPort = 0] = await freePorts(2);
    proxy = await addProxy({ remotingListenPort: remotingPort, operatorPort });
    await proxy.start();
  });

  afterAll(async () => {
    await deployment?.stop();
    await removeTemporaryDirectory(directory);
  });

  it('starts like one proxy, with one port for health and metrics', async () => {
    await eventually(LIMIT_MS, 'ready', async () => (await get('/readyz')).ok);
    expect(proxy.output.match(/startup successfully/g)).toHaveLength(1);
    expect((await get('/isSafeToStop')).status).toBe(200);
    await metricIs('rocketmq_proxy_up', 1, 1);
    expect(await metric('batonmq_resident_memory_bytes')).toHaveLength(2);
    const types = (await (await get('/metrics')).text()).match(/^# TYPE .*/gm) ?? [];
    expect(types).toEqual([...new Set(types)]);
  });

  it('releases a connection that its client has closed', async () => {
    const session = connectHttp2(`http://${proxy.address}`);
    await once(session, 'remoteSettings');
    await metricIs('batonmq_worker_connections', 1, 0);
    session.destroy();
    await metricIs('batonmq_worker_connections', 0, 0);
  });

  it('spreads clients over the workers, and shows all of them to an admin tool', async () => {
    const options = { ...clientOptions(), consumerGroup: 'billing', subscriptions: new Map([['orders', '*']]) };
    // Clients in one process share their connection unless the host names differ.
    const consumers = ['127.0.0.1', 'localhost'].map(
      (host) => new SimpleConsumer({ ...options, endpoints: `${host}:${proxy.port}`, awaitDuration: 5000 }),
    );
    const producer = new Producer({ ...clientOptions(), topics: ['orders'] });
    const [first, second] = consumers as [SimpleConsumer, SimpleConsumer];
    const consumerGroup = 'billing';
    const members = async () => {
      const response = await invoke(Requests.GetConsumerConnectionList.request({ consumerGroup }));
      return Requests.GetConsumerConnectionList.response.body.of(response).connectionSet;
    };
    try {
      await first.startup();
      await metricIs('batonmq_proxy_clients', 1, 0);
      // These requests reach the worker that has no client.
      const [{ clientId = '' } = {}] = await members();
      const success = { code: ResponseCode.SUCCESS };
      expect(await invoke(Requests.GetRouteInfoByTopic.request({ topic: '%RETRY%billing' }))).toMatchObject(success);
      const info = await invoke(
        Requests.GetConsumerRunningInfo.request({ consumerGroup, clientId, jstackEnable: false }),
      );
      expect(String(info.body)).toContain('CONSUME_ACTIVELY');
      await second.startup();
      await metricIs('batonmq_proxy_clients', 1, 1);
      expect(await members()).toHaveLength(2);

      // A message is received through one worker and acknowledged through the other.
      await producer.startup();
      const message = await eventually(LIMIT_MS, 'a message', async () => {
        const receiving = first.receive(1, 600_000);
        await producer.send({ topic: 'orders', body: Buffer.from('a book') });
        return (await receiving)[0];
      });
      expect(String(message.body)).toBe('a book');
      await second.ack(message);
    } finally {
      await Promise.all([...consumers, producer].map((client) => client.shutdown()));
    }
    await metricIs('batonmq_worker_connections', 0, 0);
  });

  it('keeps serving while a worker is killed, and restarts it with the configuration of the others', async () => {
    allowErrorLogs(/child process exited; restarting/);
    const [killed, survivor] = await workerPids(proxy);
    const sessions = [0, 1].map(() => connectHttp2(`http://${proxy.address}`).on('error', () => {}));
    await metricIs('batonmq_worker_connections', 1, 1);
    writeFileSync(join(proxy.directory, 'conf'), 'grpcServerPort = not a number\n');
    process.kill(killed, 'SIGKILL');
    await eventually(LIMIT_MS, 'a connection ends', () => sessions.some(({ destroyed }) => destroyed));
    expect(await queryRoute()).toBe(20000);
    expect((await get('/readyz')).status).toBe(200);
    await metricIs('batonmq_worker_restarts_total', 1, 0);
    await metricIs('batonmq_worker_up', 1, 1);
    expect(sessions.filter(({ destroyed }) => !destroyed)).toHaveLength(1);
    expect(pidsOf(proxy, 'worker1')).toEqual([survivor]);
    for (const session of sessions) session.destroy();
  });

  it('gives no connections to a frozen worker', async () => {
    const [frozen] = await workerPids(proxy);
    process.kill(frozen, 'SIGSTOP');
    try {
      await metricIs('batonmq_worker_up', 0, 1);
      expect(await Promise.all([1, 2, 3, 4].map(() => queryRoute()))).toEqual([20000, 20000, 20000, 20000]);
    } finally {
      process.kill(frozen, 'SIGCONT');
    }
    await metricIs('batonmq_worker_up', 1, 1);
  });

  it('gives no connections to a worker that is stopping on its own', async () => {
    allowErrorLogs(/child process exited; restarting/);
    const [stopping] = await workerPids(proxy);
    await metricIs('batonmq_worker_connections', 0, 0);
    // An incomplete call keeps the first worker running.
    const session = connectHttp2(`http://${proxy.address}`).on('error', () => {});
    const path = '/apache.rocketmq.v2.MessagingService/QueryRoute';
    session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' }).on('error', () => {});
    await once(session, 'connect');
    await new Promise((resolve) => session.ping(resolve));
    await metricIs('batonmq_worker_connections', 1, 0);
    process.kill(stopping, 'SIGTERM');
    await once(session, 'goaway');
    expect(await Promise.all([1, 2, 3, 4].map(() => queryRoute()))).toEqual([20000, 20000, 20000, 20000]);
    session.destroy();
    await metricIs('batonmq_worker_restarts_total', 2, 0);
    await metricIs('batonmq_worker_up', 1, 1);
  });

  it('stops its workers gracefully on SIGTERM', async () => {
    const pids = await workerPids(proxy);
    const stops = () => proxy.output.match(/"msg":"stopped"/g)?.length ?? 0;
    const before = stops();
    await proxy.kill('SIGTERM');
    expect(pids.filter(isRunning)).toEqual([]);
    await eventually(LIMIT_MS, 'three clean stops', () => stops() === before + 3);
  });

  it('serves the first connection that it accepts', async () => {
    const starting = await addProxy();
    const firstConnection = eventually(LIMIT_MS, 'the port is open', async () => {
      const session = connectHttp2(`http://${starting.address}`).on('error', () => {});
      const outcome = new Promise<string>((resolve) => {
        session.once('remoteSettings', () => resolve('served')).once('close', () => resolve('closed'));
      });
      await once(session, 'connect');
      return outcome.finally(() => session.destroy());
    });
    const [outcome] = await Promise.all([firstConnection, starting.start()]);
    await starting.kill('SIGTERM');
    expect(outcome).toBe('served');
  });

  it('exits if its port is in use', async () => {
    const rejected = await addProxy({ remotingListenPort: namesrvAddr.split(':')[1] ?? '' });
    await expect(rejected.start()).rejects.toThrow('ended');
    await eventually(LIMIT_MS, 'the reason', () => rejected.output.includes('already in use'));
    const pids = await workerPids(rejected);
    await eventually(LIMIT_MS, 'the workers have exited', () => !pids.some(isRunning));
  });

  it('kills a frozen worker when grpcShutdownTimeSeconds has passed', async () => {
    allowErrorLogs(/child process does not respond/);
    const brief = await addProxy({ grpcShutdownTimeSeconds: 0 });
    await brief.start();
    const [frozen] = await workerPids(brief);
    process.kill(frozen, 'SIGSTOP');
    await brief.kill('SIGTERM');
    const isLeft = isRunning(frozen);
    if (isLeft) process.kill(frozen, 'SIGKILL');
    expect(isLeft).toBe(false);
  });

  it('applies maxConnections to all workers together, and leaves no worker behind when it is killed', async () => {
    const limited = await addProxy({ maxConnections: 3 });
    await limited.start();
    const sockets: Socket[] = [];
    for (let count = 0; count < 4; count++) {
      const socket = connect(limited.port, '127.0.0.1').on('error', () => {});
      sockets.push(socket.resume());
      await once(socket, 'connect');
    }
    await eventually(LIMIT_MS, 'the fourth is closed', () => sockets[3]?.destroyed);
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, false, false, true]);
    const pids = await workerPids(limited);
    await limited.kill('SIGKILL');
    await eventually(LIMIT_MS, 'the workers have exited', () => !pids.some(isRunning));
  });

  it.each([
    [{ proxyMode: 'local' }, /proxyWorkers in .* is 2, but a proxy inside a broker has one/],
    [{ grpcServerPort: 0 }, /grpcServerPort is 0, but proxyWorkers needs a fixed port/],
    [{ tlsCertPath: '/no/such.crt', tlsKeyPath: '/no/such.key' }, /NO_CERTIFICATE/],
  ])('does not start with %j', async (keys, reason) => {
    const rejected = await addProxy(keys);
    await expect(rejected.start()).rejects.toThrow('ended');
    await eventually(LIMIT_MS, String(reason), () => reason.test(rejected.output));
  });
});
