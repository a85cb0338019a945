import type { Prng } from '@batonmq/simulator';
import type { PlannedFault } from '../faults/fault';
import type { History } from '../history';
import type { Round, ScenarioPlan } from './scenario-plan';

/** Above the limit for early deletion, and above that for sends too. */
const PERCENTS = [87, 87, 92];
/** Long enough for several cleaning passes, also on a slave, which waits for its master's offsets. */
const DURATION_MS = 8000;

/** Adds a round in which other programs fill the disk of one replica or of all, and a node may fail. */
export function withCrowdedDisks(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const slaves = (plan.cluster.brokers as number) - 1;
  const atMs = prng.between(0, 2000);
  const crowd = (target: 'master' | 'replica', random: number): PlannedFault => ({
    atMs,
    fault: { kind: 'crowded-disk', target, ms: DURATION_MS - atMs, percent: prng.pick(PERCENTS) },
    random,
  });
  const all = [
    crowd('master', 0),
    ...Array.from({ length: slaves }, (_, index) => crowd('replica', (index + 0.5) / slaves)),
  ];
  const failures = plan.rounds
    .flatMap(({ faults }) => faults.filter(({ fault }) => ['kill', 'crash', 'switch'].includes(fault.kind)))
    .slice(0, prng.int(2))
    .map((planned) => ({ ...planned, atMs: prng.between(atMs, DURATION_MS) }));
  const faults = [...(prng.chance(0.6) ? all : [prng.pick(all)]), ...failures];
  const round: Round = { durationMs: DURATION_MS, faults, quiet: [] };
  return { ...plan, rounds: [...plan.rounds, round] };
}

/**
 * Removes from the history what a filling disk was allowed to delete: the messages below the start of the log that
 * their consumer has received. The checks still expect every other one.
 */
export function forgetConsumed(history: History, logStart: number): void {
  const consumed = new Set(history.delivered.map(({ number }) => number));
  history.acknowledged = history.acknowledged.filter(
    ({ number, physicalOffset }) =>
      physicalOffset >= logStart || !(consumed.has(number) || history.excused.has(number)),
  );
  for (const { number, physicalOffset } of history.delivered) {
    if (physicalOffset < logStart) history.excused.add(number);
  }
  history.delivered = history.delivered.filter(({ physicalOffset }) => physicalOffset >= logStart);
}
