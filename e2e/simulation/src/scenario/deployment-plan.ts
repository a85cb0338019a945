import { Prng } from '@batonmq/simulator';
import {
  FAULT_KINDS,
  generateClosedPorts,
  generateControllerPause,
  generateDamage,
  generateFaults,
  generateHungSync,
  generateLastingFault,
  generateReset,
  generateSiteFault,
  type Fault,
  type PlannedFault,
} from '../faults/fault';
import { failoverAndBack, failoverWithLag, quietFailoverAndBack } from '../faults/sequences';
import { siteDownMs } from '../faults/site-restart';
import { workloads } from '../workloads';
import { withCrowdedDisks } from './crowded-disks';
import { INCIDENTS, type Incident } from './incidents';
import { CLASSIC_OUTAGES, OUTAGES, type Outage } from './outages';
import { planFeatures, withFaults, type Round, type ScenarioPlan } from './scenario-plan';
import { DAY_MS, DEPLOYMENT_SETTINGS, type Setting } from './settings';

/** `undefined` leaves a key unset. */
type Properties = Readonly<Record<string, string | undefined>>;

const ROCKETMQ_ACKS: Properties = { allAckInSyncStateSet: 'false', inSyncReplicas: '1', minInSyncReplicas: '1' };
/** No plan sets `cleanFileForciblyEnable`. */
export const NO_DURABILITY_KEY: Properties = {
  allAckInSyncStateSet: undefined,
  inSyncReplicas: undefined,
  minInSyncReplicas: undefined,
  haMaxTimeSlaveNotCatchup: undefined,
  flushDiskType: undefined,
};
const TINY_LIMITS: Properties = {
  tailCacheBytes: String(1 << 20),
  mappedFileSizeConsumeQueue: '200',
  maxTransferCountOnMessageInMemory: '3',
  maxTransferCountOnMessageInDisk: '2',
  popCkMaxBufferSize: '4',
  maxIndexNum: '64',
  transactionCheckMax: '2',
};
const HOUR_MS = 3_600_000;
const NEED_CONTROLLERS: readonly Setting[] = ['learner', 'unclean-elections', 'power-loss-of-set', 'site-restart'];
const LOSE_LOGS: readonly Setting[] = ['unclean-elections', 'power-loss-of-set', 'site-restart', 'sync-from-last-file'];
const WITHOUT_DAYS: readonly Setting[] = ['classic', 'high-rate', 'hours'];
const SKIPPED_DAYS = [1, 3, 3, 10, 35];
/** The other kinds are drawn by steps of their own. */
const MIXED_KINDS = FAULT_KINDS.filter(
  (kind) =>
    !['reset', 'hung-sync', 'lose-controllers', 'crowded-disk', 'close-ports', 'pause-controllers'].includes(kind),
);
const SLOW_SLAVE = { target: 'replica', how: 'slow' } as const;
/** The workloads whose state a replica must have although it has not copied the older files of the log. */
const WITHOUT_OLD_FILES = ['compaction', 'groups', 'users'];
const WITH_DERIVED_STATE = ['timers', 'delay-levels', 'transactions', 'pop'];
/** The workloads that check concurrent producers. */
export const AT_HIGH_RATE = ['replication', 'sends', 'timers', 'compaction', 'compaction'];

/**
 * Draws features and faults as `planFeatures` does, and a deployment to run them on. The same seed always gives the
 * same plan.
 */
export function planScenario(seed: number): ScenarioPlan {
  const prng = new Prng(seed).split('deployment');
  const steps = [
    drawReplication,
    drawFaultMix,
    drawSettings,
    drawSequence,
    drawLastingFault,
    drawRestarts,
    drawDamage,
    drawResetsAndHangs,
    drawIncident,
    allowOperatorsLoss,
    drawClosedPortsAndPauses,
  ];
  const plan = steps.reduce((drawn, step, index) => step(drawn, prng.split(`step ${index}`)), planFeatures(seed));
  const complete = plan.settings.includes('site-restart')
    ? withSiteRestart(plan, prng.split('site'))
    : drawOutage(drawSlowDisks(plan, prng.split('slow disks')), prng.split('outage'));
  const crowded = drawCrowdedDisks(complete, prng.split('crowded disks'));
  return crowded.settings.includes('days') ? withDays(crowded, prng.split('days')) : crowded;
}

