import { Prng } from '@batonmq/simulator';
import { FAULT_KINDS, generateFaults, generateLastingFault, type PlannedFault } from '../faults/fault';
import { planFeatures, withFaults, type ScenarioPlan } from './scenario-plan';
import { DEPLOYMENT_SETTINGS, type Setting } from './settings';

type Properties = Readonly<Record<string, string>>;

const DEFAULT_ACKS: Properties = { allAckInSyncStateSet: 'false', inSyncReplicas: '1', minInSyncReplicas: '1' };
const TINY_LIMITS: Properties = {
  tailCacheBytes: String(1 << 20),
  mappedFileSizeConsumeQueue: '200',
  maxTransferCountOnMessageInMemory: '3',
  maxTransferCountOnMessageInDisk: '2',
  popCkMaxBufferSize: '4',
  maxIndexNum: '64',
};
const SLOW_SLAVE = { target: 'replica', how: 'slow' } as const;
/** The workloads whose state a replica must have although it has not copied the older files of the log. */
const WITHOUT_OLD_FILES = ['compaction', 'groups', 'users'];
/** The workloads that check concurrent producers. */
const AT_HIGH_RATE = ['replication', 'sends', 'timers', 'compaction', 'compaction'];

/**
 * Draws features and faults as `planFeatures` does, and a deployment to run them on. The same seed always gives the
 * same plan.
 */
export function planScenario(seed: number): ScenarioPlan {
  const prng = new Prng(seed).split('deployment');
  const steps = [drawReplication, drawFaultMix, drawSettings, drawLastingFault];
  return steps.reduce((plan, step, index) => step(plan, prng.split(`step ${index}`)), planFeatures(seed));
}

function drawReplication(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const ack = prng.pick(['one', 'one', 'one', 'several', 'several', 'all', 'all']);
  const brokers = ack === 'several' ? prng.pick([2, 3, 3, 3, 4]) : (plan.cluster.brokers as number);
  const copies = brokers > 2 && !plan.settings.includes('two-groups') && prng.chance(0.15) ? 3 : 2;
  const acks: Record<string, Properties> = {
    one: { ...DEFAULT_ACKS, ...(prng.chance(0.1) && { minInSyncReplicas: '2' }) },
    several: { allAckInSyncStateSet: 'false', inSyncReplicas: String(copies) },
    all: {},
  };
  const controllers = prng.pick([1, 1, 1, 1, 1, 2, 3, 3, 3, 3, 4, 5]);
  return withProperties({ ...plan, cluster: { ...plan.cluster, brokers, controllers } }, acks[ack] ?? {});
}

/** A few kinds of faults, each of them often, reach states that an even mix rarely does. */
function drawFaultMix(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || prng.chance(0.6)) return plan;
  const weights = new Map<string, number>(FAULT_KINDS.map((kind) => [kind, prng.chance(0.3) ? prng.next() : 0]));
  weights.set(prng.pick(['kill', 'crash', 'freeze', 'isolate']), 1).set('heal', prng.next());
  const rounds = plan.rounds.map((round) => {
    const drawn = [1, 2, 3].flatMap((index) => generateFaults(prng.split(`${index} ${prng.next()}`), round.durationMs));
    const actions = round.faults.filter(({ fault }) => fault.kind === 'switch' || fault.kind === 'replace-disk');
    return {
      ...round,
      faults: [...drawn, ...actions].filter(({ fault }) => prng.chance(weights.get(fault.kind) ?? 0)),
    };
  });
  return { ...plan, rounds };
}

const APPLY: Record<keyof typeof DEPLOYMENT_SETTINGS, (plan: ScenarioPlan, prng: Prng) => ScenarioPlan> = {
  learner: (plan) => ({
    ...plan,
    cluster: { ...plan.cluster, brokers: (plan.cluster.brokers as number) + 1, learners: 1 },
  }),
  'unclean-elections': (plan) => {
    const cluster = { ...plan.cluster, controllerProperties: { enableElectUncleanMaster: 'true' } };
    // The election of an empty replica would lose the topics and users of the workloads.
    const kept = withFaults({ ...plan, cluster }, (faults) =>
      faults.filter(({ fault }) => fault.kind !== 'replace-disk'),
    );
    return withProperties(kept, { haTruncateBelowConfirm: 'true' });
  },
  'power-loss-of-set': (plan, prng) => ({
    ...plan,
    rounds: plan.rounds.map((round) => {
      const fault = { kind: 'crash-all', downMs: prng.between(1, 2000), silent: prng.chance(0.5) } as const;
      const planned: PlannedFault = { atMs: prng.next() * round.durationMs, fault, random: prng.next() };
      return { ...round, faults: [...round.faults, planned] };
    }),
  }),
  'tiny-limits': (plan) => withProperties(plan, TINY_LIMITS),
  'sync-from-last-file': (plan) => {
    const workloads = WITHOUT_OLD_FILES.filter((name) => name !== 'users' || plan.settings.includes('acl'));
    return withProperties({ ...plan, workloads }, { syncFromLastFile: 'true' });
  },
  'high-rate': (plan, prng) => {
    const allowed = plan.settings.includes('sync-from-last-file') ? ['compaction'] : AT_HIGH_RATE;
    const rounds = plan.rounds.slice(0, 1).map((round) => {
      // Faults stall the producers, so the first half has none.
      const faults = round.faults.map((planned) => ({ ...planned, atMs: 750 * (1 + planned.atMs / round.durationMs) }));
      return { ...round, durationMs: 1500, faults };
    });
    const settings = plan.settings.filter((name) => name !== 'retention' && name !== 'idle');
    const fast = {
      ...plan,
      cluster: { ...plan.cluster, network: { maxDelayMs: 1 } },
      settings,
      rounds,
      workloads: [prng.pick(allowed)],
    };
    return withProperties(fast, { mappedFileSizeCommitLog: '262144', mappedFileSizeConsumeQueue: '12000' });
  },
};

function drawSettings(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  let result = plan;
  for (const [name, apply] of Object.entries(APPLY)) {
    const random = prng.split(name);
    if (!random.chance(DEPLOYMENT_SETTINGS[name as keyof typeof APPLY])) continue;
    result = apply({ ...result, settings: [...result.settings, name as Setting] }, random);
  }
  return result;
}

function drawLastingFault(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || plan.settings.includes('high-rate') || prng.chance(0.75)) return plan;
  const { brokerProperties, brokers = 0, learners = 0 } = plan.cluster;
  // Only such a group both waits for a slow slave and can do without it.
  const waitsForAll = brokerProperties?.['allAckInSyncStateSet'] !== 'false' && brokers - learners > 2;
  const lasting = waitsForAll && prng.chance(0.5) ? SLOW_SLAVE : generateLastingFault(prng);
  const round = { durationMs: 300, faults: [], quiet: [], lasting };
  return { ...plan, rounds: [...plan.rounds, round] };
}

const hasFaults = ({ rounds }: ScenarioPlan): boolean => rounds.some(({ faults }) => faults.length > 0);

function withProperties(plan: ScenarioPlan, properties: Properties): ScenarioPlan {
  const brokerProperties = { ...plan.cluster.brokerProperties, ...properties };
  return { ...plan, cluster: { ...plan.cluster, brokerProperties } };
}
