// Runs a three-replica cluster and its proxy with mixed traffic, retention and failovers, while topics, groups and
// clients come and go. It uses supervisors:
//   npx nx soak tools -- [--minutes 30] [--rate 6] [--keep DIR] [--chaos SEED] [--inject-loss] [--report]
// Exits with 0 only if no acknowledged message was lost. From 10 minutes on, heap, buffers, metric series and
// descriptors must have levelled off. From 30 minutes on, so must process memory and disk use, and a run that passes
// rewrites tools/soak/results.json and the section of docs/evaluation/benchmarks.md. Needs Linux.
//   --rate         sends per second of each feature
//   --keep         keeps stores, logs, results and the plot in DIR; a failed run keeps them anyway
//   --chaos        kills, stops and freezes random nodes every few seconds, two at a time. Only loss is judged, because
//                  restarts hide leaks
//   --inject-loss  recalls an acknowledged timer message without telling the checker, so the run must fail
//   --report       only rewrites the documents from results.json
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from '../bench/capacity/usage.mjs';
import { DOCS, environment, writeResults, writeSection } from '../bench/documents.mjs';
import { optionsOf } from '../support/options.mjs';
import { LONG_LIVED_BROKER, failOver, untilAllInSync } from './failovers.mjs';
import { RESOURCES, growthOf } from './levels.mjs';
import { injectRandomFaults } from './random-faults.mjs';
import { markdown, plot } from './report.mjs';
import {
  RETENTION_PROPERTIES,
  deletedLogFiles,
  expireFiles,
  processesOf,
  usageOf,
  wasRestartedBySupervisor,
} from './resources.mjs';
import { METRICS_PROPERTIES, Probes } from './retained.mjs';
import { Traffic } from './traffic.mjs';

const require = createRequire(import.meta.url);
const { LocalCluster } = require('batonmq');
const { Prng } = require('../../packages/simulator/dist/index.js');

const RESULTS = join(import.meta.dirname, 'results.json');
const FULL_MINUTES = 30;
const SAMPLES = 60;

const values = optionsOf(import.meta.url, {
  minutes: { type: 'string', default: String(FULL_MINUTES) },
  rate: { type: 'string', default: '6' },
  keep: { type: 'string' },
  chaos: { type: 'string' },
  'inject-loss': { type: 'boolean', default: false },
  report: { type: 'boolean', default: false },
});
const minutes = Number(values.minutes);
const sendsPerSecond = Number(values.rate);
const chaosSeed = values.chaos === undefined ? undefined : Number(values.chaos);
if (!(minutes >= 2 && sendsPerSecond > 0 && Number.isInteger(chaosSeed ?? 0))) {
  process.stderr.write(
    'expected --minutes of at least 2, a positive --rate and a whole number for --chaos; see --help\n',
  );
  process.exit(2);
}
const writeDocuments = (results) => writeSection(DOCS, 'soak', markdown(results), { 'soak.svg': plot(results) });
if (values.report) {
  await writeDocuments(JSON.parse(readFileSync(RESULTS, 'utf8')));
  process.exit(0);
}

const judgesLevels = chaosSeed === undefined;
const clamp = (value, min, max) => Math.min(Math.max(value, min), max);
const durationMs = minutes * 60_000;
const retentionMs = clamp(durationMs / 6, 60_000, 300_000);
// The long-lived broker should be master and slave in each third of the run.
const failoverEveryMs = clamp(durationMs / 12, 24_000, 150_000);
const directory = values.keep ?? mkdtempSync(join(tmpdir(), 'batonmq-soak-'));
const probes = new Probes();
const cluster = new LocalCluster({
  directory,
  proxy: true,
  brokerProperties: {
    ...RETENTION_PROPERTIES,
    ...METRICS_PROPERTIES,
    transactionCheckInterval: '10000',
    recallMessageEnable: 'true',
  },
  namesrvProperties: METRICS_PROPERTIES,
  proxyProperties: METRICS_PROPERTIES,
});
const traffic = new Traffic(cluster, { sendsPerSecond, retentionMs, injectLoss: values['inject-loss'] });
const brokers = () => cluster.nodes.filter(({ kind }) => kind === 'broker');
const results = {
  minutes,
  environment: environment(),
  node: process.versions.node,
  seconds: [],
  failovers: [],
  nodes: {},
  load: undefined,
  features: undefined,
  deletedLogFiles: undefined,
  problems: undefined,
};
const problems = [];
let began = performance.now();
const elapsedMs = () => performance.now() - began;
const sleepUntil = (ms) => sleep(Math.max(0, ms - elapsedMs()));
const say = (text) => process.stderr.write(`${(elapsedMs() / 60_000).toFixed(1).padStart(5)} min  ${text}\n`);

