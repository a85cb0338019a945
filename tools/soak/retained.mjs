// Measures what the servers retain: heap and buffers after a forced collection, and metric series.
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { sum } from '../bench/capacity/usage.mjs';

const LIMIT_MS = 30_000;

/** Makes a server export metrics on a free port, which its probe reports. */
export const METRICS_PROPERTIES = {
  metricsExporterType: 'PROM',
  metricsPromExporterHost: '127.0.0.1',
  metricsPromExporterPort: '0',
};

/** Loads probe.mjs into every Node.js process that this process starts from now on, and into their children. */
export class Probes {
  // The path of a Unix socket has at most 107 bytes, so the sockets are not in the directory that the user chooses.
  #directory = mkdtempSync(join(tmpdir(), 'batonmq-probes-'));

  constructor() {
    const preload = `--import=${new URL('probe.mjs', import.meta.url)}`;
    process.env['BATONMQ_SOAK_PROBES'] = this.#directory;
    process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`;
  }

  /**
   * @param {number[]} pids the processes of one server, such as a supervisor and its broker
   * @throws Error if one of them does not respond, or none serves metrics
   */
  async retainedBy(pids) {
    const answers = await Promise.all(pids.map((pid) => this.#ask(pid)));
    const metricsPort = answers.find((answer) => answer.metricsPort !== undefined)?.metricsPort;
    if (metricsPort === undefined) throw new Error('no process serves metrics');
    return {
      heapMb: sum(answers.map(({ heapUsed }) => heapUsed)) / 2 ** 20,
      buffersMb: sum(answers.map(({ arrayBuffers }) => arrayBuffers)) / 2 ** 20,
      series: await countSeries(metricsPort),
    };
  }

  close() {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** @returns {Promise<any>} */
  #ask(pid) {
    return json(connect({ path: join(this.#directory, String(pid)), signal: AbortSignal.timeout(LIMIT_MS) }));
  }
}

async function countSeries(port) {
  const response = await fetch(`http://127.0.0.1:${port}/metrics`, { signal: AbortSignal.timeout(LIMIT_MS) });
  const text = await response.text();
  if (!response.ok) throw new Error(`/metrics answered ${response.status}: ${text}`);
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).length;
}
