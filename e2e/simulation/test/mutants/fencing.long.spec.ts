import { Lease } from '@batonmq/broker-ha/internals';
import { Prng } from '@batonmq/simulator';
import { planReplication, runScenario, withSiteRestart, type ScenarioPlan } from '../../src';

const DEFAULT_ACKS = { allAckInSyncStateSet: 'false', inSyncReplicas: '1', minInSyncReplicas: '1' };

/** With default acknowledgements, the master loses its peers while clients still reach it. */
function planIsolatedMaster(seed: number, controllers: number): ScenarioPlan {
  const plan = planReplication(seed);
  const faults = (['brokers', 'controllers'] as const).map((from) => ({
    atMs: 300,
    random: 0,
    fault: { kind: 'isolate', target: 'master', from, direction: 'both' } as const,
  }));
  const brokerProperties = { ...plan.cluster.brokerProperties, ...DEFAULT_ACKS };
  return {
    ...plan,
    cluster: { ...plan.cluster, controllers, brokerProperties },
    settings: ['default-timeouts'],
    rounds: [{ durationMs: 6000, faults, quiet: [] }],
  };
}

afterEach(() => jest.restoreAllMocks());

it('a master without a lease is detected within 30 seeds, although its messages may be lost', async () => {
  jest.spyOn(Lease.prototype, 'needsAllMembers').mockReturnValue(false);
  const violations: string[] = [];
  const expected = [/^one master acknowledges at a time/, /^loss is bounded/];
  const missing = (): RegExp[] => expected.filter((pattern) => !violations.some((line) => pattern.test(line)));
  for (let seed = 1; seed <= 30 && missing().length > 0; seed++) {
    violations.push(...(await runScenario(planIsolatedMaster(seed, 3))).violations);
  }
  expect(missing()).toEqual([]);
});

it.each([1, 3])('the unchanged master passes, with %d controllers', async (controllers) => {
  expect((await runScenario(planIsolatedMaster(1, controllers))).violations).toEqual([]);
});

it.each(['stop', 'kill', 'crash'] as const)('a whole site returns without an operator after a %s', async (how) => {
  const fault = { kind: 'site', how, downMs: 20_000, spreadMs: 5000, silent: true } as const;
  const plan = withSiteRestart(
    { ...planReplication(1), settings: ['default-timeouts', 'site-restart'], rounds: [] },
    new Prng(1),
    fault,
  );
  expect(await runScenario(plan)).toMatchObject({ violations: [], operatorActs: 0 });
});
