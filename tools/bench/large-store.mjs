// Measures BatonMQ and RocketMQ 5.5.1 on one large store that is not in the page cache, with 1 ms added to each read
// from the disk. It needs Linux, gcc, a JDK, Maven, a build, and three times the store's size in the temporary
// directory.
//
//   node tools/bench/large-store.mjs [--gib 10] [--without-java]
//
// Only a run without options rewrites large-store/results.json and its section of docs/evaluation/benchmarks.md.
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { optionsOf } from '../support/options.mjs';
import { cpuMsOf, processTreeOf, sum } from './capacity/usage.mjs';
import { BROKER_JVM } from './comparison/servers/sides.mjs';
import { report as writeDocuments } from './comparison/report/documents.mjs';
import { environment, writeResults } from './documents.mjs';
import { evict, fill, slowDiskLibrary } from './large-store/disk.mjs';
import {
  awaitTimers,
  besideProducer,
  consume,
  createTopic,
  expire,
  secondsUntil,
  send,
  sendTimers,
} from './large-store/loads.mjs';
import { RESULTS_FILE, largeStoreSection } from './large-store/report.mjs';

const require = createRequire(import.meta.url);
const { ServerProcess } = require('../../e2e/dist/deployment.js');
const { freePorts } = require('../../e2e/dist/free-ports.js');
const { javaClassPath } = require('../../e2e/dist/java-programs.js');
const { JavaServer } = require('../../e2e/dist/java-server.js');
const { Admin } = require('@batonmq/admin');

const GIB = 2 ** 30;
const PUBLISHED_GIB = 10;
const options = optionsOf(import.meta.url, {
  gib: { type: 'string' },
  'without-java': { type: 'boolean' },
});
const isPublished = options.gib === undefined && !options['without-java'];
const gib = Number(options.gib ?? PUBLISHED_GIB);
const storeBytes = gib * GIB;
const fileBytes = storeBytes >= 4 * GIB ? GIB : GIB / 16;
const classPath = options['without-java'] ? undefined : await javaClassPath('server-5.5.1');
const directory = mkdtempSync(join(tmpdir(), 'large-store-'));
const root = join(directory, 'store');
const slowDisk = slowDiskLibrary(directory);
const namesrvPort = await freePorts(2);
const namesrvAddr = `127.0.0.1:${namesrvPort}`;
const controllerAddr = `127.0.0.1:${namesrvPort + 1}`;
const servers = [];
const results = { environment: environment(), node: process.versions.node, gib, sides: {} };

const cpuMsOfTree = ({ pid }) => sum(processTreeOf(pid).map(cpuMsOf));

function report(side, load, values) {
  results.sides[side] ??= {};
  results.sides[side][load] = values;
  const rounded = Object.entries(values).map(([name, value]) => [name, Number(value.toPrecision(3))]);
  console.log(JSON.stringify({ side, load, ...Object.fromEntries(rounded) }));
}

async function brokerKeys(storePathRootDir) {
  const listenPort = (await freePorts(4)) + 2;
  return {
    brokerName: 'broker-a',
    brokerIP1: '127.0.0.1',
    brokerIP2: '127.0.0.1',
    namesrvAddr,
    listenPort: String(listenPort),
    haListenPort: String(listenPort + 1),
    storePathRootDir,
    mappedFileSizeCommitLog: String(fileBytes),
    flushDiskType: 'ASYNC_FLUSH',
    cleanFileForciblyEnable: 'true',
    // The default of 40 % of a machine with 4 GiB.
    accessMessageInMemoryMaxRatio: String(Math.min(40, Math.round((40 * 4 * GIB) / totalmem()))),
  };
}

function ourBroker(name, keys) {
  const broker = ServerProcess.withKeys('mqbroker', join(directory, name), keys);
  broker.env.LD_PRELOAD = slowDisk;
  servers.push(broker);
  return broker;
}

async function measureStart(side, load, broker, address, start) {
  evict(root);
  const [seconds] = await Promise.all([secondsUntil(() => send(address)), start()]);
  report(side, load, { seconds, cpuUs: 1000 * cpuMsOfTree(broker) });
}

