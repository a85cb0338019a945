// One application with one user, which must see no rejection, disconnection or loss. Prints a JSON line per workload.
// Needs Linux, OpenSSL and the ports of `npm start`. The workloads are fixed, so that builds can be compared.
//
// node tools/bench/limits/application.mjs [--build CHECKOUT] [--profiles defaults,acl,secure] [--only PATTERN]
import { setTimeout as sleep } from 'node:timers/promises';
import { optionsOf } from '../../support/options.mjs';
import { report } from '../capacity/usage.mjs';
import { Client, Code, GrpcClient, batchOf } from './client.mjs';
import { Cluster, GRPC, MASTER, MASTER_NODE, PROXY } from './cluster.mjs';
import { Tally, eventually, inParallel, succeeded, times } from './tally.mjs';

const options = optionsOf(import.meta.url, {
  build: { type: 'string', default: '.' },
  profiles: { type: 'string', default: 'defaults,secure' },
  only: { type: 'string', default: '' },
});
const PATHS = { direct: [MASTER, Client], proxy: [PROXY, Client], grpc: [GRPC, GrpcClient] };
const REMOTING = ['direct', 'proxy'];
const KB = Buffer.alloc(1024);

/** Sends `messages` with 256 in flight. */
const produce =
  (messages, send) =>
  async ({ connect, topic, tally }) => {
    const clients = times(4, connect);
    await inParallel(messages, 256, (index) => tally.of(send(clients[index % 4], topic)));
    return { messages };
  };

/** Eight consumers drain a backlog, and give up after a minute. */
const drain =
  (messages, bytes) =>
  async ({ cluster, connect, topic, tally, restartClock }) => {
    await inParallel(messages / 20, 4, async () => succeeded(await cluster.admin.sendBatch(topic, batchOf(20, bytes))));
    restartClock();
    let consumed = 0;
    let isOver = false;
    times(8, connect).forEach(async (client) => {
      while (!isOver) {
        await client.consume(topic, tally).then((count) => {
          consumed += count;
        });
      }
    });
    await eventually(() => consumed >= messages, 60_000);
    isOver = true;
    return { messages, unconsumed: messages - consumed };
  };

async function openConnections(count, { connect, topic }) {
  const clients = times(count, connect);
  await inParallel(count, 16, async (index) => succeeded(await clients[index].send(topic, KB)));
  return clients;
}

async function timersForOneInstant(context) {
  const properties = { TIMER_DELIVER_MS: Date.now() + 3000 };
  return produce(10_000, (client, topic) => client.send(topic, KB, properties))(context);
}

async function routesBesideSends(context) {
  const { topic, tally } = context;
  const clients = await openConnections(100, context);
  let isOver = false;
  const sending = times(500, async (index) => {
    while (!isOver) await tally.of(clients[index % 50].send(topic, KB));
  });
  const routes = new Tally();
  const queries = [];
  for (let index = 0; index < 2000; index++) {
    queries.push(tally.of(routes.of(clients[50 + (index % 50)].route(topic))));
    if (index % 25 === 0) await sleep(50);
  }
  await Promise.all(queries);
  isOver = true;
  await Promise.all(sending);
  return { routeP50Ms: routes.summary().p50Ms };
}

async function burst(context) {
  const clients = await openConnections(1200, context);
  const body = Buffer.alloc(200_000);
  await Promise.all(clients.map((client) => context.tally.of(client.send(context.topic, body))));
  return { messages: 2 * clients.length };
}

async function jobsThatClose({ connect, topic, tally }) {
  const jobs = times(300, connect);
  await inParallel(jobs.length, 16, (index) => tally.of(jobs[index].route(topic)));
  await Promise.all(jobs.flatMap((job) => times(5, () => job.sendOneway(topic, KB))));
  for (const job of jobs) job.close();
  return { messages: 5 * jobs.length };
}

async function bulkImport({ cluster, connect, topic, tally }) {
  const importers = times(32, connect);
  const batch = batchOf(1000, 300, (index) => ({ KEYS: `order-${index} customer-${index}` }));
  await inParallel(200, 32, (index) => tally.of(importers[index % 32].sendBatch(topic, batch)));
  return { messages: 200_000, unreadableAtEnd: 200_000 - (await cluster.admin.count(topic)) };
}

/**
 * Creates 1,500 topics and groups. Each group retries and dead-letters a message. Then 1,000 topics are deleted at
 * once.
 */
