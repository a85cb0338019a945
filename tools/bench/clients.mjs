// Compares @batonmq/client with RocketMQ's clients on one cluster. Run `npm run build` first; see --help.
import { mkdirSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { LocalCluster } from 'batonmq';
import { javaProgram } from '../../e2e/dist/client-programs.js';
import { LineProgram } from '../../e2e/dist/line-program.js';
import { withTemporaryDirectory } from '../../e2e/dist/paths.js';
import { compare, median } from './statistics.mjs';

/**
 * @typedef {Record<string, string | number | boolean>} Command see tools/bench/java/programs/ClientRound.java
 * @typedef {{ program: 'ours' | 'official' | 'BenchProducer' | 'BenchConsumer', mode: string, autoBatch?: true }} Side
 * @typedef {{ messages: number, topic: string, ours: Side, peer: Side }} Row
 * @typedef {{ perSecond: number, cpuMicros: number }} Measurement
 */

const SENT = 'sent';
const BACKLOG = 'backlog';
const IN_FLIGHT = 16;
const ROUND_LIMIT_MS = 120_000;

/** @type {(mode: string, messages: number) => Row} */
const consumerRow = (mode, messages) => ({
  messages,
  topic: BACKLOG,
  ours: { program: 'ours', mode },
  peer: { program: 'BenchConsumer', mode },
});

/** @type {Side} */
const SEND = { program: 'ours', mode: 'send' };
/** @type {Side} */
const JAVA_SEND = { program: 'BenchProducer', mode: 'send' };

/** @type {Record<string, Row>} */
const ROWS = {
  Consumer: consumerRow('push', 200_000),
  BatchConsumer: consumerRow('batch', 200_000),
  broadcast: consumerRow('broadcast', 200_000),
  SimpleConsumer: consumerRow('pop', 30_000),
  Producer: { messages: 30_000, topic: SENT, ours: SEND, peer: JAVA_SEND },
  autoBatch: { messages: 30_000, topic: SENT, ours: { ...SEND, autoBatch: true }, peer: JAVA_SEND },
  official: { messages: 5000, topic: SENT, ours: SEND, peer: { program: 'official', mode: 'official' } },
};

const USAGE = `usage: node tools/bench/clients.mjs [--rounds 5] [--warm-up 8] [--bytes 1024] [--scale 1] [ROW...]
rows: ${Object.keys(ROWS).join(', ')}; by default all
--warm-up counts rounds, and --scale multiplies the messages of a round
`;

/** Each client has one process for all its rounds, so that it stays warm. */
class Programs {
  /** @type {Map<Side['program'], LineProgram>} */
  #running = new Map();
  #groupCount = 0;

  /**
   * @param {Awaited<ReturnType<typeof javaProgram>>} java
   * @param {Command} common what all rounds have in common
   */
  constructor(java, common) {
    this.java = java;
    this.common = common;
  }

  /**
   * Runs a round. A consumer gets a new group, and so begins at the start of the backlog.
   * @param {Side} side
   * @param {{ topic: string, messages: number, inFlight?: number }} load
   * @returns {Promise<Measurement>}
   */
  async measure({ program, ...mode }, load) {
    this.#groupCount += 1;
    const command = { ...this.common, ...mode, ...load, group: `bench-${this.#groupCount}` };
    const line = Object.entries(command).map(([name, value]) => `${name}=${value}`);
    const { error, seconds, cpuSeconds } = await this.#of(program).invoke(line.join(' '), 'result', ROUND_LIMIT_MS);
    if (error !== undefined) throw new Error(`${program} failed in the mode ${mode.mode}: ${JSON.stringify(error)}`);
    return { perSecond: load.messages / Number(seconds), cpuMicros: (Number(cpuSeconds) * 1e6) / load.messages };
  }

  close() {
    for (const program of this.#running.values()) program.kill();
  }

  /** @param {Side['program']} name */
  #of(name) {
    const args = [join(import.meta.dirname, 'node', 'client-rounds.mjs')];
    const program =
      this.#running.get(name) ??
      (name === 'ours' || name === 'official'
        ? new LineProgram({ name, command: process.execPath, args })
        : this.java(name, {}));
    this.#running.set(name, program);
    return program;
  }
}

/**
 * Alternates the two sides of a row.
 * @param {Programs} programs
 * @param {Row} row
 * @param {{ rounds: number, warmUp: number }} plan
 * @returns {Promise<string[]>} the cells of its line in the table
 */
async function measureRow(programs, { messages, topic, ...sides }, { rounds, warmUp }) {
  /** @type {Record<'ours' | 'peer', Measurement[]>} */
  const measured = { ours: [], peer: [] };
  for (let round = -warmUp; round < rounds; round++) {
    const ours = await programs.measure(sides.ours, { topic, messages });
    const peer = await programs.measure(sides.peer, { topic, messages });
    process.stderr.write(`${JSON.stringify({ round, ours, peer })}\n`);
    if (round < 0) continue;
    measured.ours.push(ours);
    measured.peer.push(peer);
  }

  const both = [measured.ours, measured.peer];
  const [ourRates, peerRates] = both.map((side) => side.map(({ perSecond }) => perSecond));
  const { ratio, verdict } = compare(ourRates, peerRates, 'more');
  return [
    ...[ourRates, peerRates].map((rates) => median(rates).toLocaleString('en', { maximumSignificantDigits: 3 })),
    `${ratio.toFixed(2)} (${verdict})`,
    ...both.map((side) => median(side.map(({ cpuMicros }) => cpuMicros)).toFixed(1)),
    loadavg()[0].toFixed(1),
  ];
}

/**
 * Prints a Markdown table, and each round to standard error.
 * @param {string[]} args
 * @returns {Promise<number>} the exit code
 */
async function benchClients(args) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      'warm-up': { type: 'string', default: '8' },
      bytes: { type: 'string', default: '1024' },
      scale: { type: 'string', default: '1' },
      help: { type: 'boolean', default: false },
    },
  });
  const names = positionals.length > 0 ? positionals : Object.keys(ROWS);
  if (values.help || !names.every((name) => Object.hasOwn(ROWS, name))) {
    process.stderr.write(USAGE);
    return values.help ? 0 : 2;
  }
  const rows = names.map((name) => ({
    ...ROWS[name],
    messages: Math.ceil(ROWS[name].messages * Number(values.scale)),
  }));
  const plan = { rounds: Number(values.rounds), warmUp: Number(values['warm-up']) };

  await withTemporaryDirectory('bench-clients', async (directory) => {
    const logs = join(directory, 'client');
    mkdirSync(logs);
    const java = await javaProgram('client-5.5.1', logs, ['-Xms512m', '-Xmx512m']);
    const cluster = new LocalCluster({
      directory: join(directory, 'cluster'),
      brokers: 1,
      proxy: names.includes('official'),
      // Only the Java consumer that asks the broker for its queues follows this mode.
      brokerProperties: { flushDiskType: 'ASYNC_FLUSH', defaultMessageRequestMode: 'POP' },
    });
    await cluster.start();
    const addresses = { namesrv: cluster.namesrvAddress, endpoint: cluster.grpcEndpoint ?? '' };
    const programs = new Programs(java, { ...addresses, bodyBytes: values.bytes, inFlight: IN_FLIGHT });
    try {
      for (const topic of [SENT, BACKLOG]) await cluster.createTopic(topic, 8);
      const messages = Math.max(0, ...rows.filter(({ topic }) => topic === BACKLOG).map((row) => row.messages));
      if (messages > 0) await programs.measure(SEND, { topic: BACKLOG, messages, inFlight: 256 });

      const print = (/** @type {string[]} */ cells) => process.stdout.write(`| ${cells.join(' | ')} |\n`);
      print(['row', 'ours, per second', 'peer, per second', 'ratio', 'our CPU, µs', 'its CPU, µs', 'load']);
      print(['---', ...Array(6).fill('--:')]);
      for (const [index, row] of rows.entries()) print([names[index], ...(await measureRow(programs, row, plan))]);
    } finally {
      programs.close();
      await cluster.stop();
    }
  });
  return 0;
}

process.exitCode = await benchClients(process.argv.slice(2));
