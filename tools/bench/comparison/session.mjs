import { rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from '../capacity/usage.mjs';
import { median } from '../statistics.mjs';
import { warmUp } from '../warm-up.mjs';
import { JavaClients } from './client-loads.mjs';
import { BareServer, Cluster } from './clusters.mjs';
import { cpuMsOfTrees, memoryMbOfTree } from './processes.mjs';
import { COLD_SECONDS } from './rows.mjs';
import { summaryOf } from './summary.mjs';

const ROUND_MS = 1200;
/** After SIGCONT, overdue timers run, and then the load does, before anything is counted. */
const SETTLE_MS = 100;
const LEAD_IN_MS = 300;
/** The least warm-up for a row whose code paths are warm. */
const WARM_SECONDS = { first: 4.5, others: 2.4 };
/** V8 needs much less time than the JVM. The first side also warms up the client. */
const OTHERS_SHARE = 0.25;
/** A warm-up has at least six rounds, and gives up after `maxFactor` times its least duration. */
const WARM_UP = { maxRoundMs: 3000, maxFactor: 3 };
const CEILING_ROUNDS = 3;
const TURN_LIMIT_MS = 360_000;
const MIN_FREE_GB = 16;

function withinLimit(work) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no result within ${TURN_LIMIT_MS} ms`)), TURN_LIMIT_MS);
  });
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}

/** Runs a load, and takes all of `ms` even if it ends early at its byte limit. */
async function runFor(load, ms) {
  const [result] = await Promise.all([load.run(ms), sleep(ms)]);
  return result;
}

/**
 * The clusters of all sides for one configuration. Only one runs at a time, and the others are suspended: idle servers use
 * CPU time, and machine speed varies too much to measure one side after the other.
 */
export class Session {
  #clusters;
  #started = new Set();
  #warmPaths = new Set();
  #javaClients;

  /** @param options rounds; `scale`, a factor for all durations; directory, which `close` deletes */
  constructor(sides, configuration, options) {
    this.configuration = configuration;
    this.options = options;
    this.#javaClients = new JavaClients(join(options.directory, 'clients'));
    this.#clusters = sides.map((side, index) => {
      const Servers = side.role === 'ceiling' ? BareServer : Cluster;
      return new Servers(side, configuration, join(options.directory, String(index)));
    });
  }

  /** @returns the row's summary for each side, by name */
  async measure(row) {
    if (row.isLarge && !this.#warmPaths.has('send')) await this.measure(this.configuration.rows[0]);
    const clusters = this.#clusters.filter(({ side }) => side.role !== 'ceiling' || row.hasCeiling);
    const runs = [];
    for (const cluster of clusters) runs.push(await this.#turn(cluster, () => this.#prepare(cluster, row)));
    for (const path of row.paths) this.#warmPaths.add(path);
    for (let round = 0; round < this.options.rounds; round++)
      for (const { cluster, load, rounds } of runs)
        if (cluster.side.role !== 'ceiling' || round < CEILING_ROUNDS)
          rounds.push(await this.#turn(cluster, () => this.#round(cluster, load)));
    for (const { cluster, load } of runs)
      await this.#turn(cluster, async () => {
        await load.close();
        await cluster.check();
        await cluster.reclaimDisk();
      });
    return Object.fromEntries(
      runs.map(({ cluster, warm, rounds }) => [cluster.side.name, { ...summaryOf(rounds), ...warm }]),
    );
  }

  async close({ keepLogs = false } = {}) {
    this.#javaClients.close();
    await Promise.all(this.#clusters.map((cluster) => cluster.close()));
    if (!keepLogs) rmSync(this.options.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  async #turn(cluster, work) {
    cluster.processes.signal('SIGCONT');
    await sleep(SETTLE_MS);
    const result = await withinLimit(work()).catch((error) => {
      throw new Error(`${cluster.side.name}: ${error.message}`, { cause: error });
    });
    cluster.processes.signal('SIGSTOP');
    await cluster.flush();
    return result;
  }

  async #prepare(cluster, row) {
    const { bavail, bsize } = statfsSync(this.options.directory);
    if (bavail * bsize < MIN_FREE_GB * 2 ** 30) throw new Error(`expected ${MIN_FREE_GB} GB of free disk space`);
    if (!this.#started.has(cluster)) await cluster.start();
    this.#started.add(cluster);
    await cluster.check();
    const topic = row.id.replace('/', '-');
    await cluster.createTopic(topic);
    const load = await row.open(cluster, topic, this.#javaClients);
    const minMs = 1000 * this.#warmUpSeconds(cluster, row) * this.options.scale;
    const speed = async () => {
      const { messages, seconds, latencies } = await runFor(load, Math.min(minMs / 6, WARM_UP.maxRoundMs));
      return row.isPaced ? 1 / median(latencies) : messages / seconds;
    };
    const { ms, steady } = await warmUp(speed, { minMs, maxMs: WARM_UP.maxFactor * minMs });
    // Retention would also delete the backlog of a row that reads one.
    if (row.paths.includes('send')) await cluster.reclaimDisk();
    return { cluster, load, rounds: [], warm: { warmUpSeconds: ms / 1000, isSteady: steady } };
  }

  #warmUpSeconds(cluster, row) {
    if (cluster.side.role === 'ceiling') return WARM_SECONDS.others / 2;
    const cold = sum(row.paths.filter((path) => !this.#warmPaths.has(path)).map((path) => COLD_SECONDS[path]));
    const isFirst = cluster === this.#clusters[0];
    return isFirst ? Math.max(WARM_SECONDS.first, cold) : Math.max(WARM_SECONDS.others, cold * OTHERS_SHARE);
  }

  async #round(cluster, load) {
    await load.run(LEAD_IN_MS * this.options.scale);
    const before = cpuMsOfTrees(cluster.brokerPids);
    const result = await load.run(ROUND_MS * this.options.scale);
    return { ...result, cpuMs: cpuMsOfTrees(cluster.brokerPids) - before, memoryMb: memoryMbOfTree(cluster.masterPid) };
  }
}