function drawCrowdedDisks(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const { brokerProperties = {} } = plan.cluster;
  const hasNoKey = 'flushDiskType' in brokerProperties && brokerProperties['flushDiskType'] === undefined;
  const chance = hasNoKey || plan.workloads.includes('kept-files') ? 0.6 : 0.1;
  const isDrawn = hasFaults(plan) && !plan.settings.includes('high-rate') && prng.chance(chance);
  return isDrawn ? withCrowdedDisks(plan, prng) : plan;
}

/** Lets days pass after each round. Then an empty replica joins, and shows as master what it has learned. */
function withDays(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const fault = { kind: 'replace-disk', target: 'replica', downMs: 10, promote: true } as const;
  const emptyReplica = {
    durationMs: 1500,
    faults: [{ atMs: 0, fault, random: prng.next() }],
    quiet: plan.workloads.filter(() => prng.chance(0.5)),
  };
  const rounds = [...plan.rounds, emptyReplica].map((round, index) =>
    index === 0 ? round : { ...round, skipMs: prng.pick(SKIPPED_DAYS) * DAY_MS },
  );
  const settings = [...new Set<Setting>([...plan.settings, 'retention'])];
  // Some timers wait for longer than any skip, and the object store must keep every message of the run.
  const limits = {
    timerMaxDelaySec: String((40 * DAY_MS) / 1000),
    ...(plan.workloads.includes('tiered') && { tieredStoreFileReservedTime: String(1000 * 24) }),
  };
  return withProperties({ ...plan, settings, rounds }, limits);
}

/** An outage takes about as much virtual time as a whole ordinary seed, so few seeds have one. */
function drawOutage(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || plan.settings.includes('high-rate') || prng.chance(0.85)) return plan;
  return withOutage(
    plan,
    prng.pick(plan.settings.includes('classic') ? CLASSIC_OUTAGES : (Object.keys(OUTAGES) as Outage[])),
  );
}

export function withOutage(plan: ScenarioPlan, outage: Outage): ScenarioPlan {
  return { ...plan, rounds: [...plan.rounds, { durationMs: 300, loadMs: 2000, faults: [], quiet: [], outage }] };
}

/** Adds a round in which syncs take as long as on a throttled volume, on one replica or on all, and a node may fail. */
function drawSlowDisks(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || plan.settings.includes('high-rate') || prng.chance(0.85)) return plan;
  // Longer than the five seconds between snapshots.
  const durationMs = 6000;
  const ms = prng.between(300, 1500);
  const slaves = (plan.cluster.brokers as number) - 1;
  const slow = (target: 'master' | 'replica', random: number): PlannedFault => ({
    atMs: 0,
    fault: { kind: 'slow-disk', target, ms },
    random,
  });
  const all = [
    slow('master', 0),
    ...Array.from({ length: slaves }, (_, index) => slow('replica', (index + 0.5) / slaves)),
  ];
  const failures = plan.rounds
    .flatMap(({ faults }) => faults.filter(({ fault }) => ['kill', 'crash', 'switch'].includes(fault.kind)))
    .slice(0, prng.int(2))
    .map((planned) => ({ ...planned, atMs: prng.between(1000, durationMs) }));
  const faults = [...(prng.chance(0.5) ? all : [prng.pick(all)]), ...failures];
  return { ...plan, rounds: [...plan.rounds, { durationMs, faults, quiet: [] }] };
}

function drawReplication(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const ack = prng.pick(['one', 'unset', 'unset', 'several', 'several', 'all', 'all']);
  const brokers = ack === 'several' ? prng.pick([2, 3, 3, 3, 4]) : (plan.cluster.brokers as number);
  const copies = brokers > 2 && !plan.settings.includes('two-groups') && prng.chance(0.15) ? 3 : 2;
  const acks: Record<string, Properties> = {
    unset: NO_DURABILITY_KEY,
    one: { ...ROCKETMQ_ACKS, ...(prng.chance(0.1) && { minInSyncReplicas: '2' }) },
    several: { allAckInSyncStateSet: 'false', inSyncReplicas: String(copies) },
    all: {},
  };
  const controllers = prng.pick([1, 1, 1, 1, 1, 2, 3, 3, 3, 3, 4, 5]);
  return withProperties({ ...plan, cluster: { ...plan.cluster, brokers, controllers } }, acks[ack] ?? {});
}

