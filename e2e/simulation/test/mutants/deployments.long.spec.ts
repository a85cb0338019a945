import { deploymentMutants, runScenario, type ScenarioPlan } from '../../src';
import { at, isolate, kill, round as roundOf } from '../../src/mutants/script';
import { NO_DURABILITY_KEY } from '../../src/scenario/deployment-plan';
import { inBrokers, itDetects } from './it-detects';

type Round = ScenarioPlan['rounds'][number];

const planOf = (inSyncReplicas: number, round: Partial<Round>): ScenarioPlan => ({
  cluster: {
    seed: 1,
    brokers: 3,
    controllers: 1,
    brokerProperties: { allAckInSyncStateSet: 'false', inSyncReplicas: String(inSyncReplicas) },
  },
  settings: [],
  workloads: ['replication'],
  rounds: [{ durationMs: 1000, faults: [], quiet: [], ...round }],
  drainLimitMs: 3000,
});

describe('a master that dies while it is cut off from its slaves', () => {
  const faults = [
    { atMs: 100, random: 0, fault: { kind: 'isolate', target: 'master', from: 'brokers', direction: 'both' } },
    { atMs: 500, random: 0, fault: { kind: 'kill', target: 'master', downMs: 5000 } },
  ] as const;

  it('may lose acknowledged messages with inSyncReplicas=1', async () => {
    const { violations, lost } = await runScenario(planOf(1, { faults }));
    expect(violations).toEqual([]);
    expect(lost).toBeGreaterThan(0);
  });

  it('may not with inSyncReplicas=2', async () => {
    const acknowledgeAtOnce = inBrokers(({ replication }) => {
      if (replication !== undefined) replication.onReplicated = (_endOffset, callback) => callback('ok');
    });
    const { violations } = await runScenario(planOf(2, { faults }), acknowledgeAtOnce);
    expect(violations).toContainEqual(expect.stringMatching(/is lost$/));
  });
});

describe('with inSyncReplicas=1, a new master that discards what it had copied is detected', () => {
  const slowController = { kind: 'slow-disk', target: 'controller', ms: 5 } as const;

  it.each([{ kind: 'kill', target: 'master', downMs: 500 }, { kind: 'switch' }] as const)(
    'after a $kind',
    async (fault) => {
      const faults = [
        { atMs: 100, random: 0, fault: slowController },
        { atMs: 900, random: 0, fault },
      ];
      const discardOnTakeover = inBrokers(({ store }) => {
        store.log.truncateIncompleteTail = async () => {
          const end = store.log.maxOffset();
          const point = end === 0 ? 0 : store.logOffsetOf('replication', 0, 0);
          if (point < end) await store.log.truncate(point);
          return store.log.maxOffset();
        };
      });
      const { violations } = await runScenario(planOf(1, { faults }), discardOnTakeover);
      expect(violations).toContainEqual(expect.stringMatching(/is lost$/));
    },
  );
});

it('detected: an election that no fault calls for', async () => {
  const { violations } = await runScenario(planOf(2, {}), (cluster) => {
    const restartMaster = (): void => {
      const isLoaded = cluster.world.trace.some((line) => line.includes('phase: load'));
      if (isLoaded) cluster.master?.start();
      else cluster.world.after(100, restartMaster);
    };
    restartMaster();
  });
  expect(violations).toContainEqual(expect.stringMatching(/^needless election/));
});

const crowd = (target: 'master' | 'replica') => at(1000, { kind: 'crowded-disk', target, ms: 7000, percent: 87 });

itDetects({
  name: 'a filling disk deletes files although their messages are owed',
  script: {
    cluster: {
      brokerProperties: {
        ...NO_DURABILITY_KEY,
        mappedFileSizeCommitLog: String(8 << 10),
        cleanResourceInterval: '100',
      },
    },
    workloads: ['timers', 'transactions'],
    rounds: [roundOf(8000, crowd('master'), crowd('replica'))],
  },
  mutate: inBrokers(({ store }) => {
    store.setOwedLog({
      owedFrom: Infinity,
      releaseBelow: async () => ({ owedFrom: Infinity, neededFrom: Infinity }),
      beforeLoss: async () => () => {},
      givenUpBelow: () => 0,
      describeHolder: () => '',
    });
    Object.assign(store.retention, { below: () => [], findBelow: async () => [] });
  }),
  detectedBy: /is lost|never/,
});

itDetects({
  name: 'a master without any durability key acknowledges alone',
  script: {
    cluster: { brokerProperties: NO_DURABILITY_KEY },
    rounds: [roundOf(3000, at(100, isolate('master', 'brokers')), at(500, kill('master')))],
  },
  mutate: inBrokers(({ replication }) => {
    if (replication !== undefined) replication.onReplicated = (_endOffset, callback) => callback('ok');
  }),
  detectedBy: /is lost$/,
});

for (const mutant of deploymentMutants) itDetects({ ...mutant, mutate: inBrokers(mutant.mutate) });
