#!/usr/bin/env node
import { parseArgs } from 'node:util';
import simulation from '../dist/index.js';
import { startStallWatchdog } from './stall-watchdog.mjs';

const { Coverage, deploymentMutants, detect, planReplication, planScenario, runScenario, withWorkloads, workloads } =
  simulation;
const LONG_RUN = 1000;
const MUTANT_SEEDS = 200;
const NAMES = workloads.map(({ name }) => name);
const HELP = `Simulates a whole cluster with features, operator actions and faults drawn from a seed.

Usage: npm run simulate -- [options]

  --seeds N          run N consecutive seeds (default 10). From ${LONG_RUN} on, the run also fails
                     if some feature never met some fault
  --from S           the first of these seeds (default: random)
  --seed S[,S...]    replay these seeds and print their plans
  --trace            print all log lines, faults and client operations
  --workloads A,B    run these workloads instead of the drawn ones
  --replication      stress only the replicated log
  --mutants          inject bugs that BatonMQ once had, one at a time, and print the first
                     seed that detects each (default: among ${MUTANT_SEEDS} seeds)
  -h, --help         print this text

Workloads: ${NAMES.join(', ')}

The last line of output is JSON, whose fingerprint is the same for identical runs.
Exit code: 0 passed, 1 failed, 2 bad arguments. An event that never ends kills the process.`;

const setStallReport = startStallWatchdog();
const watch = (seed) => setStallReport(`seed ${seed}: virtual time stands still, because one event does not end`);

function parseOptions() {
  const text = { type: 'string' };
  const flag = { type: 'boolean' };
  const { values } = parseArgs({
    options: {
      seeds: text,
      from: text,
      seed: text,
      workloads: text,
      trace: flag,
      replication: flag,
      mutants: flag,
      help: { ...flag, short: 'h' },
    },
  });
  const integer = (option, value) => {
    if (!/^[1-9]\d{0,8}$/.test(value)) {
      throw new Error(`--${option}: expected an integer from 1 to 999999999, found "${value}"`);
    }
    return Number(value);
  };
  if (values.seed !== undefined && (values.seeds ?? values.from) !== undefined) {
    throw new Error('--seed cannot be combined with --seeds or --from');
  }
  if (values.mutants && (values.workloads ?? values.replication ?? values.trace) !== undefined) {
    throw new Error('--mutants cannot be combined with --workloads, --replication or --trace');
  }
  const from = integer('from', values.from ?? 1 + Math.floor(Math.random() * 9e8));
  const seeds =
    values.seed?.split(',').map((seed) => integer('seed', seed)) ??
    Array.from(
      { length: integer('seeds', values.seeds ?? (values.mutants ? MUTANT_SEEDS : 10)) },
      (_, index) => from + index,
    );
  const only = values.workloads?.split(',');
  for (const name of only ?? []) if (!NAMES.includes(name)) throw new Error(`--workloads: unknown workload "${name}"`);
  return { ...values, seeds, only };
}

function planOf(seed, { replication, only, trace }) {
  const drawn = replication ? planReplication(seed) : planScenario(seed);
  const plan = only ? withWorkloads(drawn, only) : drawn;
  return { ...plan, cluster: { ...plan.cluster, ...(trace && { traceLevel: 'info', traceLimit: 1_000_000 }) } };
}

/** @returns whether everything passed */
async function simulate(options) {
  const { seeds, only, replication } = options;
  const flags = `${only ? ` --workloads ${only}` : ''}${replication ? ' --replication' : ''}`;
  const coverage = new Coverage();
  const totals = { confirmed: 0, faults: 0, lost: 0, operatorActs: 0, outages: 0, virtualMs: 0, events: 0 };
  const failedSeeds = [];
  let fingerprint = 0;
  // In production an unhandled rejection ends the process.
  const rejections = [];
  process.on('unhandledRejection', (error) => rejections.push(`unhandled rejection: ${error?.stack ?? error}`));

  for (const [index, seed] of seeds.entries()) {
    const plan = planOf(seed, options);
    if (options.seed) console.log(`plan: ${JSON.stringify(plan)}`);
    watch(seed);
    const report = await runScenario(plan);
    await new Promise(setImmediate);
    fingerprint = (fingerprint + report.fingerprint) >>> 0;
    coverage.add(report.encounters);
    for (const key of Object.keys(totals)) totals[key] += Math.round(report[key]);
    if (options.trace) console.log(report.trace.join('\n'));
    const violations = [...rejections.splice(0), ...report.violations];
    if (violations.length > 0) {
      failedSeeds.push(seed);
      for (const line of violations.slice(0, 20)) console.log(`seed ${seed}: ${line}`);
      console.log(`replay: npm run simulate -- --seed ${seed}${flags} --trace`);
    }
    if ((index + 1) % 50 === 0) console.error(`${index + 1} of ${seeds.length} seeds, ${failedSeeds.length} failed`);
  }

  if (!options.seed) console.log(coverage.table());
  const neverMet = seeds.length >= LONG_RUN && flags === '' ? coverage.missing() : [];
  for (const pair of neverMet) console.log(`never met: ${pair}`);
  const { user, system } = process.cpuUsage();
  const cpuMsPerSeed = Math.round((user + system) / 1000 / seeds.length);
  console.log(
    JSON.stringify({
      from: seeds[0],
      seeds: seeds.length,
      failed: failedSeeds.length,
      failedSeeds,
      cpuMsPerSeed,
      ...totals,
      fingerprint,
    }),
  );
  return failedSeeds.length === 0 && neverMet.length === 0;
}

function* watched(seeds) {
  for (const seed of seeds) {
    watch(seed);
    yield seed;
  }
}

/** @returns whether every mutant was detected */
async function detectMutants({ seeds }) {
  const detectedAt = [];
  for (const mutant of deploymentMutants) {
    const found = await detect(mutant, watched(seeds));
    detectedAt.push(found?.seed ?? null);
    const result =
      found && `seed ${found.seed} (${seeds.indexOf(found.seed) + 1} of ${seeds.length}): ${found.violation}`;
    console.log(`${mutant.name}\n  ${result?.split('\n')[0] ?? 'NOT DETECTED'}`);
  }
  console.log(JSON.stringify({ from: seeds[0], seeds: seeds.length, detectedAt }));
  return !detectedAt.includes(null);
}

let options;
try {
  options = parseOptions();
} catch (error) {
  console.error(`${error.message}\nSee --help.`);
  process.exit(2);
}
if (options.help) console.log(HELP);
else process.exitCode = (await (options.mutants ? detectMutants : simulate)(options)) ? 0 : 1;