/**
 * A node that is down, starting or frozen has no sample. If that is true of a whole third, its level counts as growing.
 * The forced collection comes first, so that the process's memory is always read in the same state.
 */
async function sampleOf(node) {
  const retained = chaosSeed === undefined ? await probes.retainedBy(processesOf(node)).catch(() => ({})) : {};
  return { ...retained, ...usageOf(node) };
}

async function sampleResources() {
  const loads = [];
  for (const { name } of cluster.nodes) {
    results.nodes[name] = { restarts: 0, ...Object.fromEntries(Object.keys(RESOURCES).map((key) => [key, []])) };
  }
  const pids = new Map(cluster.nodes.map(({ name, pid }) => [name, pid]));
  // The collections can take longer than a period on a busy machine. Samples are then left out.
  const periodMs = Math.max(10_000, durationMs / SAMPLES);
  while (elapsedMs() < durationMs && problems.length === 0) {
    await sleep(periodMs - (elapsedMs() % periodMs));
    results.seconds.push(Math.round(elapsedMs() / 1000));
    loads.push(loadavg()[0]);
    for (const node of cluster.nodes) {
      const usage = await sampleOf(node);
      const series = results.nodes[node.name];
      for (const key of Object.keys(RESOURCES)) series[key].push(usage[key] ?? null);
      if (node.running && node.pid !== pids.get(node.name)) series.restarts++;
      if (node.running) pids.set(node.name, node.pid);
    }
    for (const broker of brokers()) expireFiles(broker, retentionMs);
  }
  results.load = sum(loads) / loads.length;
}

function checkAllRunning() {
  const ended = cluster.nodes.find((node) => !node.running || wasRestartedBySupervisor(node));
  if (ended !== undefined) throw new Error(`${ended.name} has exited; see ${ended.logFile}`);
}

async function causeFailovers() {
  for (let atMs = failoverEveryMs; atMs < durationMs && problems.length === 0; atMs += failoverEveryMs) {
    await sleepUntil(atMs);
    checkAllRunning();
    const second = Math.round(elapsedMs() / 1000);
    const previous = results.failovers.map(({ kind }) => kind);
    const { kind, from, to } = await failOver(cluster, previous);
    results.failovers.push({ second, kind });
    const total = (key) => sum(Object.values(traffic.counts()).map((counts) => counts[key]));
    const usage = JSON.stringify(usageOf(cluster.node(LONG_LIVED_BROKER)));
    say(`${kind}: ${from} to ${to}; ${total('acknowledged')} acknowledged, ${total('lost')} on their way; ${usage}`);
  }
}

async function causeChaos() {
  const goesOn = () => elapsedMs() < durationMs && problems.length === 0;
  await injectRandomFaults(cluster, new Prng(chaosSeed), goesOn, (kind, name) => {
    results.failovers.push({ second: Math.round(elapsedMs() / 1000), kind });
    say(`${kind}: ${name}`);
  });
  await untilAllInSync(cluster);
}

const noting = (work) => work.catch((error) => void problems.push(error.message));

async function soak() {
  say(`in ${directory}`);
  await cluster.start();
  await traffic.start();
  began = performance.now();
  await Promise.all([sampleResources(), chaosSeed === undefined ? causeFailovers() : causeChaos()].map(noting));
  problems.push(...(await traffic.finish(retentionMs)));
  results.features = traffic.counts();
  results.deletedLogFiles = Math.min(...brokers().map(deletedLogFiles));
  // Under random faults, a broker may never run for long enough to begin its retention.
  if (results.deletedLogFiles === 0 && chaosSeed === undefined) {
    problems.push('a broker has deleted no commit log file');
  }
  if (judgesLevels) problems.push(...growthOf(results.nodes, minutes));
  checkAllRunning();
}

await noting(soak());
await traffic.stop();
await cluster.stop();
probes.close();
results.problems = problems;
if (results.features !== undefined) {
  await writeResults(join(directory, 'results.json'), results);
  writeFileSync(join(directory, 'soak.svg'), plot(results));
  console.log(markdown(results));
}
for (const problem of problems) say(`FAILED: ${problem}`);
if (problems.length === 0 && judgesLevels && minutes >= FULL_MINUTES) {
  await writeResults(RESULTS, results);
  await writeDocuments(JSON.parse(readFileSync(RESULTS, 'utf8')));
}
if (problems.length === 0 && values.keep === undefined) rmSync(directory, { recursive: true, force: true });
process.exit(problems.length === 0 ? 0 : 1);
