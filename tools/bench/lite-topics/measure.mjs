// One replica group of two brokers, measured while its number of lite topics grows.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf } from '../capacity/usage.mjs';
import { liteTopicName, sendLoad } from '../send-load.mjs';
import { median } from '../statistics.mjs';
import { warmUp } from '../warm-up.mjs';

const require = createRequire(import.meta.url);
const { AdminQueries } = require('../../../e2e/dist/admin-queries.js');
const { nodeHost, silentLog } = require('../../../packages/host/dist/index.js');
const { Requests } = require('../../../packages/protocol/dist/index.js');
const { RemotingClient } = require('../../../packages/remoting/dist/index.js');

const TOPIC = 'Sessions';
const BODY_BYTES = 128;
/** Coprime to every count, so that consecutive messages go to distant lite topics. */
const STEP = 7919;
const LIMIT_MS = 600_000;
const POLL_MS = 20;
/** At every size, because the master of each size was a slave until then. */
const WARM_UP = { minMs: 15_000, maxMs: 90_000 };
const SAMPLES = 5;
/** RocketMQ's configuration for millions of LMQs: files for topics, RocksDB for LMQs. */
const JAVA_PROPERTIES = {
  enableLmq: 'true',
  enableMultiDispatch: 'true',
  maxLmqConsumeQueueNum: '100000000',
  rocksdbCQDoubleWriteEnable: 'true',
  combineCQUseRocksdbForLmq: 'true',
};

/** A process and its descendants: `mqbroker` runs under a supervisor. */
function processesOf(pid) {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return [pid, ...children.flatMap(processesOf)];
}

const sumOver = (node, of) => processesOf(node.pid).reduce((sum, pid) => sum + of(pid), 0);
const cpuMs = (node) => sumOver(node, cpuMsOf);
/** Without mapped files, which are page cache. */
const memoryMb = (node) =>
  sumOver(node, (pid) => Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024);

/** @returns the milliseconds until `holds` resolves to true */
async function until(what, holds) {
  const began = performance.now();
  let problem = '';
  const note = (error) => {
    problem = `: ${error.message}`;
  };
  while (!(await holds().catch(note))) {
    if (performance.now() - began > LIMIT_MS) throw new Error(`not within ${LIMIT_MS} ms: ${what}${problem}`);
    await sleep(POLL_MS);
  }
  return performance.now() - began;
}

export class LiteTopicBench {
  #queries = new AdminQueries();
  #client = new RemotingClient(nodeHost(silentLog));
  #count = 0;

  /** @param messages per sample of the send rate */
  static async open(side, isJava, messages) {
    const brokerProperties = { mappedFileSizeCommitLog: String(1 << 30), ...(isJava ? JAVA_PROPERTIES : {}) };
    const bench = new LiteTopicBench(await side.cluster({ nameServers: 1, brokers: 2, brokerProperties }), messages);
    const { master, slave } = await bench.#roles();
    // A Java slave copies the topics of its master only every few seconds.
    for (const { address } of isJava ? [master, slave] : [master]) {
      await bench.#queries.createTopic(address, TOPIC, 4, '+message.type=LITE');
    }
    return bench;
  }

  constructor(cluster, messages) {
    this.cluster = cluster;
    this.messages = messages;
  }

  /** Adds lite topics up to `count`, each with one message, and measures. The brokers swap roles. */
  async measureAt(count) {
    const { master, slave } = await this.#roles();
    const added = count - this.#count;
    await this.#send(master, added, () => this.#count++);
    let at = 0;
    const next = () => {
      at = (at + STEP) % count;
      return at;
    };
    const sample = () => this.#sendAndDispatch(master, next);
    const warm = await warmUp(async () => (await sample()).perSecond, WARM_UP);
    const samples = [];
    while (samples.length < SAMPLES) samples.push(await sample());
    const [perSecond, cpuUs] = ['perSecond', 'cpuUs'].map((key) => median(samples.map((one) => one[key])));
    const row = { count, warmUpMs: warm.ms, perSecond, cpuUs, memoryMb: memoryMb(master) };
    await this.#dispatched(slave);
    const end = await this.#endOf(master, count - 1);

    const killed = this.cluster.kill(master.name);
    row.failoverMs = await until('a send to the new master', () => this.#send(slave, 1, () => count - 1, 1));
    await killed;
    await until('the new master has the last lite topic', async () => (await this.#endOf(slave, count - 1)) > end);

    [row.crashStartMs, row.crashStartCpuMs] = await this.#start(master);
    await this.#roles();
    const began = performance.now();
    process.kill(master.pid, 'SIGTERM');
    await until(`${master.name} has stopped`, async () => !master.running);
    row.stopMs = performance.now() - began;
    [row.startMs, row.startCpuMs] = await this.#start(master);
    return { ...row, load: loadavg()[0] };
  }

  async close() {
    await Promise.all([this.#queries.stop(), this.#client.stop()]);
  }

  /** Waits until both brokers are in sync. */
  async #roles() {
    let state;
    await until('both brokers are in sync', async () => {
      state = await this.cluster.groupState();
      return state.syncStateSet.length === 2;
    });
    const brokers = this.cluster.nodes.filter(({ kind }) => kind === 'broker');
    const master = brokers.find(({ address }) => address === state.masterAddress);
    return { master, slave: brokers.find((node) => node !== master) };
  }

  async #send({ address }, messages, nextLiteTopic, connections = 4) {
    const load = await sendLoad(address, { topic: TOPIC, bytes: BODY_BYTES, connections, nextLiteTopic });
    return load.run(messages).finally(load.close);
  }

  /** Includes the time to index the messages, which both brokers do after the acknowledgement. */
  async #sendAndDispatch(master, next) {
    await this.#dispatched(master);
    const began = performance.now();
    const cpuBefore = cpuMs(master);
    await this.#send(master, this.messages, next);
    await this.#dispatched(master);
    const perSecond = (1000 * this.messages) / (performance.now() - began);
    return { perSecond, cpuUs: (1000 * (cpuMs(master) - cpuBefore)) / this.messages };
  }

  #dispatched({ address }) {
    return until('all messages are dispatched', async () => (await this.#queries.dispatchBehind(address)) === 0);
  }

  async #endOf({ address }, number) {
    const request = Requests.GetMaxOffset.request({ topic: `%LMQ%$${TOPIC}$${liteTopicName(number)}`, queueId: 0 });
    const end = Number((await this.#client.invoke(address, request, 30_000)).extFields.offset);
    if (!(end > 0)) throw new Error(`${address} does not have the lite topic ${liteTopicName(number)}`);
    return end;
  }

  /** @returns the time and the CPU time until the broker has loaded its store and responds */
  async #start(node) {
    const started = this.cluster.restart(node.name);
    const ms = await until(`${node.name} responds`, async () => (await this.#queries.logEnd(node.address)) > 0);
    const result = [ms, cpuMs(node)];
    await started;
    return result;
  }
}
