// Formats results as Markdown. Results are { environment, rounds, sides: [{ name, role, runtime }], rows: { [id]: row } },
// and a row is { commit, sides: { [name]: summary } } or { error }.
import { number, table } from '../documents.mjs';
import { median } from '../statistics.mjs';

export const METRICS = {
  rate: { title: 'messages per second', of: ({ rates }) => median(rates), isCost: false },
  p99: { title: 'p99 latency', of: ({ latencyMs }) => latencyMs.p99, isCost: true },
  cpu: { title: 'CPU per message', of: ({ cpuUs }) => cpuUs, isCost: true },
  memory: { title: 'memory', of: ({ memoryMb }) => memoryMb, isCost: true },
};

/** Above 1 where BatonMQ is better. */
export const advantage = ({ of, isCost }, ours, theirs) => (isCost ? of(theirs) / of(ours) : of(ours) / of(theirs));

export const withRole = (results, role) => results.sides.filter((side) => side.role === role).map(({ name }) => name);

/** The configurations with their measured rows, each with `sides` or `error`. */
export const groupsOf = (results, configurations) =>
  configurations
    .map(({ title, rows }) => ({
      title,
      rows: rows.filter(({ id }) => id in results.rows).map((row) => ({ ...row, ...results.rows[row.id] })),
    }))
    .filter(({ rows }) => rows.length > 0);

/** The median, and half the range of the rounds. */
export function rateText({ rates, isSteady }) {
  const halfRange = (Math.max(...rates) - Math.min(...rates)) / 2 / median(rates);
  return `${number(median(rates))} ±${Math.round(100 * halfRange)} %${isSteady ? '' : ' †'}`;
}

const latencyText = ({ latencyMs }) => ['p50', 'p99', 'p99.9'].map((key) => number(latencyMs[key])).join(' / ');

export function markdown(results, configurations) {
  const [ours, references, ceilings] = ['ours', 'reference', 'ceiling'].map((role) => withRole(results, role));
  const groups = groupsOf(results, configurations);
  const rows = groups.flatMap((group) => group.rows);

  const lines = (isShown, cells) =>
    groups.flatMap(({ title, rows }) => {
      const shown = rows.filter((row) => row.sides !== undefined && isShown(row));
      return shown.length === 0 ? [] : [[`_${title}_`], ...shown.map((row) => [row.title, ...cells(row.sides)])];
    });
  const cell = (summary, text) => (summary === undefined ? '' : text(summary));
  const ratio = (metric, one, other) => {
    if (one === undefined || other === undefined) return [];
    const text = (metric.of(one) / metric.of(other)).toFixed(2);
    return [advantage(metric, one, other) < 1 ? `**${text}**` : text];
  };
  const padded = (head, body) =>
    table(
      head,
      body.map((cells) => head.map((_, column) => cells[column] ?? '')),
    );
  const compared = (metric, text, ratioTitle = 'ratio', isShown = (_row) => true) =>
    padded(
      ['workload', ...ours, ...references, ...references.map(() => ratioTitle)],
      lines(isShown, (sides) => [
        ...[...ours, ...references].map((name) => cell(sides[name], text)),
        ...references.map((other) => ours.flatMap((name) => ratio(metric, sides[name], sides[other])).join(', ')),
      ]),
    );
  const plain = (metric) => compared(metric, (summary) => number(metric.of(summary)));
  const share = (sides, name, index) =>
    cell(sides[ceilings[index]], (bare) => `${Math.round((100 * median(sides[name].rates)) / median(bare.rates))} %`);
  const ceilingLines = lines(
    ({ hasCeiling }) => hasCeiling,
    (sides) => [
      ...ceilings.map((name) => cell(sides[name], rateText)),
      ours.map((name, index) => share(sides, name, index)).join(', '),
    ],
  );

  const { cores, cpu, memoryGb } = results.environment;
  const commits = [...new Set(rows.flatMap(({ commit }) => commit ?? []))].join(', ');
  const runtimes = [...new Set(results.sides.map(({ runtime }) => runtime))].join(', ');
  return [
    `Commit ${commits}; ${runtimes}; ${cores} cores (${cpu}), ${memoryGb} GB; ${results.rounds} rounds.\n` +
      'A ratio is BatonMQ divided by the other side, for each Node.js version. **Bold ratios are those where BatonMQ is worse.**',
    ...rows.filter(({ error }) => error).map(({ id }) => `**The row \`${id}\` failed, and is missing.**`),
    '![BatonMQ relative to RocketMQ for each workload](images/comparison.svg)',
    '### Messages per second',
    'The median of the rounds, ± half their range. † marks a rate that was still rising when the warm-up reached its time limit.',
    compared(METRICS.rate, rateText, 'ratio', ({ isPaced }) => !isPaced),
    '### Latency',
    'p50 / p99 / p99.9 in ms, over all rounds. In the end-to-end rows, from the scheduled time of a send to the consumer. In the\n' +
      'others, of one request at saturation (pop: with its acknowledgement).',
    compared(METRICS.p99, latencyText, 'ratio of p99'),
    ...(rows.some((row) => row.isPaced && row.sides)
      ? ['![End-to-end latency by percentile](images/latency.svg)']
      : []),
    '### CPU per message',
    'User and system time of all brokers, with their supervisors and proxies, in µs.',
    plain(METRICS.cpu),
    '### Memory',
    "The master's resident memory in MB, with its supervisor and proxy, and without mapped files. RocketMQ's depends on its heap size.",
    plain(METRICS.memory),
    '### Ceiling',
    'Messages per second of a bare Node.js server that appends the bytes from its sockets to a file and responds to each frame.',
    padded(['workload', ...ceilings, 'BatonMQ reaches'], ceilingLines),
  ].join('\n\n');
}
