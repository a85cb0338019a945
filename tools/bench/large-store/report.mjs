// The section on the large store in docs/evaluation/benchmarks.md. Results are { environment, node, gib, sides }, and
// `sides` has the figures of each load by the name of the side and of the load.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isClearlyBetter } from '../comparison/report/results.mjs';
import { number, table } from '../documents.mjs';

export const RESULTS_FILE = join(import.meta.dirname, 'results.json');

const TITLES = {
  start: 'start, until the first send',
  idle: 'only the producer',
  'lagging consumer': 'a lagging consumer of 16 queues',
  'old timers': '10,000 old timer messages that are due together',
  expiry: 'expiry of one log file',
  'start after RocketMQ': 'start on the files that RocketMQ has left',
  'new slave': 'a new slave copies the log',
  failover: 'failover to that slave',
};

/** @returns the published results, or undefined if there are none */
export const readLargeStore = () =>
  existsSync(RESULTS_FILE) ? JSON.parse(readFileSync(RESULTS_FILE, 'utf8')) : undefined;

const METRICS = {
  rate: { of: (figures) => figures?.perSecond, isCost: false, unit: 'messages/s' },
  duration: { of: (figures) => figures?.seconds, isCost: true, unit: 's' },
  p99: { of: (figures) => figures?.sendP99Ms, isCost: true, isVolatile: true, unit: 'ms' },
};

/** The names of the metrics that judge a load: its result, and the p99 of the sends beside it. */
const metricsOf = (figures) => [figures?.perSecond === undefined ? 'duration' : 'rate', 'p99'];

/** Each figure is bold if it is better than that of `ours` beyond the noise. */
const cellsOf = (figures, ours) =>
  metricsOf(figures).map((name) => {
    const metric = METRICS[name];
    if (metric.of(figures) === undefined) return '';
    const text = `${number(metric.of(figures))} ${metric.unit}`;
    return isClearlyBetter(metric, figures, ours) ? `**${text}**` : text;
  });

/** The bold figures of the table, as { load, metric, ours, theirs }. */
export const largeStoreLosses = (results) =>
  Object.keys(TITLES).flatMap((load) => {
    const ours = results?.sides.BatonMQ[load];
    const theirs = results?.sides.RocketMQ?.[load];
    const lost = metricsOf(ours).filter((metric) => isClearlyBetter(METRICS[metric], theirs, ours));
    return lost.map((metric) => ({ load, metric, ours: METRICS[metric].of(ours), theirs: METRICS[metric].of(theirs) }));
  });

function failuresOf(sides) {
  const failures = Object.entries(sides).flatMap(([side, loads]) =>
    Object.entries(loads)
      .filter(([, { failedSends }]) => failedSends > 0)
      .map(([load, { failedSends }]) => `${failedSends} on ${side} (${TITLES[load]})`),
  );
  return failures.length === 0 ? 'No send failed.' : `**Failed sends:** ${failures.join('; ')}.`;
}

export function largeStoreSection(results) {
  if (results === undefined) return 'Not measured yet.';
  const { environment, node, gib, sides } = results;
  const lines = Object.entries(TITLES).flatMap(([load, title]) => {
    const ours = sides.BatonMQ[load];
    const theirs = sides.RocketMQ?.[load];
    if (ours === undefined) return [];
    // Expiry lasts until a broker's own cleaner runs, so the two sides' CPU times cover different periods.
    const isComparable = theirs !== undefined && load !== 'expiry';
    const cpuRatio = isComparable ? number(Math.round((100 * ours.cpuUs) / theirs.cpuUs) / 100) : '';
    return [[title, ...cellsOf(ours, ours), ...cellsOf(theirs, ours), cpuRatio]];
  });
  return [
    `A store of ${gib} GiB. Commit ${environment.commit}, Node.js ${node}, ${environment.cores} cores. ${failuresOf(sides)}`,
    table(['load', 'BatonMQ', 'p99 of its sends', 'RocketMQ', 'p99 of its sends', 'ratio of CPU time'], lines),
    "The last column is BatonMQ's CPU time divided by RocketMQ's: per message read, or else per send or start.",
  ].join('\n\n');
}