/** A few kinds of faults, each of them often, reach states that an even mix rarely does. */
function drawFaultMix(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || prng.chance(0.6)) return plan;
  const weights = new Map<string, number>(MIXED_KINDS.map((kind) => [kind, prng.chance(0.3) ? prng.next() : 0]));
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
  'unclean-elections': (plan, prng) => {
    const cluster = { ...plan.cluster, controllerProperties: { enableElectUncleanMaster: 'true' } };
    // The election of an empty replica would lose the topics and users of the workloads.
    const excluded = prng.chance(0.7) ? ['replace-disk', 'switch'] : ['replace-disk'];
    return withFaults({ ...plan, cluster }, (faults) => faults.filter(({ fault }) => !excluded.includes(fault.kind)));
  },
  'power-loss-of-set': (plan, prng) => ({
    ...plan,
    rounds: plan.rounds.map((round) => {
      const fault = { kind: 'crash-all', downMs: prng.between(1, 2000), silent: prng.chance(0.5) } as const;
      const planned: PlannedFault = { atMs: prng.next() * round.durationMs, fault, random: prng.next() };
      return { ...round, faults: [...round.faults, planned] };
    }),
  }),
  // Its round is added last, because the other steps would add faults to it.
  'site-restart': (plan) => plan,
  'tiny-limits': (plan) => withProperties(plan, TINY_LIMITS),
  'sync-from-last-file': (plan) => {
    const kept = WITHOUT_OLD_FILES.filter((name) => name !== 'users' || plan.settings.includes('acl'));
    return withProperties({ ...plan, workloads: kept }, { syncFromLastFile: 'true' });
  },
  'high-rate': (plan, prng) => {
    const allowed = plan.settings.includes('sync-from-last-file') ? ['compaction'] : AT_HIGH_RATE;
    const rounds = plan.rounds.slice(0, 1).map((round) => {
      // Faults stall the producers, so the first half has none.
      const faults = round.faults.map((planned) => ({ ...planned, atMs: 750 * (1 + planned.atMs / round.durationMs) }));
      // What slaves derive from the log too slowly shows only when one of them takes over.
      const fault = prng.pick<Fault>([{ kind: 'switch' }, { kind: 'kill', target: 'master', downMs: 200 }]);
      const takeover = faults.length > 0 ? [{ atMs: prng.between(750, 1400), fault, random: prng.next() }] : [];
      return { ...round, durationMs: 1500, faults: [...takeover, ...faults] };
    });
    const settings = plan.settings.filter((name) => name !== 'retention' && name !== 'idle');
    const fast = {
      ...plan,
      cluster: { ...plan.cluster, network: { maxDelayMs: 1 } },
      settings,
      rounds,
      workloads: [prng.pick(allowed)],
    };
    const files = { mappedFileSizeCommitLog: '262144', mappedFileSizeConsumeQueue: '12000' };
    // With flow control, a backlog of several MB must still be copied within the time for a recovery.
    return withProperties(fast, { ...files, maxHaTransferByteInSecond: String(4 << 20) });
  },
  classic: (plan, prng) => {
    const classic = prng.pick(['ASYNC_MASTER', 'SYNC_MASTER'] as const);
    const settings = plan.settings.filter((name) => !NEED_CONTROLLERS.includes(name));
    const cluster = { ...plan.cluster, classic, controllers: 0, learners: 0 };
    const deployed = { ...without(plan, ['repair']), settings, cluster };
    const kept = withFaults(deployed, (faults) => faults.filter(({ fault }) => isClassic(fault)));
    const inSyncReplicas = classic === 'SYNC_MASTER' ? '2' : '1';
    // The classic protocol cannot authenticate a slave.
    return withProperties(kept, { ...ROCKETMQ_ACKS, inSyncReplicas, haTrustedAddresses: '10.0.0.0/16' });
  },
  hours: (plan, prng) => {
    const later = (round: Round): Round => ({ ...round, pauseMs: prng.between(1, 1.2) * HOUR_MS });
    const first = plan.rounds[0] as Round;
    const last = plan.rounds.at(-1) as Round;
    // The cost is that of the heartbeats, so there are few nodes and no shortened intervals.
    const costly: readonly Setting[] = ['retention', 'idle', 'high-rate', 'two-groups'];
    const settings = [...new Set<Setting>([...plan.settings, 'default-timeouts'])].filter(
      (one) => !costly.includes(one),
    );
    const dropped = workloads.filter(({ requires }) => requires && costly.includes(requires)).map(({ name }) => name);
    const cluster = { ...plan.cluster, controllers: Math.min(1, plan.cluster.controllers as number), nameServers: 1 };
    // Hours of drift would set the clocks apart, which is a fault of its own.
    return {
      ...without(plan, dropped),
      cluster: { ...cluster, clockDrift: {} },
      settings,
      rounds: [first, later(last), later(first)],
    };
  },
  'old-store': (plan) => {
    // A classic slave learns nothing about queues whose messages have expired.
    if (plan.settings.includes('classic')) return withoutSetting(plan, 'old-store');
    // The store is written before a broker could tell its sizes.
    const { mappedFileSizeConsumeQueue = '1200' } = plan.cluster.brokerProperties ?? {};
    return withProperties(plan, { mappedFileSizeConsumeQueue });
  },
  // The days pass between the rounds that the other steps add.
  days: (plan) => (plan.settings.some((name) => WITHOUT_DAYS.includes(name)) ? withoutSetting(plan, 'days') : plan),
};

