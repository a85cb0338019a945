import type { Rng } from './rng';

/**
 * The fault settings of one run, generated from its seed. Fault model:
 * - Messages are lost, duplicated, delayed and reordered; links fail in one or both directions.
 * - Clocks drift; nodes pause; disks are slow or hang.
 * - Nodes crash; the in-flight write is complete, torn or lost. Completed writes survive.
 * - Members are added, removed, promoted and demoted, singly and jointly.
 * - The only Byzantine fault is an occasional message with an implausible term.
 */
export interface FaultProfile {
  /** Initial voters. */
  readonly nodes: number;
  /** Others that wait to be added. */
  readonly spares: number;
  readonly loss: number;
  readonly duplication: number;
  readonly maxDelayMs: number;
  readonly maxSyncMs: number;
  /** Mean interval in ms; 0 disables it. */
  readonly crashEveryMs: number;
  readonly crashAtWriteEveryMs: number;
  readonly partitionEveryMs: number;
  readonly holdEveryMs: number;
  readonly pauseEveryMs: number;
  readonly slowDiskEveryMs: number;
  readonly transferEveryMs: number;
  readonly changeEveryMs: number;
  readonly proposeEveryMs: number;
  readonly readEveryMs: number;
  readonly clockDrift: number;
  /** This node's clock is slow by all of `clockDrift`, and the others are as fast. By default the seed decides. */
  readonly slowClock?: string;
  /** By node, a number in [0, 1) that replaces its random numbers, and so fixes its election timeout. */
  readonly electionJitters?: Readonly<Record<string, number>>;
  readonly snapshotEvery: number;
  readonly keepEntries: number;
  readonly maxAppendBytes: number;
  readonly maxInFlight: number;
  readonly faultPhaseMs: number;
  /** Duration of the final check that a returning node does not disrupt the leader. */
  readonly steadyMs: number;
}

export const ELECTION_TIMEOUT_MS = 100;
export const HEARTBEAT_MS = 20;
export const SNAPSHOT_CHUNK_BYTES = 16;

export function drawFaultProfile(rng: Rng): FaultProfile {
  const often = (probability: number, low: number, high: number): number =>
    rng.chance(probability) ? rng.between(low, high) : 0;
  const changes = rng.chance(0.5);
  return {
    nodes: rng.pick([1, 3, 3, 3, 3, 3, 5, 5]),
    spares: changes ? rng.pick([1, 2, 2]) : 0,
    loss: often(0.6, 0, 0.25),
    duplication: often(0.5, 0, 0.2),
    maxDelayMs: rng.pick([2, 5, 10, 30, 80]),
    maxSyncMs: rng.pick([0.5, 2, 5, 20, 60]),
    crashEveryMs: often(0.7, 60, 600),
    crashAtWriteEveryMs: often(0.4, 80, 600),
    partitionEveryMs: often(0.7, 60, 600),
    holdEveryMs: often(0.3, 60, 600),
    pauseEveryMs: often(0.4, 100, 600),
    slowDiskEveryMs: often(0.3, 100, 600),
    transferEveryMs: often(0.4, 100, 800),
    changeEveryMs: changes ? rng.between(15, 150) : 0,
    proposeEveryMs: rng.pick([5, 10, 20, 40]),
    readEveryMs: rng.pick([10, 30]),
    clockDrift: often(0.5, 0, 0.2),
    snapshotEvery: rng.pick([0, 0, 3, 8, 20]),
    keepEntries: rng.pick([0, 2, 6]),
    maxAppendBytes: rng.pick([60, 200, 1000]),
    maxInFlight: rng.pick([1, 2, 8]),
    faultPhaseMs: rng.pick([400, 800, 1200]),
    steadyMs: rng.chance(0.15) ? ELECTION_TIMEOUT_MS * 5 : 0,
  };
}
