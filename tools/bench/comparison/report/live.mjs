// The table of producers and consumers at once.
import { number, table } from '../../documents.mjs';
import { METRICS, OURS, isClearlyBetter, isSustained, ratioOf, rowsOf, systemsOf } from './results.mjs';

const { rate, p99, cpu } = METRICS;

/** For each number of queues and groups, the row of the highest rate and that of the fixed rate. */
function pairsOf(results) {
  const rows = rowsOf(results).filter(({ live }) => live);
  const pacedOf = ({ queues, live }) =>
    rows.find((row) => row.isPaced && row.queues === queues && row.live.groups === live.groups);
  return rows.filter(({ isPaced }) => !isPaced).map((fastest) => ({ fastest, paced: pacedOf(fastest) }));
}

function cellOf({ sides }, id, metric, text) {
  if (sides[id] === undefined) return '';
  if (sides[id].error) return 'failed';
  return isClearlyBetter(metric, sides[id], sides[OURS]) ? `**${text(sides[id])}**` : text(sides[id]);
}

function latencyCell(row, id) {
  const reached = rate.of(row.sides[id]);
  if (reached !== undefined && !isSustained({ offered: row.live.perSecond, rate: reached })) {
    return `reached only ${number(reached)}`;
  }
  return cellOf(row, id, p99, ({ latencyMs }) => `${number(latencyMs.p50)} / ${number(latencyMs.p99)}`);
}

/** @param rateText formats the rate of a summary */
export function liveSection(results, rateText) {
  const heading = '### Producers and consumers at once';
  const pairs = pairsOf(results);
  const systems = systemsOf(results).filter(({ role }) => role !== 'peer');
  const isMeasured = pairs.some(({ fastest, paced }) => fastest.sides[OURS] ?? paced.sides[OURS]);
  if (!isMeasured) return [heading, 'Not measured yet.'];

  const reference = systems.find(({ id }) => id !== OURS)?.id;
  const names = systems.map(({ name }) => name);
  const rateLines = pairs.map(({ fastest }) => [
    fastest.live.title,
    ...systems.map(({ id }) => cellOf(fastest, id, rate, rateText)),
    ...[rate, cpu].map(({ of }) => ratioOf(of(fastest.sides[OURS]), of(fastest.sides[reference]))),
  ]);
  const latencyLines = pairs.map(({ paced }) => [
    paced.live.title,
    number(paced.live.perSecond),
    ...systems.map(({ id }) => latencyCell(paced, id)),
  ]);
  return [
    heading,
    'Messages per second that reach every consumer group, with three replicas. The ratios are BatonMQ to the other.',
    table(['workload', ...names, 'ratio of rates', 'ratio of CPU time per message'], rateLines),
    'p50 / p99 in ms at a fixed rate, from the scheduled send until the last group has the message. Bold refers to p99.',
    table(['workload', 'sends per second', ...names], latencyLines),
  ];
}

/** A sentence for the summary, or none unless both sides have a rate in all rows. */
export function liveSummary(results) {
  const reference = systemsOf(results).find(({ role }) => role === 'reference');
  const ratios = pairsOf(results).map(({ fastest: { sides } }) => rate.of(sides[OURS]) / rate.of(sides[reference?.id]));
  if (!ratios.every(Number.isFinite)) return [];
  const range = `${ratioOf(Math.min(...ratios), 1)} to ${ratioOf(Math.max(...ratios), 1)}`;
  return [`- With producers and consumers at once, its rate is ${range} times ${reference.name}'s.`];
}