/** Whether the fault exists without controllers. */
function isClassic(fault: Fault): boolean {
  if (['switch', 'lose-store', 'impersonate', 'crash-all'].includes(fault.kind)) return false;
  if (fault.kind === 'replace-disk' && fault.promote) return false;
  return !('target' in fault && fault.target.startsWith('controller'));
}

function drawSettings(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  let result = plan;
  for (const [name, apply] of Object.entries(APPLY)) {
    const random = prng.split(name);
    if (!random.chance(DEPLOYMENT_SETTINGS[name as keyof typeof APPLY])) continue;
    result = apply({ ...result, settings: [...result.settings, name as Setting] }, random);
  }
  return result;
}

function roundOf(sequence: Pick<Round, 'faults' | 'restartAfterTruncationMs'>): Round {
  const durationMs = (sequence.faults.at(-1) as PlannedFault).atMs + 200;
  return { ...sequence, durationMs, quiet: [] };
}

function drawSequence(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const { brokerProperties = {}, classic } = plan.cluster;
  // Replicas differ most if they need not all acknowledge.
  const share = brokerProperties['allAckInSyncStateSet'] === 'false' ? 0.5 : 0.1;
  if (!hasFaults(plan) || classic !== undefined || plan.settings.includes('high-rate') || !prng.chance(share)) {
    return plan;
  }
  const isQuorum = Number(brokerProperties['inSyncReplicas']) > 1;
  const draw = prng.chance(isQuorum ? 0.8 : 0.1) ? failoverWithLag : prng.pick([failoverAndBack, quietFailoverAndBack]);
  const round = roundOf(draw(prng));
  if (plan.settings.includes('sync-from-last-file')) return { ...plan, rounds: [...plan.rounds, round] };
  if (draw !== quietFailoverAndBack) {
    // Replicas differ only in what is written during the sequence.
    const added = draw === failoverWithLag ? 'replication' : prng.pick(WITH_DERIVED_STATE);
    // A wrong election loses messages only if it picks the slave that lags, so a quorum gets several chances.
    const repeats = draw === failoverWithLag && isQuorum ? [draw(prng), draw(prng)].map(roundOf) : [];
    const rounds = [...plan.rounds, round, ...repeats];
    return { ...plan, workloads: [...new Set([...plan.workloads, added])], rounds };
  }
  const quiet = { ...round, quiet: plan.workloads.filter((name) => name !== 'replication') };
  // Only with the default timeouts and clients that keep their route does a replaced master go on writing.
  return {
    ...plan,
    settings: [...new Set<Setting>([...plan.settings, 'default-timeouts'])],
    workloads: [...new Set([...plan.workloads, 'replication'])],
    rounds: prng.chance(0.7) ? [quiet, ...plan.rounds] : [...plan.rounds, quiet],
  };
}

function drawLastingFault(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || plan.settings.includes('high-rate')) return plan;
  const { brokerProperties, brokers = 0, learners = 0 } = plan.cluster;
  // Only such a group both waits for a slow slave and can do without it.
  const waitsForAll = brokerProperties?.['allAckInSyncStateSet'] !== 'false' && brokers - learners > 2;
  const isSlow = waitsForAll && prng.chance(0.6);
  if (!isSlow && prng.chance(0.7)) return plan;
  const lasting = isSlow ? SLOW_SLAVE : generateLastingFault(prng);
  if (plan.settings.includes('classic') && lasting.target !== 'replica' && lasting.target !== 'namesrv') return plan;
  const round = { durationMs: 300, faults: [], quiet: [], lasting };
  return { ...plan, rounds: [...plan.rounds, round] };
}

function drawRestarts(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const rounds = plan.rounds.map((round) =>
    round.faults.length > 0 && prng.chance(0.25)
      ? { restartAfterTruncationMs: prng.between(0, 1000), ...round }
      : round,
  );
  return { ...plan, rounds };
}

