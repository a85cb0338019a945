// Formats results as Markdown tables.
import { folded, number, table } from '../../documents.mjs';
import { median } from '../../statistics.mjs';
import { spreadNote, sweepSection, timerNote } from './details.mjs';
import { liveSection } from './live.mjs';
import { lossSection } from './losses.mjs';
import {
  METRICS,
  OURS,
  figure,
  isClearlyBetter,
  outageText,
  rowsOf,
  spreadPercentOf,
  systemsOf,
  trialsText,
} from './results.mjs';
import { settingOf } from './setting.mjs';

const { rate, p99, outage, cpu, memory, backlog } = METRICS;

/** The median, and half the range of the rounds. */
export function rateText({ rates, isSteady }) {
  const spread = rates.length > 1 ? ` ±${spreadPercentOf({ rates })} %` : '';
  return `${number(median(rates))}${spread}${isSteady ? '' : ' †'}`;
}

const latencyText = ({ latencyMs }) => `${number(latencyMs.p50)} / ${number(latencyMs.p99)}`;

function mainThreadText({ cpuUs = undefined } = {}) {
  return [cpuUs?.mainThread, cpuUs?.proxyThread].filter(Number.isFinite).map(number).join(' + ');
}

/** A column is a title, and a function from a row's sides to its cell. Empty rows and columns are left out. */
function tableOf(allRows, allColumns) {
  const columns = allColumns.filter(([, cell]) => allRows.some(({ sides }) => cell(sides)));
  const rows = allRows.filter(({ sides }) => columns.some(([, cell]) => cell(sides)));
  if (rows.length === 0) return 'Not measured.';
  const lines = rows.flatMap(({ group, title, sides }, index) => {
    const cells = columns.map(([, cell]) => cell(sides));
    const size = rows.filter((row) => row.group === group).length;
    if (size === rows.length || group === rows[index - 1]?.group) return [[title, ...cells]];
    if (size === 1) return [[`_${group}:_ ${title}`, ...cells]];
    return [
      [`_${group}_`, ...cells.map(() => '')],
      [title, ...cells],
    ];
  });
  return table(['workload', ...columns.map(([title]) => title)], lines);
}

function cellOf(sides, id, metric, text = (summary) => number(metric.of(summary))) {
  if (sides[id]?.error) return 'failed';
  if (metric.of(sides[id]) === undefined) return '';
  return isClearlyBetter(metric, sides[id], sides[OURS]) ? `**${text(sides[id])}**` : text(sides[id]);
}

const CEILING_COLUMNS = [
  ['messages per second', ({ bare }) => (bare.error ? 'failed' : rateText(bare))],
  ['main thread, µs', ({ bare }) => mainThreadText(bare)],
  ['BatonMQ reaches', (sides) => `${figure(Math.round((100 * rate.of(sides[OURS])) / rate.of(sides.bare)))} %`],
];

export function tables(results) {
  const rows = rowsOf(results);
  const columns = (metric, text) =>
    systemsOf(results).map(({ id, name }) => [name, (sides) => cellOf(sides, id, metric, text)]);
  const loads = rows.filter(({ isFailover, isSweep }) => !isFailover && !isSweep);
  const general = loads.filter(({ live }) => !live);
  const failovers = rows.filter(({ isFailover }) => isFailover);
  const saturating = general.filter(({ isPaced }) => !isPaced);
  const transfers = loads.filter(({ sides }) => Object.values(sides).some(backlog.of));
  const undisturbed = loads.filter((row) => !transfers.includes(row));
  const ceilings = loads.filter(({ sides }) => sides.bare);
  const forMemory = loads.filter(({ id }) => ['three/send', 'three/64kb', 'one/grpc-send', 'one/queues'].includes(id));
  const cpuColumns = [...columns(cpu), ["BatonMQ's main thread", (sides) => mainThreadText(sides[OURS])]];
  return [
    ...settingOf(results),
    '### Messages per second',
    `The median of up to ${results.rounds} rounds, ± half their range. † marks a rate that was still rising, or a JVM that was still compiling, when the warm-up reached its limit.`,
    tableOf(saturating, columns(rate, rateText)),
    ...spreadNote(results),
    ...timerNote(results),
    'MB per second at which the backlog was read or copied beside those sends:',
    tableOf(transfers, columns(backlog)),
    ...liveSection(results, rateText),
    ...lossSection(results),
    '### Latency',
    'p50 / p99 of a request in ms, over all rounds, at the rates above. Bold refers to p99. _End to end_ is from the scheduled send to the consumer.',
    folded('Latency of each workload', tableOf(general, columns(p99, latencyText))),
    ...sweepSection(results),
    '### Failover',
    `Seconds without an acknowledged send: ${trialsText(results)}.`,
    tableOf(failovers, columns(outage, outageText)),
    '### CPU and memory',
    "CPU time per message of all brokers and proxies, in µs. The last column is the main thread of BatonMQ's master (+ those of a\n" +
      'standalone proxy). It limits a broker on a larger machine: 20 µs allow 50,000 messages per second.',
    folded('CPU time of each workload', tableOf(undisturbed, cpuColumns)),
    "The master's resident memory in MB, without mapped files. A JVM's depends on its heap size.",
    tableOf(forMemory, columns(memory)),
    '### Ceiling',
    'A bare `node:net` or `node:http2` server that appends each request to a file and responds, compared with one replica.',
    tableOf(ceilings, CEILING_COLUMNS),
  ].join('\n\n');
}
