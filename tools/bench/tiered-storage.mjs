// Measures tiered storage against SeaweedFS on loopback:  node tools/bench/tiered-storage.mjs [--rounds 5]
// Needs a build, `weed` on the PATH, and Linux for the CPU times. Both brokers are single masters without a controller.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { optionsOf } from '../support/options.mjs';
import { pullLoad } from './pull-load.mjs';
import { sendLoad } from './send-load.mjs';
import { median } from './statistics.mjs';

const require = createRequire(import.meta.url);
const { GetObjectCommand } = require('@aws-sdk/client-s3');
const { eventually } = require('../../e2e/dist/deadline.js');
const { Deployment, startAll } = require('../../e2e/dist/deployment.js');
const { Seaweed } = require('../../e2e/dist/seaweed.js');

const TOPIC = 'BenchTopic';
const QUEUES = 4;
const FILE_BYTES = 32 << 20;
/** Four commit log files. */
const PER_ROUND = 112_000;
const RAW_DOWNLOADS_AT_ONCE = 8;

const rounds = Number(optionsOf(import.meta.url, { rounds: { type: 'string', default: '5' } }).rounds);
const directory = mkdtempSync(join(tmpdir(), 'batonmq-tiered-'));
const deployment = new Deployment(directory);
const seaweed = await Seaweed.create(join(directory, 'seaweed'));

function cpuMsOf({ pid }, thread = '') {
  const fields = readFileSync(`/proc/${pid}${thread}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

const mainThreadMsOf = (broker) => cpuMsOf(broker, `/task/${broker.pid}`);

function print(title, samples) {
  const cells = Object.keys(samples[0]).map((name) => {
    const values = samples.map((sample) => sample[name]);
    const [middle, low, high] = [median(values), Math.min(...values), Math.max(...values)].map((value) =>
      value.toLocaleString('en', { maximumSignificantDigits: 3 }),
    );
    return `${name} ${middle} (${low} to ${high})`;
  });
  console.log(`${title}: ${cells.join('; ')}`);
}

/** The CPU times include the uploads that finish after the last send. */
async function sendRound(broker, load, status) {
  const cpuMs = () => [cpuMsOf(broker), mainThreadMsOf(broker), cpuMsOf(seaweed)];
  const before = cpuMs();
  const { perSecond, p99Ms } = await load.run(PER_ROUND);
  const behindMiB = Number((await status(broker)).get('tieredBehindBytes') ?? 0) / 2 ** 20;
  await eventually(
    60_000,
    'uploads',
    async () => ((await status(broker)).get('tieredBehindBytes') ?? '0') === '0',
    200,
  );
  const [brokerCpuUs, mainThreadUs, storeCpuUs] = cpuMs().map((ms, at) => ((ms - before[at]) * 1000) / PER_ROUND);
  return { perSecond, p99Ms, behindMiB, brokerCpuUs, mainThreadUs, storeCpuUs };
}

/** Downloads the objects with the SDK alone, and discards them. */
async function rawRound(keys) {
  const left = [...keys];
  const beganMs = performance.now();
  const cpu = process.cpuUsage();
  let bytes = 0;
  const download = async () => {
    for (let Key = left.pop(); Key !== undefined; Key = left.pop()) {
      const { Body } = await seaweed.client.send(new GetObjectCommand({ Bucket: seaweed.bucket, Key }));
      for await (const part of /** @type {import('node:stream').Readable} */ (Body)) bytes += part.length;
    }
  };
  await Promise.all(Array.from({ length: RAW_DOWNLOADS_AT_ONCE }, download));
  const mebibytes = bytes / 2 ** 20;
  const { user, system } = process.cpuUsage(cpu);
  return {
    MiBPerSecond: (mebibytes * 1000) / (performance.now() - beganMs),
    cpuMsPerMiB: (user + system) / 1000 / mebibytes,
  };
}

/** The backlog is several times the cache, so each round is cold. */
async function readRound(broker, reader, perQueue, status) {
  const before = cpuMsOf(broker);
  const threadBefore = mainThreadMsOf(broker);
  const beganMs = performance.now();
  const mebibytes = (await reader.run(QUEUES, perQueue)).bytes / 2 ** 20;
  return {
    MiBPerSecond: (mebibytes * 1000) / (performance.now() - beganMs),
    cpuMsPerMiB: (cpuMsOf(broker) - before) / mebibytes,
    mainThreadMsPerMiB: (mainThreadMsOf(broker) - threadBefore) / mebibytes,
    cacheMiB: Number((await status(broker)).get('tieredCacheBytes')) / 2 ** 20,
  };
}

async function stop() {
  await deployment.stop();
  await seaweed.kill();
  rmSync(directory, { recursive: true, force: true });
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop().then(() => process.exit(1)));
try {
  const { names } = await deployment.nameServers(1, 0);
  const common = {
    enableControllerMode: false,
    allAckInSyncStateSet: false,
    flushDiskType: 'ASYNC_FLUSH',
    mappedFileSizeCommitLog: FILE_BYTES,
  };
  const keys = {
    ...common,
    mappedFileSizeConsumeQueue: 6_000_000,
    fileReservedTime: 0,
    deleteWhen: '',
    deleteFileBatchMax: 1000,
  };
  const [plain] = await deployment.brokers(1, names[0].address, '', { ...keys, brokerName: 'plain' });
  const [tiered] = await deployment.brokers(1, names[0].address, '', { ...keys, ...seaweed.brokerKeys });
  await seaweed.start();
  await startAll([...names, plain, tiered]);
  const admin = deployment.admin(names[0].address, '');
  const status = ({ address }) => admin.brokers.status(address);
  const sides = [];
  for (const broker of [plain, tiered]) {
    await admin.createTopic(broker.address, TOPIC, QUEUES);
    sides.push({ broker, load: await sendLoad(broker.address, { topic: TOPIC, bytes: 1024 }), samples: [] });
  }
  for (let round = 0; round <= rounds; round++) {
    for (const { broker, load, samples } of sides) samples.push(await sendRound(broker, load, status));
    await admin.brokers.deleteExpiredCommitLog(plain.address);
  }
  for (const { load } of sides) load.close();
  // The first round warms up.
  print('sends of 1 KB, without tiered storage', sides[0].samples.slice(1));
  print('sends of 1 KB, with uploads', sides[1].samples.slice(1));

  await eventually(
    60_000,
    'the local log is deleted',
    async () => {
      await admin.brokers.deleteExpiredCommitLog(tiered.address);
      const now = await status(tiered);
      return now.get('commitLogMinOffset') === now.get('tieredMaxOffset');
    },
    500,
  );
  const chunks = (await seaweed.keys()).filter((key) => /\/segments\/.*\/\d+$/.test(key));
  const reader = await pullLoad(tiered.address, TOPIC);
  const raw = [];
  const cold = [];
  for (let round = 0; round <= rounds; round++) {
    raw.push(await rawRound(chunks));
    cold.push(await readRound(tiered, reader, (rounds * PER_ROUND) / QUEUES, status));
  }
  reader.close();
  print('downloads with the SDK alone', raw.slice(1));
  print('pulls of a cold backlog', cold.slice(1));
  console.log(`load average ${loadavg()[1].toFixed(1)}`);
} finally {
  await stop();
}
