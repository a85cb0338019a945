import { withIncident } from '../../src/scenario/deployment-plan';
import { INCIDENTS, type Incident } from '../../src/scenario/incidents';
import { runScenario } from '../../src/scenario/scenario';

it.each(Object.keys(INCIDENTS) as Incident[])(
  "%s keeps the promises of RocketMQ's default settings",
  async (incident) => {
    const cluster = { seed: 1, brokerProperties: { allAckInSyncStateSet: 'false' } };
    const plan = withIncident(
      { cluster, settings: ['default-timeouts'], workloads: ['replication'], rounds: [] },
      incident,
    );
    expect((await runScenario(plan)).violations).toEqual([]);
  },
);