async function provisioning({ connect, topic, tally }) {
  const client = connect();
  const sent = succeeded(await client.send(topic, KB));
  await inParallel(1500, 64, async (index) => {
    await tally.of(client.createTopic(`${topic}-${index}`));
    await tally.of(client.createGroup(`${topic}-${index}`));
    for (const level of [18, -1]) await tally.of(client.sendBack(topic, `${topic}-${index}`, sent, level));
  });
  await Promise.all(
    times(1000, (index) => tally.of(client.call(Code.DELETE_TOPIC_IN_BROKER, { topic: `${topic}-${index}` }))),
  );
  return {};
}

/** Failed attempts are expected here, so they are reported but are not errors. */
async function masterKill(cluster) {
  const topic = 'app-kill';
  const clients = await openConnections(1000, { connect: () => cluster.connect(PROXY, 'app'), topic });
  cluster.kill(MASTER_NODE);
  const attempts = new Tally();
  const startMs = performance.now();
  const recovered = await Promise.all(
    clients.map((client) => eventually(async () => (await attempts.of(client.send(topic, KB))).code === 0, 60_000)),
  );
  const { errors: failedAttempts, firstError } = attempts.summary();
  return {
    recovered: recovered.filter(Boolean).length,
    seconds: (performance.now() - startMs) / 1000,
    failedAttempts,
    firstError,
  };
}

const plainSends = (messages) => produce(messages, (client, topic) => client.send(topic, KB));
/**
 * Name, paths, workload and topic type. A workload returns how many `messages` its topic must have in the end.
 * @type {[string, string[], Function, string?][]}
 */
const WORKLOADS = [
  ['warm-up', ['proxy'], plainSends(20_000)],
  ['sends', REMOTING, plainSends(30_000)],
  ['sends', ['grpc'], plainSends(8000)],
  ['pops of 1 KB', ['direct', 'grpc'], drain(16_000, 1024)],
  ['pops of 64 KB', ['direct', 'grpc'], drain(1000, 65_536)],
  ['transactions', REMOTING, produce(16_000, (client, topic) => client.transact(topic, KB)), 'TRANSACTION'],
  ['timers', REMOTING, timersForOneInstant, 'DELAY'],
  ['routes beside sends', ['proxy'], routesBesideSends],
  ['burst', REMOTING, burst],
  ['jobs that close', ['proxy'], jobsThatClose],
  ['import', REMOTING, bulkImport],
  ['provisioning', ['direct'], provisioning],
];

async function measure(cluster, path, workload, topic) {
  const [address, Type] = PATHS[path];
  const usage = () => [performance.now(), cluster.cpuMs(MASTER_NODE), cluster.cpuMs('proxy')];
  const tally = new Tally();
  let before = usage();
  const connect = () => cluster.connect(address, 'app', Type);
  const { messages, ...details } = await workload({
    cluster,
    connect,
    topic,
    tally,
    restartClock: () => {
      before = usage();
    },
  });
  const summary = tally.summary();
  let lost = 0;
  if (messages) {
    await eventually(async () => {
      lost = Math.max(0, messages - summary.errors - (await cluster.admin.count(topic)));
      return lost === 0;
    }, 30_000);
  }
  const [ms, brokerMs, proxyMs] = usage().map((value, index) => value - before[index]);
  const cpu = messages && { brokerUs: (1000 * brokerMs) / messages, proxyUs: (1000 * proxyMs) / messages };
  return { ...summary, disconnections: cluster.closeClients(), lost, ...details, seconds: ms / 1000, ...cpu };
}

const selected = new RegExp(options.only);
for (const profile of options.profiles.split(',')) {
  const cluster = await new Cluster(options.build, profile).start(['app']);
  await cluster.createTopic('app-kill');
  for (const [name, paths, workload, type] of WORKLOADS.filter(([name]) => selected.test(name))) {
    for (const path of paths) {
      const topic = `app-${name.replaceAll(' ', '-')}-${path}`;
      await cluster.createTopic(topic, type);
      const result = await measure(cluster, path, workload, topic);
      if (result.errors || result.disconnections || result.lost || result.unconsumed) process.exitCode = 1;
      report(name, { profile, path, ...result });
    }
  }
  report('peak memory', { profile, brokerMb: cluster.peakMb(MASTER_NODE), proxyMb: cluster.peakMb('proxy') });
  if (profile === 'secure' && selected.test('master kill')) report('master kill', await masterKill(cluster));
  await cluster.stop();
}
process.exit();
