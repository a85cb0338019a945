// The parts of hand-written plans. Such a plan fixes the deployment and the faults, and leaves only latencies and the
// clients' choices to the seed. A test that uses one must have the same result for every seed.
import type { Fault, Peers, PlannedFault, Target } from '../faults/fault';
import type { Round, ScenarioPlan } from '../scenario/scenario-plan';

export type Script = Pick<ScenarioPlan, 'rounds'> &
  Partial<Pick<ScenarioPlan, 'settings' | 'workloads'>> & { readonly cluster?: Partial<ScenarioPlan['cluster']> };

/** By default, two replicas that both acknowledge and one controller run the workload `replication`. */
export function planScript({ cluster, ...script }: Script, seed: number): ScenarioPlan {
  return {
    settings: [],
    workloads: ['replication'],
    // A mutant that loses messages would otherwise cost the whole wait for them.
    drainLimitMs: 15_000,
    ...script,
    cluster: { brokers: 2, controllers: 1, nameServers: 1, network: { lossRate: 0 }, ...cluster, seed },
  };
}

/** The broker keys with which this many replicas acknowledge a message. */
export const acksOf = (copies: number): Record<string, string> => ({
  allAckInSyncStateSet: 'false',
  inSyncReplicas: String(copies),
});

export const round = (durationMs: number, ...faults: PlannedFault[]): Round => ({ durationMs, faults, quiet: [] });

export const repeat = (count: number, one: Round): Round[] => Array.from({ length: count }, () => one);

/** @param which selects among the nodes that have the role of the fault's target */
export function at(atMs: number, fault: Fault, which: 'first' | 'last' = 'first'): PlannedFault {
  return { atMs, fault, random: which === 'first' ? 0 : 0.99 };
}

export const isolate = (target: Target, from: Peers): Fault => ({ kind: 'isolate', target, from, direction: 'both' });

/** The node stays down until the round ends. */
export const kill = (target: Target): Fault => ({ kind: 'kill', target, downMs: Infinity });

export const SWITCH: Fault = { kind: 'switch' };
export const HEAL: Fault = { kind: 'heal' };
