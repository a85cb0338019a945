import { NO_DURABILITY_KEY, withIncident } from '../../src/scenario/deployment-plan';
import { INCIDENTS, type Incident, type Scene } from '../../src/scenario/incidents';
import { runScenario } from '../../src/scenario/scenario';
import type { ScenarioPlan } from '../../src/scenario/scenario-plan';

async function violationsOf(incident: Incident, cluster: ScenarioPlan['cluster']): Promise<readonly string[]> {
  const plan = { cluster, settings: ['default-timeouts'], workloads: ['replication'], rounds: [] } as const;
  return (await runScenario(withIncident(plan, incident))).violations;
}

it.each(Object.keys(INCIDENTS) as Incident[])(
  "%s keeps the promises of RocketMQ's default settings",
  async (incident) => {
    expect(await violationsOf(incident, { seed: 1, brokerProperties: { allAckInSyncStateSet: 'false' } })).toEqual([]);
  },
);

describe.each([2, 3])('with %i replicas and no key', (brokers) => {
  it.each(['closedPorts', 'closedReplicationPort', 'pausedControllers'] as const)(
    '%s keeps its promise',
    async (incident) => {
      expect(await violationsOf(incident, { seed: brokers, brokers, brokerProperties: NO_DURABILITY_KEY })).toEqual([]);
    },
  );
});

it.each([1, 3])('%i overloaded controllers depose nobody after a pause of 104 s', async (controllers) => {
  const steps = async ({ environment, runner, random }: Scene): Promise<void> => {
    const fault = { kind: 'pause-controllers', ms: 104_000, overloadMs: 10_000 } as const;
    runner.injectNow(fault, random.pick(environment.cluster.controllers));
    await environment.sleep(130_000);
  };
  const cluster = { seed: 4, controllers, brokerProperties: NO_DURABILITY_KEY };
  const rounds = [{ durationMs: 300, loadMs: 2000, faults: [], quiet: [], steps }];
  const report = await runScenario({ cluster, settings: ['default-timeouts'], workloads: ['replication'], rounds });
  expect(report.violations).toEqual([]);
});
