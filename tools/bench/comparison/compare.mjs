import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PLACE } from '../../build/old-build.mjs';
import { environment, number, writeResults } from '../documents.mjs';
import { PUBLISHED, readResults, report, scratch } from './report/documents.mjs';
import { outageText } from './report/results.mjs';
import { rateText } from './report/tables.mjs';
import { CONFIGURATIONS } from './rows.mjs';
import { Runner } from './runner.mjs';
import { COMMIT, sidesOf } from './servers/sides.mjs';
import { Session } from './session.mjs';

const QUICK_SCALE = 0.1;
const MAX_TIMER_MS = 2 ** 31 - 1;

export const ROW_IDS = CONFIGURATIONS.flatMap(({ rows }) => rows.map(({ id }) => id));

/** The ids of the rows that these results lack, or in which a side has failed. */
export const missingRowsOf = ({ rows }) =>
  ROW_IDS.filter((id) => !rows[id] || Object.values(rows[id].sides).some(({ error }) => error));

function progressOf(summary) {
  const { error, latencyMs, cpuUs, backlogMbPerSecond, lateMs, warmUpSeconds } = summary;
  if (error) return `FAILED: ${error}`;
  if (summary.trials) return `${outageText(summary)} s without an acknowledged send`;
  const figures = {
    'ms p99': latencyMs.p99,
    'ms at most': latencyMs.max,
    'µs of CPU': cpuUs?.all,
    'µs on a slave': cpuUs?.slave,
    'ms late': lateMs,
    'MB/s of backlog': backlogMbPerSecond,
    's of warm-up': warmUpSeconds,
  };
  const known = Object.entries(figures).filter(([, value]) => value !== undefined);
  return [`${rateText(summary).padStart(16)}/s`, ...known.map(([unit, value]) => `${number(value)} ${unit}`)].join(
    ', ',
  );
}

/** Yields the id of each row and its results by side, until `minutes` after the start of this process. */
async function* measureRows(sides, { ids, rounds, trials, minutes, quick }, say) {
  const timeIsUp = sleep(Math.min(60_000 * minutes - performance.now(), MAX_TIMER_MS), undefined, { ref: false });
  mkdirSync(PLACE, { recursive: true });
  for (const configuration of CONFIGURATIONS) {
    const rows = configuration.rows.filter(({ id }) => ids.includes(id));
    const directory = mkdtempSync(join(PLACE, 'run-'));
    const runnerOf = (side, options) => new Runner(side, configuration, { ...options, scale: quick ? QUICK_SCALE : 1 });
    const session = new Session(sides, runnerOf, { rounds, directory });
    try {
      for (const [index, row] of rows.entries()) {
        await session.keepOnlyFor(rows.slice(index));
        const onTrial = (trial) => say(`         ${row.id}: trial ${trial} of ${trials}`);
        const measuring = row.isFailover ? session.measureTrials(row, trials, onTrial) : session.measure(row);
        const measured = await Promise.race([measuring, timeIsUp]);
        if (measured === undefined) return;
        yield [row.id, measured];
      }
    } finally {
      await session.close();
    }
  }
}

/**
 * Measures the rows, and saves the results after each. Published rows that are not measured keep their results.
 * @param options against, ids of the rows, rounds, trials, minutes, quick
 * @returns the ids of the rows that are missing, or in which a side has failed
 */
export async function compare(options, say) {
  const { against, ids, rounds, quick } = options;
  const sides = await sidesOf(against, say);
  const output = against?.split(',').includes('all') && !quick ? PUBLISHED : scratch();
  // A report has one reference. If RocketMQ runs too, the results of a commit are only printed.
  const references = sides.filter(({ role }) => role === 'reference');
  const isReported = (id) => id !== COMMIT || references.length === 1;
  const { commit, ...machine } = environment();
  const isKept = (id) => ROW_IDS.includes(id) && !ids.includes(id);
  const kept = output === PUBLISHED ? Object.entries(readResults().rows).filter(([id]) => isKept(id)) : [];
  const reported = sides.filter(({ id }) => isReported(id));
  const names = reported.map(({ id, name, role }) => ({ id, name, role }));
  const versions = Object.fromEntries(reported.map(({ id, version }) => [id, version]));
  const results = { environment: machine, rounds, sides: names, rows: Object.fromEntries(kept) };
  const elapsed = () => `${(performance.now() / 60_000).toFixed(1).padStart(4)} min`;
  say(`${elapsed()} measuring ${ids.length} rows`);
  // Results of an earlier run must not look like progress if this one is interrupted.
  await writeResults(output.file, results);
  for await (const [id, measured] of measureRows(sides, options, say)) {
    say(`${elapsed()} ${id} (${ids.indexOf(id) + 1} of ${ids.length})`);
    for (const [side, summary] of Object.entries(measured)) {
      say(`         ${side.padEnd(9)}${progressOf(summary)}`);
      // The rest names paths on this machine.
      summary.error &&= summary.error.split(/[;\n]/)[0];
    }
    results.rows[id] = {
      commit,
      versions,
      sides: Object.fromEntries(Object.entries(measured).filter(([side]) => isReported(side))),
    };
    await writeResults(output.file, results);
  }
  await report(output);
  say(`${elapsed()} wrote ${join(output.root, 'docs/evaluation/benchmarks.md')}`);
  return missingRowsOf(results).filter((id) => ids.includes(id));
}
