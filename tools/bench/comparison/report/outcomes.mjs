// Wins, ties and losses. The READMEs and docs/evaluation/benchmarks.md all take them from here.
import { METRICS, OURS, contestedRowsOf, isClearlyBetter, systemsOf } from './results.mjs';

/** A row with a fixed rate is compared by its latency. */
const mainMetricOf = ({ isPaced }) => (isPaced ? 'p99' : 'rate');

/** The metrics in which BatonMQ loses a row to a side. If only BatonMQ has failed, it loses the main one. */
function lostMetricsOf(row, id) {
  const main = mainMetricOf(row);
  const ours = row.sides[OURS];
  const theirs = row.sides[id];
  if (ours?.error) return METRICS[main].of(theirs) === undefined ? [] : [main];
  // Sends beside a backlog must not win by starving that backlog.
  return [main, 'backlog'].filter((metric) => isClearlyBetter(METRICS[metric], theirs, ours));
}

/** BatonMQ's 'win', 'tie' or 'loss' against a side; undefined if one was not measured, or that side has failed. */
export function outcomeOf(row, id) {
  if (lostMetricsOf(row, id).length > 0) return 'loss';
  const metric = METRICS[mainMetricOf(row)];
  const ours = row.sides[OURS];
  const theirs = row.sides[id];
  if (metric.of(ours) === undefined || metric.of(theirs) === undefined) return undefined;

  // Rates beside a backlog vary more between runs. That doubt may cost BatonMQ a win, but must not hide a loss.
  const isBesideBacklog = METRICS.backlog.of(ours) !== undefined;
  return isClearlyBetter(isBesideBacklog ? { ...metric, isVolatile: true } : metric, ours, theirs) ? 'win' : 'tie';
}

/** Each other system, with the counts of BatonMQ's outcomes against it, and the rows that BatonMQ has `lost`. */
export function scoresOf(results) {
  const rows = contestedRowsOf(results);
  const others = systemsOf(results).filter(({ id }) => id !== OURS);
  return others.map((side) => {
    const rowsWith = (outcome) => rows.filter((row) => outcomeOf(row, side.id) === outcome);
    const wins = rowsWith('win').length;
    const ties = rowsWith('tie').length;
    const lost = rowsWith('loss').map((row) => ({ ...row, lostMetrics: lostMetricsOf(row, side.id) }));
    return { ...side, wins, ties, losses: lost.length, total: wins + ties + lost.length, lost };
  });
}

export const scoreText = ({ name, wins, ties, losses, total }) =>
  `Against ${name}, BatonMQ **wins ${wins}, ties ${ties} and loses ${losses}** of all ${total} workloads that both ran.`;
