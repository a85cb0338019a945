import { planFeatures, planScenario, runScenario, workloads } from '../../src';
import { seeds } from './depth';

it.each(seeds(8, 200))('npm run simulate -- --seed %i', async (seed) => {
  expect((await runScenario(planScenario(seed))).violations).toEqual([]);
});

it('runs all workloads at once, and replays the run exactly', async () => {
  const plan = {
    ...planFeatures(2),
    settings: ['acl', 'two-groups'] as const,
    workloads: workloads.map(({ name }) => name),
  };
  const first = await runScenario(plan);
  const second = await runScenario(plan);
  expect(first.violations).toEqual([]);
  expect(first.faults).toBeGreaterThan(0);
  expect(second).toEqual(first);
});
