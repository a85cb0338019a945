import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PLACE } from '../../old-build.mjs';
import { DOCS, environment, number, writeResults, writeSection } from '../documents.mjs';
import { latencyPlot, ratioPlot } from './plots.mjs';
import { CONFIGURATIONS } from './rows.mjs';
import { Session } from './session.mjs';
import { sidesOf } from './sides.mjs';
import { markdown, rateText } from './tables.mjs';

const SECTION = 'comparison';
const PUBLISHED = { file: join(import.meta.dirname, 'results.json'), docs: DOCS };
const QUICK_SCALE = 0.1;
const ATTEMPTS = 2;

export const ROW_IDS = CONFIGURATIONS.flatMap(({ rows }) => rows.map(({ id }) => id));

/** Where results go that are not for the documentation. */
function scratch() {
  const docs = join(PLACE, 'results');
  mkdirSync(join(docs, 'images'), { recursive: true });
  writeFileSync(join(docs, 'benchmarks.md'), `<!-- ${SECTION} -->\n<!-- /${SECTION} -->\n`);
  return { file: join(docs, 'results.json'), docs };
}

/** Rewrites the tables and plots from the results file. */
export async function report({ file, docs } = PUBLISHED) {
  const results = JSON.parse(readFileSync(file, 'utf8'));
  const hasReference = results.sides.some(({ role }) => role === 'reference');
  await writeSection(docs, SECTION, markdown(results, CONFIGURATIONS), {
    ...(hasReference && { 'comparison.svg': ratioPlot(results, CONFIGURATIONS) }),
    'latency.svg': latencyPlot(results, CONFIGURATIONS),
  });
}

/** Earlier rows are kept if only some are measured. @throws Error if they would be mixed with those of other sides */
function earlierRows(file, results) {
  if (!existsSync(file)) return {};
  const { sides, rows } = JSON.parse(readFileSync(file, 'utf8'));
  const [before, now] = [sides, results.sides].map((list) => list.map(({ name }) => name).join('; '));
  if (before !== now) throw new Error(`expected the sides of ${file} (${before}), found ${now}; pass the same --node`);
  return rows;
}

const progressOf = ([name, summary]) =>
  `         ${name.padEnd(22)}${rateText(summary).padStart(18)}/s, p99 ${number(summary.latencyMs.p99)} ms, ` +
  `${number(summary.cpuUs)} µs, ${number(summary.memoryMb)} MB, after ${number(summary.warmUpSeconds)} s of warm-up`;

/**
 * Measures the rows, and saves the results after each. A row that fails is tried again with new clusters.
 * @param options against, nodes, ids of the rows, rounds, quick
 * @returns the ids of the rows that failed
 */
export async function compare({ against, nodes, ids, rounds, quick }, say) {
  const sides = await sidesOf(against, nodes, say);
  const output = against === 'java' && !quick ? PUBLISHED : scratch();
  const { commit, ...machine } = environment();
  const names = sides.map(({ name, role, runtime }) => ({ name, role, runtime }));
  const results = { environment: machine, rounds, sides: names, rows: {} };
  if (output === PUBLISHED && ids.length < ROW_IDS.length) results.rows = earlierRows(output.file, results);
  mkdirSync(PLACE, { recursive: true });
  const minutes = () => `${(performance.now() / 60_000).toFixed(1).padStart(4)} min`;
  for (const configuration of CONFIGURATIONS) {
    let session;
    for (const row of configuration.rows.filter(({ id }) => ids.includes(id))) {
      for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
        say(`${minutes()} ${row.id} (${ids.indexOf(row.id) + 1} of ${ids.length})`);
        const scale = quick ? QUICK_SCALE : 1;
        session ??= new Session(sides, configuration, { rounds, scale, directory: mkdtempSync(join(PLACE, 'run-')) });
        try {
          results.rows[row.id] = { commit, sides: await session.measure(row) };
          say(Object.entries(results.rows[row.id].sides).map(progressOf).join('\n'));
        } catch (error) {
          say(`         FAILED: ${error.message}\n         the logs are in ${session.options.directory}`);
          results.rows[row.id] = { error: error.message.split(/[;\n]/)[0] };
          await session.close({ keepLogs: true });
          session = undefined;
        }
        await writeResults(output.file, results);
        if (session !== undefined) break;
      }
    }
    await session?.close();
  }
  await report(output);
  say(`${minutes()} wrote ${join(output.docs, 'benchmarks.md')}`);
  return ids.filter((id) => results.rows[id].error !== undefined);
}
