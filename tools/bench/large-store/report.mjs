// The section on the large store in docs/benchmarks.md. Results are { environment, node, gib, sides }, and `sides` has
// the figures of each load by the name of the side and of the load.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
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

/** The result and the p99 of sends. Each is bold if it is better than that of `ours`. */
function cellsOf(figures, ours) {
  if (figures === undefined) return ['', ''];
  const { perSecond, seconds, sendP99Ms } = figures;
  const cell = (value, unit, isBetter) => {
    if (value === undefined) return '';
    return isBetter ? `**${number(value)} ${unit}**` : `${number(value)} ${unit}`;
  };
  return [
    cell(perSecond, 'messages/s', perSecond > ours.perSecond) || cell(seconds, 's', seconds < ours.seconds),
    cell(sendP99Ms, 'ms', sendP99Ms < ours.sendP99Ms),
  ];
}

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
