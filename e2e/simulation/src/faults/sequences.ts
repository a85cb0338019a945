import type { Prng } from '@batonmq/simulator';
import type { Fault, PlannedFault } from './fault';

// Faults that must follow each other within narrow windows, which independent draws rarely produce.

/** How often a broker saves derived state and consumer offsets. */
const SAVE_INTERVAL_MS = 5000;

/** A fault, and how long after the previous one it comes. */
type Step = readonly [afterMs: number, fault: Fault];

export interface Sequence {
  readonly faults: readonly PlannedFault[];
  /** When the producers stop, if they do before the last fault. */
  readonly loadMs?: number;
  readonly restartAfterTruncationMs?: number;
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

/**
 * A master is replaced while it still writes, and stays cut off until it has saved its state. It truncates its log, is
 * restarted soon after, and has to take over again.
 */
export function failoverAndBack(prng: Prng): Sequence {
  const { faults } = schedule(prng, [
    ...replaceWritingMaster(prng, SAVE_INTERVAL_MS + prng.between(500, 1500)),
    [prng.between(1500, 3000), { kind: 'kill', target: 'master', downMs: prng.between(200, 1000) }],
  ]);
  return { faults, restartAfterTruncationMs: prng.between(0, 1000) };
}

/** The same without the restart. Traffic ends early, so the log stays shorter than it was before the truncation. */
export function quietFailoverAndBack(prng: Prng): Sequence {
  const killMaster: Step = [prng.between(2000, 2500), { kind: 'kill', target: 'master', downMs: 200 }];
  const { faults } = schedule(prng, [...replaceWritingMaster(prng, prng.between(1800, 2600)), killMaster]);
  return { faults, loadMs: (faults[0] as PlannedFault).atMs + prng.between(650, 1000) };
}

const replaceWritingMaster = (prng: Prng, cutOffMs: number): Step[] => [
  [prng.between(100, 400), { kind: 'isolate', target: 'master', from: 'brokers', direction: 'both' }],
  [0, { kind: 'isolate', target: 'master', from: 'controllers', direction: 'both' }],
  [cutOffMs, { kind: 'heal' }],
];

function schedule(prng: Prng, steps: readonly Step[]): Sequence {
  let atMs = 0;
  return {
    faults: steps.map(([afterMs, fault]) => {
      atMs += afterMs;
      return { atMs: atMs, fault, random: prng.next() };
    }),
  };
}
