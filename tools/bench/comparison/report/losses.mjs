// The table of the rows that BatonMQ loses.
import { table } from '../../documents.mjs';
import { METRICS, OURS, contestedRowsOf, isBetter, ratioOf, systemsOf } from './results.mjs';

const { rate, p99, cpu, backlog } = METRICS;

/** The number of cores that the brokers and proxies of a side kept busy. */
const coresOf = (summary) => ratioOf(cpu.of(summary) * rate.of(summary), 1e6);

function linesOf({ group, title, sides, isPaced }, systems) {
  const metrics = isPaced ? { p99 } : { rate, "the backlog's rate": backlog };
  const ours = sides[OURS];
  return Object.entries(metrics).flatMap(([label, metric]) => {
    const winners = systems.filter(({ id }) => isBetter(metric, sides[id], ours));
    return winners.map(({ id, name }) => [
      `_${group}:_ ${title}`,
      name,
      `${label} × ${ratioOf(metric.of(ours), metric.of(sides[id]))}`,
      ...costCellsOf(ours, sides[id]),
    ]);
  });
}

function costCellsOf(ours, theirs) {
  if (cpu.of(ours) === undefined) return ['', ''];
  return [`× ${ratioOf(cpu.of(ours), cpu.of(theirs))}`, `${coresOf(ours)} / ${coresOf(theirs)}`];
}

export function lossSection(results) {
  const lines = contestedRowsOf(results).flatMap((row) => linesOf(row, systemsOf(results)));
  if (lines.length === 0) return [];
  return [
    '### Where BatonMQ loses',
    'These are the rows in which another system has a higher rate, or a lower p99 at a fixed rate. CPU time and cores are those of\n' +
      'all brokers and proxies. [What limits BatonMQ](#what-limits-batonmq) gives the known reasons, and\n' +
      '[the large store](#a-large-store-that-is-not-cached) has its own table.',
    table(
      ['workload', 'loses to', "BatonMQ's result", 'its CPU time per message', 'busy cores: its / theirs'],
      lines,
      2,
    ),
  ];
}