/** @param unmap makes the broker release its mapped pages, which could not be evicted otherwise */
async function measureLoads(side, broker, address, unmap = async () => {}) {
  const measure = async (load, work, atMs = undefined) => {
    await unmap();
    evict(root);
    if (atMs !== undefined && Date.now() > atMs) throw new Error(`this machine is too slow to prepare ${load} in time`);
    if (atMs !== undefined) await sleep(atMs - Date.now());
    const cpuMsBefore = cpuMsOfTree(broker);
    const figures = await besideProducer(address, work);
    const cpuUs = (1000 * (cpuMsOfTree(broker) - cpuMsBefore)) / (figures.messages ?? figures.sends);
    report(side, load, { ...figures, cpuUs });
  };
  for (const topic of ['t0', 't1']) await createTopic(address, topic);
  // Sending the timers and reading another topic also warm the broker's code up.
  const dueMs = await sendTimers(address, `timers-${side}`);
  await consume(address, 't1');
  await measure('old timers', () => awaitTimers(address, `timers-${side}`), dueMs);
  await measure('idle', () => sleep(5000, {}));
  await measure('lagging consumer', () => consume(address, 't0'));
  await measure('expiry', () => expire(address, root));
}

async function measureOurs() {
  const broker = ourBroker('alone', await brokerKeys(root));
  await measureStart('BatonMQ', 'start', broker, broker.address, () => broker.start());
  await measureLoads('BatonMQ', broker, broker.address);
  await broker.kill('SIGTERM');
}

async function measureJava() {
  // RocketMQ otherwise rejects sends that have waited for 200 ms.
  const properties = {
    ...(await brokerKeys(root)),
    waitTimeMillsInSendQueue: '60000',
    osPageCacheBusyTimeOutMills: '60000',
  };
  const address = `127.0.0.1:${properties.listenPort}`;
  const broker = new JavaServer({
    name: 'RocketMQ',
    kind: 'broker',
    classPath,
    directory: join(directory, 'java'),
    properties,
    memoryFlags: BROKER_JVM,
  });
  servers.push(broker);
  await measureStart('RocketMQ', 'start', broker, address, () => {
    process.env.LD_PRELOAD = slowDisk;
    broker.start();
    delete process.env.LD_PRELOAD;
  });
  await measureLoads('RocketMQ', broker, address, async () => {
    process.kill(broker.pid, 'SIGPWR');
    await sleep(2000);
  });
  await broker.stop();
}

async function measureFailover() {
  const group = { enableControllerMode: true, controllerAddr, allAckInSyncStateSet: true };
  const master = ourBroker('master', { ...(await brokerKeys(root)), ...group });
  const slave = ourBroker('slave', { ...(await brokerKeys(join(directory, 'copy'))), ...group });
  const admin = new Admin({ nameServers: namesrvAddr, controllers: controllerAddr });
  const isInSync = async () => (await admin.replicaGroup('broker-a')).inSync.length === 2;
  await measureStart('BatonMQ', classPath ? 'start after RocketMQ' : 'second start', master, master.address, () =>
    master.start(),
  );
  await slave.start();
  report(
    'BatonMQ',
    'new slave',
    await besideProducer(master.address, async () => ({ seconds: await secondsUntil(isInSync, 500) })),
  );
  evict(join(directory, 'copy'));
  const [seconds] = await Promise.all([
    secondsUntil(
      async () => (await admin.brokers.status(slave.address)).get('brokerActive') === 'true' && send(slave.address),
    ),
    master.kill(),
  ]);
  report('BatonMQ', 'failover', { seconds });
}

try {
  await fill(root, storeBytes, fileBytes);
  const namesrv = ServerProcess.withKeys('mqnamesrv', join(directory, 'namesrv'), {
    listenPort: namesrvPort,
    enableControllerInNamesrv: true,
    controllerDLegerGroup: 'controllers',
    controllerDLegerPeers: `n0-${controllerAddr}`,
    controllerDLegerSelfId: 'n0',
  });
  servers.push(namesrv);
  await namesrv.start();
  await measureOurs();
  if (classPath !== undefined) await measureJava();
  await measureFailover();
} finally {
  for (const server of servers) await server.kill('SIGKILL');
  rmSync(directory, { recursive: true, force: true });
}
if (isPublished) {
  await writeResults(RESULTS_FILE, results);
  // The pages quote the rounded figures of the file, as `npm run bench -- --report` does.
  await writeDocuments();
}
console.log(largeStoreSection(results));
process.exit(0);
