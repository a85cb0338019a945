// Compares the jobs per second of a Worker with those of BullMQ. Each side works off a backlog of empty jobs, with one
// server that syncs a write before it confirms it. Needs `redis-server` on the PATH, and installs BullMQ on first use.
//   node tools/bench/jobs.mjs [--slots 1,64] [--rounds 5] [--seconds 5]
//   --seconds  about how long a round lasts; the warm-up rounds find the number of jobs for that
import { execFileSync, execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { PLACE } from '../build/old-build.mjs';
import { optionsOf } from '../support/options.mjs';
import { median } from './statistics.mjs';

const require = createRequire(import.meta.url);
const { LocalCluster, freePorts } = require('../../packages/batonmq/dist/index.js');
const { Producer, Worker, json } = require('../../packages/client/dist/index.js');

const PEER = join(import.meta.dirname, 'bullmq');
const JOBS_PER_SEND = 250;
const FIRST_JOBS = 2000;
const WARM_UP_ROUNDS = 2;

const options = optionsOf(import.meta.url, {
  slots: { type: 'string', default: '1,64' },
  rounds: { type: 'string', default: '5' },
  seconds: { type: 'string', default: '5' },
});

/**
 * @typedef {object} Side
 * @property {string} name
 * @property {(queue: string) => Promise<{ add(): Promise<unknown>, close(): Promise<unknown> }>} open
 *   `add` enqueues JOBS_PER_SEND jobs
 * @property {(queue: string, slots: number, handler: () => Promise<void>) => Promise<() => Promise<void>>} work
 *   starts a worker, and returns what stops it once the server has confirmed its jobs
 * @property {() => Promise<unknown>} stop
 */

/** @returns {Promise<Side>} */
async function batonmq(directory) {
  const brokerProperties = { flushDiskType: 'SYNC_FLUSH' };
  const cluster = new LocalCluster({ directory, brokers: 1, nameServers: 1, brokerProperties });
  await cluster.start();
  const nameServers = cluster.namesrvAddress;
  return {
    name: 'BatonMQ',
    async open(topic) {
      await cluster.createTopic(topic, 4);
      const producer = new Producer({ nameServers });
      const jobs = Array.from({ length: JOBS_PER_SEND }, () => ({ topic, value: {} }));
      return { add: () => producer.sendBatch(jobs), close: () => producer.stop() };
    },
    async work(topic, concurrency, handler) {
      const worker = new Worker({ nameServers, group: topic, topic, concurrency, schema: json() }, handler);
      await worker.start();
      return () => worker.stop();
    },
    stop: () => cluster.stop(),
  };
}

/** @returns {Promise<Side>} */
async function bullmq(directory) {
  const redisVersion = /v=(\S+)/.exec(execFileSync('redis-server', ['--version'], { encoding: 'utf8' }))?.[1];
  execSync('npm install --ignore-scripts --include=dev --no-package-lock', { cwd: PEER, stdio: ['ignore', 2, 2] });
  const requirePeer = createRequire(join(PEER, 'package.json'));
  const peer = requirePeer('bullmq');

  mkdirSync(directory);
  const [port] = await freePorts(1);
  const settings = { port, bind: '127.0.0.1', dir: directory, save: '', appendonly: 'yes', appendfsync: 'always' };
  const argv = Object.entries(settings).flatMap(([key, value]) => [`--${key}`, String(value)]);
  const redis = spawn('redis-server', argv, { stdio: 'ignore' });
  const exited = once(redis, 'exit');
  const connection = { host: '127.0.0.1', port };
  return {
    name: `BullMQ ${requirePeer('./package.json').devDependencies.bullmq} on Redis ${redisVersion}`,
    async open(name) {
      // It reconnects until Redis listens.
      const queue = new peer.Queue(name, { connection }).on('error', () => {});
      const job = { name: 'job', data: {}, opts: { removeOnComplete: true } };
      const jobs = Array.from({ length: JOBS_PER_SEND }, () => job);
      return { add: () => queue.addBulk(jobs), close: () => queue.close() };
    },
    async work(name, concurrency, handler) {
      const worker = new peer.Worker(name, handler, { connection, concurrency });
      return () => worker.close();
    },
    stop() {
      redis.kill();
      return exited;
    },
  };
}

let queues = 0;

/** @returns jobs per second, from the start of the first job until the last one is confirmed */
async function round(side, slots, wanted) {
  const name = `jobs-${++queues}`;
  const count = Math.ceil(wanted / JOBS_PER_SEND) * JOBS_PER_SEND;
  const queue = await side.open(name);
  for (let added = 0; added < count; added += JOBS_PER_SEND) await queue.add();
  await queue.close();

  const { promise: allStarted, resolve } = Promise.withResolvers();
  let started = 0;
  let begunMs = 0;
  const stop = await side.work(name, slots, async () => {
    if (++started === 1) begunMs = performance.now();
    if (started === count) resolve(undefined);
  });
  await allStarted;
  await stop();
  if (started !== count) throw new Error(`${side.name}: expected ${count} jobs, found ${started}`);
  return (1000 * count) / (performance.now() - begunMs);
}

async function compare(sides, slots) {
  const rates = sides.map(() => []);
  for (let number = 0; number < WARM_UP_ROUNDS + Number(options.rounds); number++) {
    for (const [index, side] of sides.entries()) {
      const latest = rates[index].at(-1);
      rates[index].push(await round(side, slots, latest === undefined ? FIRST_JOBS : latest * Number(options.seconds)));
    }
  }

  const measured = rates.map((own) => own.slice(WARM_UP_ROUNDS));
  const [ours, theirs] = measured.map(median);
  console.log(`slots: ${slots}; ratio of the medians: ${(ours / theirs).toFixed(2)}; load ${loadavg()[0].toFixed(1)}`);
  for (const [index, own] of measured.entries()) {
    const [least, middle, most] = [Math.min(...own), median(own), Math.max(...own)].map(Math.round);
    console.log(`  ${sides[index].name}: ${middle} jobs/s (${least} to ${most})`);
  }
}

console.log(`${availableParallelism()} cores, Node.js ${process.version}`);
// Not the temporary directory, which may be in memory.
mkdirSync(PLACE, { recursive: true });
const directory = mkdtempSync(join(PLACE, 'jobs-'));
const sides = [];
try {
  sides.push(await batonmq(join(directory, 'batonmq')));
  sides.push(await bullmq(join(directory, 'redis')));
  for (const slots of options.slots.split(',').map(Number)) await compare(sides, slots);
} finally {
  for (const side of sides) await side.stop();
  rmSync(directory, { recursive: true, force: true });
}
