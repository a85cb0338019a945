import { planFeatures, runScenario, type ScenarioPlan } from '../../src';
import { seeds } from './depth';

/** RocketMQ's default: a send is acknowledged before it is replicated. */
function planAsynchronous(seed: number): ScenarioPlan {
  const plan = planFeatures(seed);
  const brokerProperties = { ...plan.cluster.brokerProperties, allAckInSyncStateSet: 'false' };
  return { ...plan, cluster: { ...plan.cluster, brokerProperties } };
}

describe('with allAckInSyncStateSet=false', () => {
  it.each(seeds(2, 50))('confirmed metadata survives all faults (seed %i)', async (seed) => {
    const plan = { ...planAsynchronous(seed), settings: ['acl'] as const, workloads: ['users', 'groups', 'topics'] };
    expect((await runScenario(plan)).violations).toEqual([]);
  });

  it.each(seeds(3, 50))('a graceful stop and a planned switch lose nothing (seed %i)', async (seed) => {
    const faults = [
      { atMs: 300, random: 0, fault: { kind: 'slow-link', target: 'master', ms: 40 } },
      { atMs: 700, random: 0, fault: { kind: 'stop', target: 'master', downMs: 100 } },
    ] as const;
    const switches = [0, 0.5, 0.9].map(
      (random) => ({ atMs: 600 * random, random, fault: { kind: 'switch' } }) as const,
    );
    const plan = {
      ...planAsynchronous(seed),
      settings: ['heavy-load'] as const,
      workloads: ['replication', 'sends'],
      rounds: [faults, switches].map((planned) => ({ durationMs: 2000, faults: planned, quiet: [] })),
    };
    expect((await runScenario(plan)).violations).toEqual([]);
  });
});
