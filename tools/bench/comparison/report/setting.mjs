// Says which code and which machine the results come from.
import { rowsOf, systemsOf } from './results.mjs';

/** @typedef {{ environment: Record<string, string | number>, sides: object[], rows: object }} Results */
/** @typedef {{ id: string, commit?: string, versions?: Record<string, string> }} Row */

/** @param {Row[]} rows */
const idsOf = (rows) => rows.map(({ id }) => `\`${id}\``).join(', ');

/**
 * A line for each run that the rows come from. Only the largest run does not name its rows.
 * @param {Results} results
 * @param {Row[]} rows
 * @returns {string[]}
 */
function runsOf(results, rows) {
  /** @type {Map<string, Row[]>} */
  const runs = new Map();
  for (const row of rows) {
    const { versions = {} } = row;
    const systems = systemsOf(results).flatMap(({ id, name }) => (id in versions ? `${name} ${versions[id]}` : []));
    const run = `Commit ${row.commit ?? 'n/a'}; ${systems.join(', ')}`;
    runs.set(run, [...(runs.get(run) ?? []), row]);
  }
  return [...runs]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([run, own], index) => `- ${run}: ${index === 0 ? 'all rows that are not named here' : idsOf(own)}.`);
}

/**
 * @param {Results} results
 * @returns {string[]} paragraphs
 */
export function settingOf(results) {
  const { cores, cpu, memoryGb } = results.environment;
  const rows = rowsOf(results);
  const measured = rows.filter(({ id }) => id in results.rows);
  const missing = rows.filter(({ id }) => !(id in results.rows));
  return [
    `Measured on ${cores} cores (${cpu}) with ${memoryGb} GB.`,
    runsOf(results, measured).join('\n'),
    "**Bold figures are better than BatonMQ's by more than the noise.** An empty cell was not measured.",
    ...(missing.length > 0 ? [`**Missing rows:** ${idsOf(missing)}.`] : []),
  ];
}
