// Names the cause of each pause over 10 ms in the event loops of three replicas. One group consumes 1,000 messages per
// second, while log files roll and expire:
//   node tools/bench/pauses.mjs [--minutes 10] [--against COMMIT] [--verbose]
// Needs Linux and an otherwise idle machine.
//   --against traces that commit instead of this build
//   --verbose also prints each pause
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PLACE } from '../build/old-build.mjs';
import { optionsOf } from '../support/options.mjs';
import { anonymousMbOf, processTreeOf, sum } from './capacity/usage.mjs';
import { pacedLiveLoad } from './comparison/loads/live.mjs';
import { Cluster } from './comparison/servers/cluster.mjs';
import { sidesOf } from './comparison/servers/sides.mjs';
import { causeOf } from './pauses/causes.mjs';
import { quantile } from './statistics.mjs';

const SHAPE = { queues: 16, groups: 1, perSecond: 1000 };
/** A file rolls about once a minute. */
const CONFIGURATION = { replicas: 3, minInSync: 3, properties: { mappedFileSizeCommitLog: 64 << 20 } };
const ROUND_MS = 20_000;

const options = optionsOf(import.meta.url, {
  minutes: { type: 'string', default: '10' },
  against: { type: 'string' },
  verbose: { type: 'boolean', default: false },
});

/** The pauses of a broker from a time on, each with its `cause`. */
function pausesOf(directory, broker, fromMs) {
  const lines = readFileSync(join(directory, String(processTreeOf(broker.pid).at(-1))), 'utf8').split('\n');
  const events = lines.slice(0, -1).map((line) => JSON.parse(line));
  const collections = events.filter(({ collection }) => collection !== undefined);
  const pauses = events.filter(({ collection, atMs }) => collection === undefined && atMs >= fromMs);
  return pauses.map((pause) => ({ ...pause, cause: causeOf(pause, collections) }));
}

function print(title, pauses) {
  console.log(title);
  for (const cause of new Set(pauses.map((pause) => pause.cause))) {
    const times = pauses.filter((pause) => pause.cause === cause).map(({ ms }) => ms);
    console.log(
      `${String(times.length).padStart(6)} up to ${Math.max(...times)
        .toFixed(0)
        .padStart(3)} ms: ${cause}`,
    );
  }
  if (options.verbose) for (const pause of pauses) console.log(JSON.stringify(pause));
}

const [side] = await sidesOf(options.against, console.error);
mkdirSync(PLACE, { recursive: true });
const directory = mkdtempSync(join(PLACE, 'run-'));
const probe = fileURLToPath(new URL('pauses/probe.cjs', import.meta.url));
Object.assign(process.env, { BATONMQ_PAUSES: directory, NODE_OPTIONS: `--require "${probe}"` });
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

const cluster = new Cluster(side, CONFIGURATION, directory);
try {
  await cluster.start();
  await cluster.createTopic('pauses', SHAPE.queues);
  const load = await pacedLiveLoad(cluster, 'pauses', SHAPE);
  await load.run(ROUND_MS);

  const fromMs = Date.now();
  const rounds = [];
  while (Date.now() - fromMs < 60_000 * Number(options.minutes)) {
    rounds.push((await load.run(ROUND_MS)).latencies);
    await cluster.reclaimDisk();
  }
  await load.close();
  await cluster.check();

  const figures = [0.5, 0.99, 0.999, 1].map((share) => quantile(rounds.flat(), share).toFixed(1));
  console.log(`end to end, p50 / p99 / p99.9 / maximum: ${figures.join(' / ')} ms`);
  for (const broker of [cluster.master, ...cluster.slaves]) {
    const memoryMb = sum(processTreeOf(broker.pid).map(anonymousMbOf)).toFixed(0);
    print(`${broker === cluster.master ? 'master' : 'slave'}, ${memoryMb} MB`, pausesOf(directory, broker, fromMs));
  }
} finally {
  await cluster.close();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}
process.exit();
