// The parts of the report that have their own layout: the spread, the sweep and the timers.
import { number, table } from '../../documents.mjs';
import {
  METRICS,
  OURS,
  isClearlyBetter,
  isSustained,
  list,
  rowsOf,
  spreadPercentOf,
  sweepsOf,
  systemsOf,
} from './results.mjs';

const MAX_SPREAD_PERCENT = 10;

/** Names each side of a headline row whose rounds varied too much. */
export function spreadNote(results) {
  const rows = rowsOf(results).filter(({ isHeadline, sides }) => isHeadline && sides[OURS]?.rates?.length > 1);
  if (rows.length === 0) return [];
  const noisy = rows.flatMap(({ id, sides }) => {
    const varies = (side) => sides[side.id]?.rates && spreadPercentOf(sides[side.id]) >= MAX_SPREAD_PERCENT;
    const names = systemsOf(results)
      .filter(varies)
      .map(({ name }) => name);
    return names.length > 0 ? [`\`${id}\` (${names.join(', ')})`] : [];
  });
  const headlines = `The headline rows are ${list(rows.map(({ id }) => `\`${id}\``))}.`;
  return [
    noisy.length > 0
      ? `${headlines} **These varied by ±${MAX_SPREAD_PERCENT} % or more:** ${list(noisy)}.`
      : `${headlines} All of them varied by less than ±${MAX_SPREAD_PERCENT} %.`,
  ];
}

export function timerNote(results) {
  const sides = results.rows['three/timer']?.sides ?? {};
  const delivered = systemsOf(results).filter(({ id }) => sides[id]?.lateMs !== undefined);
  if (delivered.length === 0) return [];
  const late = delivered.map(({ id, name }) => `${number(sides[id].lateMs / 1000)} s late on ${name}`);
  return [`At those rates, the last timer message of a round was delivered up to ${list(late)}.`];
}

export function sweepSection(results) {
  const sides = sweepsOf(results);
  const offered = sides.find(({ steps }) => steps)?.steps.map((step) => step.offered) ?? [];
  const ourSteps = sides.find(({ id }) => id === OURS)?.steps;
  const cell = (steps, at) => {
    const step = steps?.[at];
    if (step === undefined) return 'failed';
    if (!isSustained(step)) return `reached only ${number(step.rate)}`;
    const text = `${number(step.latencyMs.p50)} / ${number(step.latencyMs.p99)}`;
    return isClearlyBetter(METRICS.p99, step, ourSteps?.[at]) ? `**${text}**` : text;
  };
  const lines = offered.map((perSecond, at) => [number(perSecond), ...sides.map(({ steps }) => cell(steps, at))]);
  return [
    '### Latency against offered load',
    '![p99 latency of sends against the offered rate, for BatonMQ and RocketMQ](../images/latency.svg)',
    ...(lines.length > 0
      ? [
          'p50 / p99 in ms, counted from the time for which a send was scheduled. Bold refers to p99.',
          table(['offered per second', ...sides.map(({ name }) => name)], lines, 0),
        ]
      : []),
  ];
}
