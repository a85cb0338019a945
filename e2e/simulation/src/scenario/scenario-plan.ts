import { Prng } from '@batonmq/simulator';
import type { SimulatedClusterOptions } from '@batonmq/testing';
import { generateFaults, generateOperatorActions, type LastingFault, type PlannedFault } from '../faults/fault';
import { workloads } from '../workloads';
import type { Incident, Scene } from './incidents';
import type { Outage } from './outages';
import { SETTINGS, type Setting } from './settings';

/** A period of load and faults, followed by recovery. Durations are in virtual ms. */
export interface Round {
  readonly durationMs: number;
  readonly faults: readonly PlannedFault[];
  /** Workloads that send nothing until the faults are over. */
  readonly quiet: readonly string[];
  /** When the producers stop; by default, during the recovery. */
  readonly loadMs?: number;
  /** The first broker that truncates its log in this round or its recovery is restarted this much later. */
  readonly restartAfterTruncationMs?: number;
  /** How long clients are silent before this round. */
  readonly pauseMs?: number;
  /** How far all wall clocks move before this round. The log expires meanwhile. Needs the setting `retention`. */
  readonly skipMs?: number;
  /** Follows `durationMs`, and heals only after the group has shown that it serves despite it. */
  readonly lasting?: LastingFault;
  /** Follows `durationMs`, in a round without other faults. */
  readonly incident?: Incident;
  /** Like `incident`, for a fault that stops the group. */
  readonly outage?: Outage;
  /** Follows `durationMs` in a hand-written plan, for steps that are not faults at fixed times. */
  readonly steps?: (scene: Scene) => Promise<void>;
}

/** Everything that a seed decides before the run starts. */
export interface ScenarioPlan {
  readonly cluster: SimulatedClusterOptions;
  readonly settings: readonly Setting[];
  readonly workloads: readonly string[];
  readonly rounds: readonly Round[];
  /** How long backlogs may take to drain after the last recovery. Default 80 s. */
  readonly drainLimitMs?: number;
}

/** Draws a subset of all features, operator actions and faults, for a group with `allAckInSyncStateSet=true`. */
export function planFeatures(seed: number): ScenarioPlan {
  const prng = new Prng(seed).split('product');
  const settings: Setting[] = (Object.keys(SETTINGS) as (keyof typeof SETTINGS)[]).filter((name) =>
    prng.split(name).chance(SETTINGS[name]),
  );
  // Mostly few workloads, which keeps a seed cheap and its trace readable; sometimes most of them.
  const share = prng.chance(0.04) ? 0.8 : 0.16;
  const drawn = workloads
    .filter(({ name, requires, share: ownShare = 0.8 }) => {
      if (name === 'replication' && settings.includes('heavy-load')) return true;
      if (requires !== undefined && !settings.includes(requires)) return false;
      return prng.split(name).chance(requires === undefined ? share : ownShare);
    })
    .map(({ name }) => name);

  const isFaultFree = prng.chance(0.06);
  const hasPause = settings.includes('retention') || settings.includes('idle');
  const rounds = Array.from({ length: hasPause || prng.chance(0.15) ? 2 : 1 }, (_, index): Round => {
    const random = prng.split(`round ${index}`);
    // Default timeouts need longer faults to expire.
    const scale = settings.includes('default-timeouts') ? random.pick([1, 1, 5]) : 1;
    const durationMs = random.between(2000, 4000) * scale;
    // With few faults, more requests are confirmed just before each.
    const density = random.pick([0.2, 0.5, 1]);
    const faults = [
      ...generateFaults(random, durationMs).filter(({ fault }) => RARE.includes(fault.kind) || random.chance(density)),
      ...generateOperatorActions(random, durationMs, settings.includes('two-groups')),
    ];
    return {
      durationMs,
      faults: isFaultFree ? [] : faults,
      quiet: drawn.filter(() => index > 0 && random.chance(0.4)),
    };
  });
  // State that only the master has goes unnoticed until another replica takes over.
  if (!isFaultFree && prng.chance(0.4)) {
    const fault = prng.pick([{ kind: 'switch' }, { kind: 'kill', target: 'master', downMs: 200 }]);
    rounds.push({ durationMs: 400, faults: [{ atMs: prng.between(0, 200), fault, random: prng.next() }], quiet: [] });
  }
  const cluster = {
    ...planCluster(prng, seed, 0.0005),
    brokers: prng.pick([2, 2, 3]),
    controllers: prng.pick([1, 1, 3]),
    nameServers: prng.pick([1, 1, 2]),
  };
  return { cluster, settings, workloads: drawn.length > 0 ? drawn : ['sends'], rounds };
}

const RARE: readonly string[] = ['clock', 'impersonate', 'lose-store', 'full-disk', 'bad-disk'];

/**
 * A plan that stresses only the replicated log: three brokers and controllers, heavy load, many faults, fast clock
 * drift.
 */
export function planReplication(seed: number): ScenarioPlan {
  const prng = new Prng(seed).split('scenario');
  const durationMs = prng.between(2000, 4000);
  return {
    cluster: { ...planCluster(prng, seed, 0.05), nameServers: 1 + prng.int(3) },
    settings: ['heavy-load'],
    workloads: ['replication'],
    rounds: [{ durationMs, faults: generateFaults(prng, durationMs), quiet: [] }],
  };
}

/** Replaces the faults of every round. */
export function withFaults(
  plan: ScenarioPlan,
  change: (faults: readonly PlannedFault[]) => readonly PlannedFault[],
): ScenarioPlan {
  return { ...plan, rounds: plan.rounds.map((round) => ({ ...round, faults: change(round.faults) })) };
}

function planCluster(prng: Prng, seed: number, maxDrift: number): SimulatedClusterOptions {
  const drift = (): number => prng.between(-maxDrift, maxDrift);
  return {
    seed,
    clockStepMs: prng.pick([0, 0.002, 0.02, 0.02]),
    network: { maxDelayMs: prng.chance(0.2) ? 15 : 1, lossRate: prng.chance(0.3) ? 0.01 : 0.001 },
    brokerProperties: {
      flushDiskType: prng.chance(0.25) ? 'SYNC_FLUSH' : 'ASYNC_FLUSH',
      mappedFileSizeCommitLog: String(prng.chance(0.5) ? 16_384 : 65_536),
      haTransferBatchSize: String(prng.chance(0.3) ? 700 : 32_768),
      // From the seed, so that the other draws of a known seed stay the same.
      haFlowControlEnable: String(seed % 8 === 7),
      maxHaTransferByteInSecond: '65536',
      minInSyncReplicas: prng.chance(0.3) ? '2' : '1',
      enablePopBufferMerge: String(prng.chance(0.2)),
    },
    clockDrift: prng.chance(0.3) ? { 'broker-1': drift(), 'broker-2': drift(), 'controller-1': drift() } : {},
  };
}
