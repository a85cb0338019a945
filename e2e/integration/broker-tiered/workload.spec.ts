import type { BrokerCore } from '@batonmq/broker/internals';
import type { SimulatedCluster } from '@batonmq/testing';
import { runScenario, type ScenarioPlan } from '@batonmq/simulation';

const round = { durationMs: 1500, faults: [], quiet: [] };
const plan: ScenarioPlan = {
  cluster: { seed: 1, brokers: 2, controllers: 1 },
  settings: ['retention'],
  workloads: ['tiered'],
  rounds: [round, round],
  drainLimitMs: 15_000,
};

const violationsWith = async (mutate: (core: BrokerCore) => void): Promise<string> => {
  const everywhere = ({ brokers }: SimulatedCluster): void => {
    for (const node of brokers) node.onCreated(({ core }) => mutate(core));
  };
  return (await runScenario(plan, everywhere)).violations.join('\n');
};

it('the workload passes', async () => {
  expect(await violationsWith(() => {})).toBe('');
});

it('the workload detects a broker that reports uploaded messages as expired', async () => {
  const violations = await violationsWith(({ queues, store }) => {
    queues.getMessages = store.getMessages.bind(store);
  });
  expect(violations).toMatch(/a pull moved queue/);
  expect(violations).toMatch(/was not popped/);
});
