import { execFile } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { anonymousMbOf, cpuMsOf, mainThreadCpuMsOf, processTreeOf, sum } from '../capacity/usage.mjs';
import { median } from '../statistics.mjs';
import { warmUp } from '../warm-up.mjs';
import { COLD_SECONDS } from './rows.mjs';
import { summaryOf } from './summary.mjs';

/** Uncounted load before a round, during which overdue timers run. */
const LEAD_IN_MS = 300;
/** Before the first round, a JVM has been suspended or idle for the warm-ups of all other sides. */
const FIRST_LEAD_IN_MS = 2500;
/** The least warm-up for a row whose code paths are warm. */
const WARM_SECONDS = { jvm: 3.6, others: 2.4 };
/** V8 and Go need much less time than a JVM. */
const OTHERS_SHARE = 0.2;
/** A warm-up has at least six rounds, and gives up after `maxFactor` times its least duration. */
const WARM_UP = { maxRoundMs: 3000, maxFactor: 6 };
/** For a turn, besides its warm-up. A start gets twice as much, because all sides start at once. */
const LIMIT_MS = 100_000;
const MIN_FREE_GB = 16;

const ofTrees = (pids, measure) => sum(pids.flatMap(processTreeOf).map(measure));

/**
 * The CPU time of all brokers and proxies, of the average slave, and of the main threads of the master and of a
 * standalone proxy.
 */
const cpuMsOfParts = ({ pids, master, proxy, slaves = [] }) => ({
  all: ofTrees(pids, cpuMsOf),
  ...(slaves.length > 0 && { slave: sum(slaves.map(({ pid }) => ofTrees([pid], cpuMsOf))) / slaves.length }),
  mainThread: ofTrees([master.pid], mainThreadCpuMsOf),
  ...(proxy && { proxyThread: ofTrees([proxy.pid], mainThreadCpuMsOf) }),
});

/** Measures rows on the cluster of one side. The cluster is paused after each step. */
export class Runner {
  #warmPaths = new Set();
  #row;
  #load;
  #warmUp;
  #rounds;

  /**
   * @param options directory; javaClients; `scale`, a factor for all durations; `isFirst`, if it warms up the clients
   */
  constructor(side, configuration, options) {
    this.side = side;
    this.options = options;
    this.cluster = new side.Servers(side, configuration, options.directory);
  }

  start() {
    return this.#turn(() => this.cluster.start(), LIMIT_MS);
  }

  async prepare(row) {
    if (row.warmedBy && this.#coldSeconds(row.warmedBy) > 0) {
      await this.prepare(row.warmedBy);
      await this.finish();
    }
    this.#row = row;
    this.#rounds = [];
    const minMs = 1000 * this.#warmUpSeconds(row) * this.options.scale;
    const maxMs = row.isFailover ? minMs : WARM_UP.maxFactor * minMs;
    await this.#turn(async () => {
      this.#load = await this.#open(row);
      this.#warmUp = await warmUp(() => this.#speed(Math.min(minMs / 6, WARM_UP.maxRoundMs)), { minMs, maxMs });
      await this.#load.tune?.(this.options.scale);
    }, maxMs);
    for (const path of row.paths) this.#warmPaths.add(path);
  }

  round() {
    const load = this.#load;
    const { scale } = this.options;
    const counted = () => load.round?.(scale) ?? load.run(this.#row.roundMs * scale);
    return this.#turn(async () => {
      await load.run((this.side.isJvm && this.#rounds.length === 0 ? FIRST_LEAD_IN_MS : LEAD_IN_MS) * scale);
      await load.beforeRound?.(scale).then(() => this.#flush());
      this.#rounds.push(await (this.#row.isFailover ? counted() : this.#withUsage(counted)));
    });
  }

  finish() {
    return this.#turn(async () => {
      await this.#load.close();
      if (this.#row.isFailover) return;
      await this.cluster.check();
      await this.cluster.reclaimDisk();
    });
  }

  close() {
    return this.cluster.close();
  }

  get summary() {
    return { ...summaryOf(this.#rounds), warmUpSeconds: this.#warmUp.ms / 1000, isSteady: this.#warmUp.steady };
  }

  async #turn(work, extraMs = 0) {
    const { processes } = this.cluster;
    // A quick run only checks that everything works, and may share the machine.
    const limitMs = LIMIT_MS / this.options.scale + extraMs;
    const timer = new AbortController();
    const late = sleep(limitMs, undefined, { signal: timer.signal }).then(() => {
      throw new Error(`not within ${limitMs} ms: ${processes.waitingFor ?? 'a result'}`);
    });
    processes.signal('SIGCONT');
    await Promise.race([work(), late]).finally(() => timer.abort());
    await this.cluster.pause();
    await this.#flush();
  }

  /** Writes back the page cache, so that the kernel does not do it during another side's round. */
  #flush() {
    return promisify(execFile)('sync', ['--file-system', this.options.directory]);
  }

  async #open({ id, queues, attributes, open }) {
    const { bavail, bsize } = statfsSync(this.options.directory);
    if (bavail * bsize < MIN_FREE_GB * 2 ** 30) throw new Error(`expected ${MIN_FREE_GB} GB of free disk space`);
    const topic = id.replace('/', '-');
    await this.cluster.createTopic(topic, queues, attributes);
    return open[this.side.role](this.cluster, topic, this.options.javaClients);
  }

  #coldSeconds({ paths }) {
    return sum(paths.filter((path) => !this.#warmPaths.has(path)).map((path) => COLD_SECONDS[path]));
  }

  #warmUpSeconds(row) {
    const cold = this.#coldSeconds(row);
    if (this.side.isJvm || this.options.isFirst) return Math.max(WARM_SECONDS.jvm, cold);
    return Math.max(WARM_SECONDS.others, cold * OTHERS_SHARE);
  }

  /** Takes all of `ms`, even if the load ends early at its byte limit. */
  async #speed(ms) {
    const [{ messages, seconds, latencies }] = await Promise.all([this.#load.run(ms), sleep(ms)]);
    return this.#row.isPaced ? 1 / median(latencies) : messages / seconds;
  }

  async #withUsage(work) {
    const before = cpuMsOfParts(this.cluster);
    const result = await work();
    const used = Object.entries(cpuMsOfParts(this.cluster)).map(([part, ms]) => [part, ms - before[part]]);
    return { ...result, cpuMs: Object.fromEntries(used), memoryMb: ofTrees([this.cluster.master.pid], anonymousMbOf) };
  }
}
