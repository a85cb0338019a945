// The table of the rows that BatonMQ loses.
import { table } from '../../documents.mjs';
import { scoresOf } from './outcomes.mjs';
import { METRICS, OURS, ratioOf } from './results.mjs';

const { rate, cpu } = METRICS;
const LABELS = { rate: 'rate', p99: 'p99', backlog: "the backlog's rate" };

/** The number of cores that the brokers and proxies of a side kept busy. */
const coresOf = (summary) => ratioOf(cpu.of(summary) * rate.of(summary), 1e6);

function linesOf({ group, title, sides, lostMetrics }, winner) {
  const ours = sides[OURS];
  const theirs = sides[winner.id];
  return lostMetrics.map((metric) => {
    const { of } = METRICS[metric];
    const result = ours.error ? 'failed' : `${LABELS[metric]} × ${ratioOf(of(ours), of(theirs))}`;
    return [`_${group}:_ ${title}`, winner.name, result, ...costCellsOf(ours, theirs)];
  });
}

function costCellsOf(ours, theirs) {
  if (cpu.of(ours) === undefined) return ['', ''];
  return [`× ${ratioOf(cpu.of(ours), cpu.of(theirs))}`, `${coresOf(ours)} / ${coresOf(theirs)}`];
}

export function lossSection(results) {
  const lines = scoresOf(results).flatMap((side) => side.lost.flatMap((row) => linesOf(row, side)));
  if (lines.length === 0) return [];
  return [
    '### Where BatonMQ loses',
    'These are the rows in which another system has a higher rate, or a lower p99 at a fixed rate, beyond the noise. CPU time and cores are those of\n' +
      'all brokers and proxies. [What limits BatonMQ](#what-limits-batonmq) gives the known reasons, and\n' +
      '[the large store](#a-large-store-that-is-not-cached) has its own table. With small messages, our client library also\n' +
      "[loses to Java's](../evaluation/client-speed.md), in sending without batches and in consuming a backlog.",
    table(
      ['workload', 'loses to', "BatonMQ's result", 'its CPU time per message', 'busy cores: its / theirs'],
      lines,
      2,
    ),
  ];
}
