// CPU time and bytes per message in a group of three replicas, for docs/evaluation/capacity.md. Needs a build and
// Linux.
//   node tools/bench/capacity/messages.mjs
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pullLoad } from '../pull-load.mjs';
import { sendLoad } from '../send-load.mjs';
import { median } from '../statistics.mjs';
import { cpuDuring, report, residentMbOf } from './usage.mjs';

const require = createRequire(import.meta.url);
const { LocalCluster } = require('../../../packages/batonmq/dist/index.js');

const QUEUES = 4;
const ROUNDS = 3;
/** `window` is the number of sends in flight on each connection. The first round is a warm-up. */
const LOADS = [
  { bytes: 1024, connections: QUEUES, window: 64, messages: 40_000 },
  { bytes: 128, connections: QUEUES, window: 64, messages: 40_000 },
  { bytes: 16_384, connections: QUEUES, window: 64, messages: 6000 },
  { bytes: 1024, connections: 1, window: 1, messages: 3000 },
];

const directory = mkdtempSync(join(tmpdir(), 'batonmq-capacity-'));
const cluster = new LocalCluster({
  directory,
  brokers: 3,
  nameServers: 1,
  brokerProperties: { flushDiskType: 'ASYNC_FLUSH' },
});
try {
  await cluster.start();
  const { masterAddress } = await cluster.groupState();
  const brokers = cluster.nodes.filter(({ kind }) => kind === 'broker');
  const master = brokers.find(({ address }) => address === masterAddress);
  const pids = [master.pid, brokers.find((one) => one !== master).pid];
  const logEnd = async () => Number((await cluster.admin.brokers.status(masterAddress)).get('commitLogMaxOffset'));
  /** @returns the median CPU µs per message of the master and of a slave */
  const costOf = async (messages, work) => {
    const rounds = [];
    for (let round = 0; round <= ROUNDS; round++) rounds.push((await cpuDuring(pids, work)).cpuMs);
    return pids.map((_, at) => (median(rounds.slice(1).map((cpuMs) => cpuMs[at])) * 1000) / messages);
  };

  for (const [at, { messages, ...shape }] of LOADS.entries()) {
    const topic = `Capacity${at}`;
    await cluster.createTopic(topic, QUEUES);
    const sender = await sendLoad(masterAddress, { topic, ...shape });
    const before = await logEnd();
    const [masterUs, slaveUs] = await costOf(messages, () => sender.run(messages));
    const sent = messages * (ROUNDS + 1);
    const logBytes = Math.round(((await logEnd()) - before) / sent);
    sender.close();
    const reader = await pullLoad(masterAddress, topic);
    const [pullUs] = await costOf(sent, () => reader.run(shape.connections, sent / shape.connections));
    reader.close();
    report('per message', { ...shape, masterUs, slaveUs, pullUs, logBytes });
  }
  const { cpuMs, seconds } = await cpuDuring(pids, () => sleep(20_000));
  report('idle master and slave', {
    corePercent: cpuMs.map((ms) => ms / seconds / 10),
    residentMb: pids.map(residentMbOf),
  });
} finally {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}
