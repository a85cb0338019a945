import type { Prng } from '@batonmq/simulator';
import type { Fault, PlannedFault } from './fault';

// Faults that must follow each other within narrow windows, which independent draws rarely produce.

/** A fault, and how long after the previous one it comes. */
type Step = readonly [afterMs: number, fault: Fault];

export interface Sequence {
  readonly faults: readonly PlannedFault[];
  /** When the producers stop, if they do before the last fault. */
  readonly loadMs?: number;
}

/** The master dies while one slave lags behind the others. */
export function failoverWithLag(prng: Prng): Sequence {
  const lag = prng.pick<Fault>([
    { kind: 'slow-link', target: 'replica', ms: prng.between(50, 150) },
    { kind: 'isolate', target: 'replica', from: 'brokers', direction: 'both' },
  ]);
  return schedule(prng, [
    [prng.between(100, 500), lag],
    [prng.between(50, 400), { kind: 'kill', target: 'master', downMs: prng.between(200, 1000) }],
    [prng.between(10, 200), { kind: 'heal' }],
  ]);
}

/** A master is replaced while it still writes. It truncates its log, is restarted soon after, and has to take over again. */
export function failoverAndBack(prng: Prng): Sequence {
  return schedule(prng, [
    ...replaceWritingMaster(prng),
    [prng.between(100, 1200), { kind: 'kill', target: 'replica', downMs: prng.between(1, 50) }],
    [prng.between(200, 600), { kind: 'kill', target: 'master', downMs: prng.between(200, 1000) }],
  ]);
}

/** The same without the restart. Traffic ends early, so the log stays shorter than it was before the truncation. */
export function quietFailoverAndBack(prng: Prng): Sequence {
  const killMaster: Step = [prng.between(1500, 2500), { kind: 'kill', target: 'master', downMs: 200 }];
  const { faults } = schedule(prng, [...replaceWritingMaster(prng), killMaster]);
  return { faults, loadMs: (faults[0] as PlannedFault).atMs + prng.between(1100, 1300) };
}

const replaceWritingMaster = (prng: Prng): Step[] => [
  [prng.between(100, 400), { kind: 'isolate', target: 'master', from: 'brokers', direction: 'both' }],
  [0, { kind: 'isolate', target: 'master', from: 'controllers', direction: 'both' }],
  [prng.between(2000, 3000), { kind: 'heal' }],
];

function schedule(prng: Prng, steps: readonly Step[]): Sequence {
  let atMs = 0;
  return { faults: steps.map(([afterMs, fault]) => ({ atMs: (atMs += afterMs), fault, random: prng.next() })) };
}
