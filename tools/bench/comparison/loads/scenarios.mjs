// Loads that do something to the cluster besides sending or reading.
import { setTimeout as sleep } from 'node:timers/promises';
import { diskReadBytesOf, processTreeOf, sum } from '../../capacity/usage.mjs';
import { createSender, updateConfig } from '../servers/admin.mjs';
import { evict } from '../servers/commit-log.mjs';
import { signalTree } from '../servers/processes.mjs';
import { BACKLOG } from './closed-loop.mjs';
import { PULL_BATCH, backlogReader, fill, sendLoad } from './remoting.mjs';

const MB = 1 << 20;
const SINGLE = { bytes: 1024, connections: 1, inFlight: 1 };
const SLICE_MS = 20;
const COLD_MESSAGES = 128_000;
/** More than the 32 MB at the end of its log that BatonMQ keeps in memory. */
const PADDING_MESSAGES = 32_000;
const CATCH_UP_MB = 400;
const FAULT_AFTER_MS = 1000;

/** Adds to what `close` does. */
const closing = (load, more) => ({ ...load, close: () => Promise.resolve(load.close()).then(more) });

export const throughProxy = (open, properties) => async (cluster, topic, javaClients) => {
  await cluster.startProxy(properties);
  return closing(await open(cluster, topic, javaClients), () => cluster.stopProxy());
};

/** Sends through the proxy, after checking that it and the master both insist on TLS, a signature and a permission. */
export async function securedLoad(cluster, topic, shape) {
  const { master, proxy, processes, replicas } = cluster;
  const credentials = await createSender(master.address, topic);
  const otherTopic = `${topic}-forbidden`;
  await cluster.createTopic(otherTopic, 1);
  const sendOne = async (server, to, changes) => {
    const load = await sendLoad({ master: server, replicas }, to, { ...SINGLE, credentials, tls: true, ...changes });
    return load.run(Infinity, 1).finally(load.close);
  };
  for (const [name, server] of Object.entries({ master, proxy })) {
    await processes.until(`the ${name} accepts the user`, () => sendOne(server, topic));
    const intrusions = {
      plaintext: () => sendOne(server, topic, { tls: false }),
      'a wrong signature': () => sendOne(server, topic, { credentials: { ...credentials, secretKey: 'wrong' } }),
      'a forbidden topic': () => sendOne(server, otherTopic),
    };
    for (const [what, send] of Object.entries(intrusions)) {
      const [{ status }] = await Promise.allSettled([send()]);
      if (status !== 'rejected') throw new Error(`expected the ${name} to reject ${what}`);
    }
  }
  return sendLoad(cluster, topic, { ...shape, credentials, tls: true });
}

export async function distantLoad(cluster, topic, shape) {
  const load = await sendLoad(cluster, topic, shape);
  const roundTripMs = 2 * cluster.configuration.delayMs;
  const run = async (ms) => {
    const result = await load.run(ms);
    if (result.latencies.some((latency) => latency < roundTripMs)) throw new Error('a send has bypassed the relay');
    return result;
  };
  return { ...load, run };
}

/** The files of the queues are created before the warm-up. */
export async function manyQueuesLoad(cluster, topic, shape) {
  await fill(cluster, topic, { ...shape, messages: shape.queues });
  return sendLoad(cluster, topic, shape);
}

export async function sustainedLoad(cluster, topic, shape) {
  const load = await sendLoad(cluster, topic, shape);
  return { ...load, round: (scale) => load.run(60_000 * scale, Infinity) };
}

/** Runs a load until `transfer`, which moves `mb` of message bodies, has ended. */
async function beside(load, transfer, mb) {
  const slices = [];
  let isOver = false;
  const repeat = async () => {
    while (!isOver) slices.push(await load.run(SLICE_MS));
  };
  await Promise.all([
    repeat(),
    transfer.finally(() => {
      isOver = true;
    }),
  ]);
  const [messages, seconds] = ['messages', 'seconds'].map((key) => sum(slices.map((slice) => slice[key])));
  return { messages, seconds, latencies: slices.flatMap(({ latencies }) => latencies), backlogMb: mb };
}

/** Single sends, while a backlog is read once from the disk. */
export async function coldReadLoad(cluster, topic) {
  const { address, pid, store } = cluster.master;
  const from = await cluster.queries.logEnd(address);
  await fill(cluster, topic, { ...BACKLOG, messages: COLD_MESSAGES });
  const to = await cluster.queries.logEnd(address);
  await fill(cluster, topic, { ...BACKLOG, messages: PADDING_MESSAGES });
  // Brokers judge by its distance from the end of the log whether a message is on the disk.
  await updateConfig(address, { accessMessageInMemoryMaxRatio: 0, maxTransferCountOnMessageInDisk: PULL_BATCH });
  const reader = await backlogReader(cluster, topic, COLD_MESSAGES);
  const live = await sendLoad(cluster, topic, SINGLE);
  const readBytes = () => sum(processTreeOf(pid).map(diskReadBytesOf));
  return {
    run: async (ms) => (await Promise.all([live.run(ms), reader.run(ms)]))[0],
    beforeRound: () => evict(store, from, to),
    async round() {
      const before = readBytes();
      const result = await beside(live, reader.readOnce(), (COLD_MESSAGES * BACKLOG.bytes) / MB);
      const read = readBytes() - before;
      if (read < 0.9 * (to - from)) throw new Error(`expected ${to - from} B from the disk, found ${read}`);
      return result;
    },
    async close() {
      for (const load of [reader, live]) load.close();
      await updateConfig(address, { accessMessageInMemoryMaxRatio: 40 });
    },
  };
}

/** Single sends, while a fourth replica copies the large messages that were written during its suspension. */
export async function catchUpLoad(cluster, topic, { haFlowControlEnable }) {
  const { master, queries, processes } = cluster;
  const learner = await cluster.startBroker(topic, { asyncLearner: true, syncFromLastFile: true });
  const caughtUp = async () => {
    const end = await queries.logEnd(master.address);
    await processes.until('the learner has caught up', async () => (await queries.logEnd(learner.address)) >= end, 50);
  };
  const live = await sendLoad(cluster, topic, SINGLE);
  await processes.untilListening(learner.address);
  await caughtUp();
  return {
    run: live.run,
    async beforeRound(scale) {
      signalTree(learner.pid, 'SIGSTOP');
      await fill(cluster, topic, { bytes: MB, connections: 4, inFlight: 4, messages: CATCH_UP_MB * scale });
      await updateConfig(master.address, { haFlowControlEnable });
    },
    round(scale) {
      signalTree(learner.pid, 'SIGCONT');
      return beside(live, caughtUp(), CATCH_UP_MB * scale);
    },
    async close() {
      live.close();
      await updateConfig(master.address, { haFlowControlEnable: false });
      await cluster.removeBroker(learner);
    },
  };
}

export const FAULTS = {
  hang: (cluster) => signalTree(cluster.master.pid, 'SIGSTOP'),
  kill: (cluster) => cluster.processes.kill(cluster.master.pid),
};

/** @param open a load that repeats each send until it is acknowledged, so that its longest latency is the outage */
export const failoverLoad = (open, fault) => async (cluster, topic, javaClients) => {
  const load = await open(cluster, topic, javaClients);
  const round = async () => {
    await cluster.findMaster();
    const [result] = await Promise.all([load.run(2 * FAULT_AFTER_MS), sleep(FAULT_AFTER_MS, cluster).then(fault)]);
    return result;
  };
  return { ...load, round };
};
