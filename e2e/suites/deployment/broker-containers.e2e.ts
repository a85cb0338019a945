import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import type { Admin } from '@batonmq/admin';
import { isRunning, pidsOf } from '../../harness/child-processes';
import { eventually } from '../../harness/deadline';
import { Deployment, bodyOf, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { MqAdmin } from '../../harness/mqadmin';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';

type Keys = Record<string, string | number | boolean>;
type BrokerFile = Awaited<ReturnType<typeof brokerFile>>;

const LIMIT_MS = 30_000;
const MQADMIN = cliOf('mqadmin');

let directory: string;
let deployment: Deployment;
let namesrvAddr: string;
let controllerAddr: string;
let admin: Admin;
/** Each has a replica of broker-a; the first also has broker-b. */
let first: ServerProcess;
let second: ServerProcess;
let a1: BrokerFile;
let a2: BrokerFile;
let b: BrokerFile;
let operatorPort: number;

/** Writes the file of a broker, which has no namesrvAddr. */
async function brokerFile(brokerName: string, keys: Keys = {}) {
  const [port = 0] = await freePorts(1, [-2, 0, 1]);
  const file = join(directory, `${port}.conf`);
  const store = join(directory, `store-${port}`);
  const all = {
    brokerName,
    listenPort: port,
    storePathRootDir: store,
    mappedFileSizeCommitLog: 4 << 20,
    bindAddress: '127.0.0.1',
    brokerIP1: '127.0.0.1',
    brokerIP2: '127.0.0.1',
    enableControllerMode: true,
    controllerAddr,
    allAckInSyncStateSet: true,
    ...keys,
  };
  const lines = Object.entries(all).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
  return { file, store, port, address: `127.0.0.1:${port}`, instance: `${brokerName}_${port}` };
}

async function container(brokers: readonly BrokerFile[], keys: Keys = {}): Promise<ServerProcess> {
  const [listenPort = 0] = await freePorts(1, [-2, 0]);
  const brokerConfigPaths = brokers.map(({ file }) => file).join(':');
  const own = { listenPort, bindAddress: '127.0.0.1', namesrvAddr, brokerConfigPaths, ...keys };
  return deployment.add(`container-${listenPort}`, 'mqbrokercontainer', listenPort, own);
}

const mqadmin = (...args: string[]) => runCommand(process.execPath, [MQADMIN, ...args], { limitMs: 600_000 });
const pidOf = (host: ServerProcess, { instance }: BrokerFile, restarts = 0) =>
  eventually(LIMIT_MS, `${instance} has started`, () => pidsOf(host, instance)[restarts]);
const isMaster = ({ address }: BrokerFile) =>
  eventually(LIMIT_MS, `${address} is a master`, async () =>
    (await admin.brokers.masters()).some((one) => one.address === address),
  );

beforeAll(async () => {
  directory = await temporaryDirectory('containers');
  deployment = new Deployment(directory);
  const { names, controllers } = await deployment.nameServers(1, 1);
  namesrvAddr = names[0]?.address ?? '';
  controllerAddr = controllers;
  await startAll(names);
  admin = deployment.admin(namesrvAddr, controllerAddr);
  a1 = await brokerFile('broker-a');
  a2 = await brokerFile('broker-a');
  b = await brokerFile('broker-b');
  [operatorPort = 0] = await freePorts(1);
  first = await container([a1, b], { operatorPort });
  second = await container([a2]);
  await first.start();
  await Promise.all([isMaster(a1), isMaster(b)]);
  await second.start();
  await groupWhen(admin, 'both replicas are in sync', inSync(2));
});

afterAll(async () => {
  await deployment?.stop();
  await removeTemporaryDirectory(directory);
});

it('addBroker starts a broker, and removeBroker stops it cleanly by the id that the controller assigned', async () => {
  const c = await brokerFile('broker-c');
  const added = await mqadmin('addBroker', '-c', first.address, '-b', c.file);
  expect(added).toMatchObject({ code: 0, stdout: `add broker to ${first.address} success\n` });
  expect(added.stderr).toMatch(/add .* to brokerConfigPaths/);
  await isMaster(c);
  const pid = await pidOf(first, c);
  const remove = () => mqadmin('removeBroker', '-c', first.address, '-b', 'DefaultCluster:broker-c:1', '-y');
  expect(await remove()).toMatchObject({ code: 0, stdout: `remove broker from ${first.address} success\n` });
  expect([isRunning(pid), existsSync(join(c.store, 'abort'))]).toEqual([false, false]);
  expect(await remove()).toMatchObject({ code: 0, stdout: expect.stringContaining('has no broker') });

  const other = await brokerFile('broker-d', { storePathRootDir: c.store });
  await expect(admin.containers.addBroker(first.address, other.file)).rejects.toThrow(
    /store of DefaultCluster:broker-c:1/,
  );
  // Of two concurrent requests one succeeds, on the ports and the store that the removal has released.
  const outcomes = await Promise.allSettled([1, 2].map(() => admin.containers.addBroker(first.address, c.file)));
  expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  await admin.containers.removeBroker(first.address, {
    brokerClusterName: 'DefaultCluster',
    brokerName: 'broker-c',
    brokerId: 0,
  });
});

it.each<[string, () => Keys, RegExp]>([
  ['the same identity', () => ({ brokerName: 'broker-b' }), /identity DefaultCluster:broker-b:0 .*BROKER_CONFLICT/],
  ['an overlapping port', () => ({ listenPort: b.port + 3 }), /the port \d+ .*BROKER_CONFLICT/],
  ["the container's port", () => ({ listenPort: first.port }), /used by the container.*BROKER_CONFLICT/],
  [
    'the same store',
    () => ({ storePathRootDir: `${b.store}/.`, enableControllerMode: false }),
    /store path .*BROKER_CONFLICT/,
  ],
  [
    'a store of another container',
    () => ({ storePathRootDir: a2.store, enableControllerMode: false }),
    /LOCKED.*BROKER_FAILED/,
  ],
  ['a port of another container', () => ({ listenPort: a2.port }), /ADDRESS_IN_USE.*BROKER_FAILED/],
  ['a malformed value', () => ({ flushDiskType: 'SOMETIMES' }), /flushDiskType .*CONFIG_BAD_VALUE/],
  ['no supervisor', () => ({ keepAddress: false }), /keepAddress .*CONFIG_INVALID/],
])('addBroker rejects %s', async (_name, keys, reason) => {
  const { file, port } = await brokerFile('broker-x', keys());
  await expect(admin.containers.addBroker(first.address, file)).rejects.toThrow(reason);
  const metrics = await (await fetch(`http://127.0.0.1:${operatorPort}/metrics`)).text();
  expect(metrics.match(/^batonmq_container_broker_up.*/gm)).toHaveLength(2);
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  server.close();
});

it('addBroker reads no file outside the allowed directories', async () => {
  await expect(admin.containers.addBroker(first.address, '/etc/passwd')).rejects.toThrow(/PATH_FORBIDDEN/);
});

it('serves its own configuration, in which no request can change a path', async () => {
  expect((await admin.brokers.config(first.address)).get('listenPort')).toBe(String(first.port));
  for (const key of ['brokerConfigPaths', 'brokerConfigDirs', 'rocketmqHome', 'configBlackList']) {
    await expect(admin.brokers.updateConfig(first.address, key, '/tmp')).rejects.toThrow(/CONFIG_FORBIDDEN/);
  }
  expect(await admin.brokers.updateConfig(first.address, 'serverChannelMaxIdleTimeSeconds', '7')).toMatch(
    /after a restart/,
  );
  expect(readFileSync(join(first.directory, 'conf'), 'utf8')).toMatch(/serverChannelMaxIdleTimeSeconds ?= ?7/);
});

it('with access control, serves only signed requests and shows no secret', async () => {
  const credentials = { accessKey: 'cluster', secretKey: 'cluster-secret' };
  const keys = { authenticationEnabled: true, authorizationEnabled: true, brokerConfigDirs: directory };
  const secured = await container([], { ...keys, innerClientAuthenticationCredentials: JSON.stringify(credentials) });
  await secured.start();
  const missing = join(directory, 'missing.conf');
  for (const address of [secured.address, `127.0.0.1:${secured.port - 2}`]) {
    await expect(admin.containers.addBroker(address, missing)).rejects.toThrow(/not signed/);
  }
  const signed = deployment.admin(namesrvAddr, controllerAddr, { credentials });
  await expect(signed.containers.addBroker(secured.address, missing)).rejects.toThrow(/CONFIG_NOT_FOUND/);
  expect([...(await signed.brokers.config(secured.address))].join()).not.toContain(credentials.secretKey);
  await secured.kill();
});

it("checks a broker with that broker's TLS settings", async () => {
  const [own = 0, shared = 0] = await freePorts(2);
  const keys = { 'tls.enable': true, 'tls.server.mode': 'enforcing', operatorPort: own };
  const secured = await container([await brokerFile('broker-t', keys)], { operatorPort: shared });
  await secured.start();
  const risksAt = async (port: number) => (await fetch(`http://127.0.0.1:${port}/isSafeToStop`)).text();
  await eventually(LIMIT_MS, 'the same risks', async () => {
    expect(await risksAt(own)).toContain('broker-t');
    expect(await risksAt(shared)).toBe(await risksAt(own));
    return true;
  });
  await secured.kill('SIGTERM');
});

it('responds to a request that takes longer than serverChannelMaxIdleTimeSeconds', async () => {
  const slow = await brokerFile('broker-s', { enableControllerMode: false });
  const impatient = await container([slow], { serverChannelMaxIdleTimeSeconds: 1 });
  await impatient.start();
  const pid = await pidOf(impatient, slow);
  process.kill(pid, 'SIGSTOP');
  const identity = { brokerClusterName: 'DefaultCluster', brokerName: 'broker-s', brokerId: 0 };
  const removal = Promise.allSettled([admin.containers.removeBroker(impatient.address, identity)]);
  // Later connections time out in the meantime.
  for (let left = 2; left > 0; left -= 1) {
    const idle = connect(impatient.port, '127.0.0.1').on('error', () => {});
    await new Promise((resolve) => idle.resume().once('close', resolve).write(Buffer.alloc(1)));
  }
  process.kill(pid, 'SIGCONT');
  expect(await removal).toMatchObject([{ status: 'fulfilled' }]);
  await impatient.kill();
});

it.each<[string, () => Promise<ServerProcess>, RegExp]>([
  [
    'two brokers that conflict',
    async () => container([await brokerFile('y'), await brokerFile('y')]),
    /BROKER_CONFLICT/,
  ],
  [
    'a broker that fails',
    async () =>
      container([
        await brokerFile('y', { enableControllerMode: false }),
        await brokerFile('z', { listenPort: b.port }),
      ]),
    /BROKER_FAILED/,
  ],
  [
    'an open port in front of a broker with access control',
    async () => container([await brokerFile('y', { authenticationEnabled: true })], { bindAddress: '0.0.0.0' }),
    /anyone could remove this broker/,
  ],
])('does not start with %s', async (_name, create, reason) => {
  const rejected = await create();
  await expect(rejected.start()).rejects.toThrow('ended');
  await eventually(LIMIT_MS, String(reason), () => reason.test(rejected.output));
  expect(rejected.output).not.toContain('container boot success');
});

interopSuite("RocketMQ's mqadmin 5.5.1", ['jdk', 'maven'], () => {
  it('adds and removes a broker, and reads the configuration of the container', async () => {
    const tool = await MqAdmin.in(join(directory, 'mqadmin'), 'server-5.5.1');
    const c = await brokerFile('broker-j', { enableControllerMode: false });
    expect(await tool.run('addBroker', '-c', second.address, '-b', c.file)).toContain('success');
    await isMaster(c);
    const remove = () => tool.run('removeBroker', '-c', second.address, '-b', 'DefaultCluster:broker-j:0');
    expect(await remove()).toContain('success');
    expect(isRunning(await pidOf(second, c))).toBe(false);
    await expect(remove()).rejects.toThrow(/CODE: 211/);
    expect(await tool.run('getBrokerConfig', '-n', namesrvAddr, '-b', second.address)).toMatch(/brokerConfigPaths/);
  });
});

it('restarts a killed broker, while the others keep serving', async () => {
  allowErrorLogs(/child process exited; restarting/);
  await admin.createTopic(a1.address, 'orders', 1);
  const producer = deployment.producer(namesrvAddr);
  const survivor = await pidOf(first, a1);
  process.kill(await pidOf(first, b), 'SIGKILL');
  await producer.send({ topic: 'orders', body: bodyOf('during the crash') });
  await pidOf(first, b, 1);
  await eventually(LIMIT_MS, 'ready', async () => (await fetch(`http://127.0.0.1:${operatorPort}/readyz`)).ok);
  expect(pidsOf(first, a1.instance)).toEqual([survivor]);
  await producer.stop();
});

it('a killed container leaves no process behind, and its group fails over to the other container', async () => {
  const pids = [await pidOf(first, a1), await pidOf(first, b, 1)];
  await first.kill('SIGKILL');
  await eventually(LIMIT_MS, 'its brokers have exited', () => !pids.some(isRunning));
  await groupWhen(admin, 'the other replica is master', ({ masterAddress }) => masterAddress === a2.address);
  await isMaster(a2);
  await deployment.producer(namesrvAddr).send({ topic: 'orders', body: bodyOf('after the failover') });
  const bodies = await deployment.read(namesrvAddr, 'orders', (seen) => seen.has('after the failover'));
  expect(bodies).toEqual(['during the crash', 'after the failover']);
});

it('on SIGTERM, a master transfers its role and every store is closed', async () => {
  await first.start();
  await groupWhen(admin, 'both replicas are in sync', inSync(2));
  expect(await (await fetch(`http://127.0.0.1:${operatorPort}/isSafeToStop`)).text()).toContain('broker-b');
  const pid = await pidOf(second, a2);
  await second.kill('SIGTERM');
  expect([isRunning(pid), existsSync(join(a2.store, 'abort'))]).toEqual([false, false]);
  expect((await admin.replicaGroup('broker-a'))?.masterAddress).toBe(a1.address);
});