/** Damage comes during the other faults, except those that could destroy the only intact copy. */
function drawDamage(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (!hasFaults(plan) || plan.settings.includes('classic') || !prng.chance(0.35)) return plan;
  const drawn = generateDamage(prng);
  const fault = { ...drawn, isInLog: drawn.isInLog && !plan.settings.some((name) => LOSE_LOGS.includes(name)) };
  // That workload damages a log too.
  const { workloads: kept } = without(plan, ['repair']);
  const excluded = ['replace-disk', ...(fault.isInLog ? ['crash', 'bad-disk', 'full-disk'] : [])];
  const { rounds } = withFaults(plan, (faults) => faults.filter((one) => !excluded.includes(one.fault.kind)));
  const chosen = prng.pick(rounds.filter(({ lasting }) => lasting === undefined));
  const planned = { atMs: prng.next() * chosen.durationMs, fault, random: prng.next() };
  const damaged = rounds.map((round) => (round === chosen ? { ...round, faults: [...round.faults, planned] } : round));
  return withProperties({ ...plan, workloads: kept, rounds: damaged }, { scrubInterval: '2000' });
}

/** Adds a reset or a hung sync to the random faults of some rounds. */
function drawResetsAndHangs(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const rounds = plan.rounds.map((round) => {
    if (round.faults.length === 0 || prng.chance(0.75)) return round;
    const fault = prng.chance(0.65) ? generateReset(prng) : generateHungSync(prng);
    if (plan.settings.includes('classic') && !isClassic(fault)) return round;
    return {
      ...round,
      faults: [...round.faults, { atMs: prng.next() * round.durationMs, fault, random: prng.next() }],
    };
  });
  return { ...plan, rounds };
}

function drawClosedPortsAndPauses(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  if (plan.settings.includes('classic')) return plan;
  const rounds = plan.rounds.map((round) => {
    if (round.faults.length === 0 || prng.chance(0.75)) return round;
    const fault = prng.chance(0.65) ? generateClosedPorts(prng) : generateControllerPause(prng);
    return {
      ...round,
      faults: [...round.faults, { atMs: prng.next() * round.durationMs, fault, random: prng.next() }],
    };
  });
  return { ...plan, rounds };
}

/** With unclean elections, an operator can name any replica. Only then do the others need a key to follow it. */
function allowOperatorsLoss(plan: ScenarioPlan): ScenarioPlan {
  const hasSwitch = plan.rounds.some(({ faults }) => faults.some(({ fault }) => fault.kind === 'switch'));
  return hasSwitch && plan.settings.includes('unclean-elections')
    ? withProperties(plan, { haTruncateBelowConfirm: 'true' })
    : plan;
}

function drawIncident(plan: ScenarioPlan, prng: Prng): ScenarioPlan {
  const isExcluded = plan.settings.includes('classic') || plan.settings.includes('high-rate');
  if (!hasFaults(plan) || isExcluded || prng.chance(0.7)) return plan;
  return withIncident(plan, prng.pick(Object.keys(INCIDENTS) as Incident[]));
}

/** The incident comes first, so that the other rounds test what it has left behind. */
export function withIncident(plan: ScenarioPlan, incident: Incident): ScenarioPlan {
  return { ...plan, rounds: [{ durationMs: 300, loadMs: 2000, faults: [], quiet: [], incident }, ...plan.rounds] };
}

/** Adds a round in which nothing fails but the whole site, under load. */
export function withSiteRestart(plan: ScenarioPlan, prng: Prng, fault = generateSiteFault(prng)): ScenarioPlan {
  const atMs = prng.between(200, 1000);
  const durationMs = atMs + siteDownMs(fault) + fault.spreadMs;
  const round = { durationMs, faults: [{ atMs, fault, random: 0 }], quiet: [], loadMs: atMs + 1200 };
  // A round with a lasting fault stays the last one.
  return { ...plan, rounds: plan.rounds.toSpliced(plan.rounds.at(-1)?.lasting ? -1 : plan.rounds.length, 0, round) };
}

const hasFaults = ({ rounds }: ScenarioPlan): boolean => rounds.some(({ faults }) => faults.length > 0);

function without(plan: ScenarioPlan, names: readonly string[]): ScenarioPlan {
  const kept = plan.workloads.filter((name) => !names.includes(name));
  return { ...plan, workloads: kept.length > 0 ? kept : ['sends'] };
}

function withoutSetting(plan: ScenarioPlan, setting: Setting): ScenarioPlan {
  return { ...plan, settings: plan.settings.filter((name) => name !== setting) };
}

function withProperties(plan: ScenarioPlan, properties: Properties): ScenarioPlan {
  const brokerProperties = { ...plan.cluster.brokerProperties, ...properties };
  return { ...plan, cluster: { ...plan.cluster, brokerProperties } };
}
