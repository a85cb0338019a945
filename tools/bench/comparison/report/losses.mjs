// The table of the rows that BatonMQ loses.
import { table } from '../../documents.mjs';
import { METRICS, OURS, isBetter, ratioOf, rowsOf, systemsOf } from './results.mjs';

const { rate, p99, cpu } = METRICS;

/** The number of cores that the brokers and proxies of a side kept busy. */
const coresOf = (summary) => ratioOf(cpu.of(summary) * rate.of(summary), 1e6);

function linesOf({ group, title, sides, isPaced }, systems) {
  const metric = isPaced ? p99 : rate;
  const ours = sides[OURS];
  const winners = systems.filter(({ id }) => isBetter(metric, sides[id], ours));
  return winners.map(({ id, name }) => [
    `_${group}:_ ${title}`,
    name,
    `${isPaced ? 'p99' : 'rate'} × ${ratioOf(metric.of(ours), metric.of(sides[id]))}`,
    `× ${ratioOf(cpu.of(ours), cpu.of(sides[id]))}`,
    `${coresOf(ours)} / ${coresOf(sides[id])}`,
  ]);
}

export function lossSection(results) {
  const rows = rowsOf(results).filter(({ isFailover, isSweep }) => !isFailover && !isSweep);
  const lines = rows.flatMap((row) => linesOf(row, systemsOf(results)));
  if (lines.length === 0) return [];
  return [
    '### Where BatonMQ loses',
    'These are the rows in which another system has a higher rate, or a lower end-to-end p99. CPU time and cores are those of\n' +
      'all brokers and proxies. [What limits BatonMQ](#what-limits-batonmq) gives the known reasons.',
    table(
      ['workload', 'loses to', "BatonMQ's result", 'its CPU time per message', 'busy cores: its / theirs'],
      lines,
      2,
    ),
  ];
}
