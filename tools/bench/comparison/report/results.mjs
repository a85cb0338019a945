// Reads results: { environment, rounds, sides: [{ id, name, role }], rows: { [id]: { commit, versions, sides } } }.
// Rows can come from different runs, so each has the `versions` of its run, by side. A row's `sides` has a summary (see
// summary.mjs) or { error } for the id of each side that took part. For a failover it has { trials }, a list of
// summaries, in place of one.
import { number } from '../../documents.mjs';
import { median } from '../../statistics.mjs';
import { CONFIGURATIONS } from '../rows.mjs';

export const OURS = 'batonmq';

const outagesOf = ({ trials }) => trials.map(({ latencyMs }) => latencyMs.max / 1000);

/** `of` takes a side's entry in a row, and returns undefined if it is missing or has failed. */
export const METRICS = {
  rate: { of: (summary) => summary?.rates && median(summary.rates), isCost: false },
  p99: { of: (summary) => summary?.latencyMs?.p99, isCost: true, isVolatile: true },
  outage: { of: (summary) => summary?.trials && median(outagesOf(summary)), isCost: true },
  cpu: { of: (summary) => summary?.cpuUs?.all, isCost: true },
  slaveCpu: { of: (summary) => summary?.cpuUs?.slave, isCost: true },
  memory: { of: (summary) => summary?.memoryMb, isCost: true },
  backlog: { of: (summary) => summary?.backlogMbPerSecond, isCost: false },
};

export const figure = (value) => (Number.isFinite(value) ? number(value) : 'n/a');

/** The shortest and the longest outage of a side, in seconds; undefined unless it has several trials. */
export function outageRangeOf(summary) {
  if (summary?.trials === undefined || summary.trials.length < 2) return undefined;
  const outages = outagesOf(summary);
  return { min: Math.min(...outages), max: Math.max(...outages) };
}

/** The median outage in seconds, followed by the range if there is one. */
export function outageText(summary) {
  const middle = figure(METRICS.outage.of(summary));
  const range = outageRangeOf(summary);
  return range ? `${middle} (${figure(range.min)}–${figure(range.max)})` : middle;
}

/** The number of trials behind the failover figures, such as '5', or '1–5' if the rows come from different runs. */
export function trialCountOf({ rows }) {
  const entries = Object.values(rows).flatMap(({ sides }) => Object.values(sides));
  const counts = new Set(entries.flatMap(({ trials }) => trials?.length ?? []));
  return counts.size > 1 ? `${Math.min(...counts)}–${Math.max(...counts)}` : String([...counts][0] ?? 0);
}

/** Says what the failover figures are. @param statistic what is shown of several trials */
export function trialsText(results, statistic = 'median and range') {
  const count = trialCountOf(results);
  return count === '1' ? 'one trial' : `the ${statistic} of ${count} trials`;
}

export const ratioOf = (one, other) => figure(Math.round((100 * one) / other) / 100);

export const list = (items) => new Intl.ListFormat('en-GB').format(items);

/** Half the range of the rounds, relative to their median. */
export const spreadPercentOf = ({ rates }) =>
  Math.round((50 * (Math.max(...rates) - Math.min(...rates))) / median(rates));

/** Ratios have differed by a third between runs. */
const NOISE_RATIO = 4 / 3;
/** A p99, or a rate beside a backlog, has differed by this factor. */
const VOLATILE_NOISE_RATIO = 2;

/** States both ratios for the reader. */
export const TIE_RULE =
  'A difference within the noise between runs is a tie: less than a third, ' +
  'or less than a factor of two for a p99 latency. Sends beside a backlog also need that factor for a win.';

/** Whether `one` is better than `other` beyond the noise. False if either has no figure. */
export function isClearlyBetter({ of, isCost, isVolatile = false }, one, other) {
  const advantage = isCost ? of(other) / of(one) : of(one) / of(other);
  return advantage >= (isVolatile ? VOLATILE_NOISE_RATIO : NOISE_RATIO);
}

/** The sides without the ceiling, BatonMQ first. */
export const systemsOf = ({ sides }) =>
  ['ours', 'reference', 'peer'].flatMap((role) => sides.filter((side) => side.role === role));

/** Every row, with the title of its configuration as `group`. The `sides` of one that was not measured are empty. */
export const rowsOf = (results) =>
  CONFIGURATIONS.flatMap(({ title: group, rows }) =>
    rows.map((row) => ({ ...row, group, sides: {}, ...results.rows[row.id] })),
  );

/** The sides that took part in the sweep of offered rates, with their `steps` unless they have failed. */
export function sweepsOf(results) {
  const { sides } = rowsOf(results).find(({ isSweep }) => isSweep);
  return systemsOf(results).flatMap((side) => (sides[side.id] ? [{ ...side, steps: sides[side.id].steps }] : []));
}

/** The margin allows for the responses that arrive after the end of the schedule. */
export const isSustained = ({ offered, rate }) => rate >= 0.97 * offered;

/**
 * The sweep as a row with one fixed rate: the one at which BatonMQ's p99 is highest relative to the reference's, of the
 * rates that the reference sustains. It has no CPU time, which is measured only for the whole sweep.
 * @returns no row unless both sides took part, and the reference has sustained a rate
 */
function worstStepOf(sweep, reference) {
  const theirSteps = sweep.sides[reference?.id]?.steps ?? [];
  const { error, steps: ourSteps = [] } = sweep.sides[OURS] ?? {};
  const pairs = theirSteps.map((theirs, index) => ({ ours: error ? { error } : ourSteps[index], theirs }));
  const sustained = pairs.filter(({ ours, theirs }) => ours && isSustained(theirs));
  if (sustained.length === 0) return [];

  const p99RatioOf = ({ ours, theirs }) => ours.latencyMs.p99 / theirs.latencyMs.p99;
  if (!error) sustained.sort((one, other) => p99RatioOf(other) - p99RatioOf(one));
  const [{ ours, theirs }] = sustained;
  const title = `send at ${figure(theirs.offered)}/s, its worst fixed rate`;
  return [{ ...sweep, title, offered: theirs.offered, sides: { [OURS]: ours, [reference.id]: theirs } }];
}

/** The rows that a system wins or loses by one figure: its rate, or its p99 if the row `isPaced`. */
export function contestedRowsOf(results) {
  const reference = results.sides.find(({ role }) => role === 'reference');
  const rows = rowsOf(results).filter(({ isFailover }) => !isFailover);
  return rows.flatMap((row) => (row.isSweep ? worstStepOf(row, reference) : [row]));
}

/** The rows in which the rates of all four systems are compared. */
export const commonRowsOf = (results) => rowsOf(results).filter(({ open, isFailover }) => open.peer && !isFailover);
