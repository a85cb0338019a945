// Six floods by one user, beside a quiet user, on the secure example with quotas and a connection limit. No process may
// die, the master must stay, and the quiet user must get no error. Prints a JSON line per flood. The list of floods is
// fixed. Needs Linux, OpenSSL and the ports of `npm start`.
//
// node tools/bench/limits/floods.mjs [--build CHECKOUT] [--no-quotas] [--seconds 6] [--only PATTERN]
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { optionsOf } from '../../support/options.mjs';
import { report } from '../capacity/usage.mjs';
import { Code, QUEUES, batchOf } from './client.mjs';
import { Cluster, MASTER, MASTER_NODE, PROXY } from './cluster.mjs';
import { Tally, inParallel, succeeded, times } from './tally.mjs';

const options = optionsOf(import.meta.url, {
  build: { type: 'string', default: '.' },
  'no-quotas': { type: 'boolean' },
  seconds: { type: 'string', default: '6' },
  only: { type: 'string', default: '' },
});
const QUOTA = { sentMessages: 5000, sentBytes: 10 * 2 ** 20, readBytes: 20 * 2 ** 20, changes: 20 };
const SMALL = Buffer.alloc(100);
const LARGE = Buffer.alloc(4_000_000);
let topicCount = 0;

async function churnTopic(client) {
  const topic = `noisy-${++topicCount}`;
  const created = await client.createTopic(topic);
  if (created.code !== 0) return created;
  await client.send(topic, SMALL);
  return client.call(Code.DELETE_TOPIC_IN_BROKER, { topic });
}

/**
 * Each flood keeps `width` requests in flight, on 16 connections, and repeats each one at once, whatever its result.
 */
const FLOODS = {
  none: { width: 0 },
  'small sends': { width: 4000, request: (client) => client.send('noisy', SMALL) },
  'large sends': { width: 32, request: (client) => client.send('noisy', LARGE) },
  'backlog reads': { width: 512, request: (client, index) => client.pull('noisy-backlog', index % QUEUES, 1000) },
  polls: { width: 20_000, request: (client, index) => client.pull('noisy-empty', index % QUEUES, 1000) },
  connections: { width: 200, request: (_, index, connect) => connect(index).send('noisy', SMALL) },
  'topic churn': { width: 64, request: churnTopic, addresses: [MASTER] },
};

async function flood(cluster, { width, request, addresses = [MASTER, PROXY] }) {
  const connect = (index) => cluster.connect(addresses[index % addresses.length], 'noisy');
  const clients = times(16, connect);
  const tally = new Tally();
  const ms = 1000 * Number(options.seconds);
  const endMs = performance.now() + ms;
  const loops = times(width, async (index) => {
    while (performance.now() < endMs) await tally.of(request(clients[index % clients.length], index, connect));
  });
  await Promise.all([sleep(ms), ...loops]);
  cluster.closeClients();
  return tally.summary();
}

const cluster = await new Cluster(options.build, 'secure').start(['noisy', 'quiet'], { maxConnections: '500' });
for (const topic of ['quiet', 'noisy', 'noisy-backlog', 'noisy-empty']) await cluster.createTopic(topic);
await inParallel(64, 4, async () => succeeded(await cluster.admin.sendBatch('noisy-backlog', batchOf(16, 65_536))));
if (!options['no-quotas']) succeeded(await cluster.admin.call(Code.UPDATE_QUOTA, { username: 'noisy', ...QUOTA }));

for (const name of Object.keys(FLOODS).filter((one) => new RegExp(options.only).test(one))) {
  const pids = cluster.pids();
  const { masterEpoch } = await cluster.state();
  const workerData = [MASTER, PROXY].map((address) => cluster.target(address, 'quiet'));
  const quietUser = new Worker(new URL('quiet-user.mjs', import.meta.url), { workerData });
  await once(quietUser, 'message');
  const noisy = await flood(cluster, FLOODS[name]);
  quietUser.postMessage('stop');
  const [[direct, proxied]] = await once(quietUser, 'message');
  await quietUser.terminate();
  const died = pids.filter((pid) => !cluster.pids().includes(pid)).length;
  const failovers = (await cluster.state()).masterEpoch - masterEpoch;
  if (died + failovers + direct.errors + proxied.errors !== 0) process.exitCode = 1;
  report(name, { direct, proxied, died, failovers, noisy });
}
report('peak memory', { brokerMb: cluster.peakMb(MASTER_NODE), proxyMb: cluster.peakMb('proxy') });
process.exit();
