import { planReplication, runScenario } from '../../src';
import { seeds } from './depth';

it.each(seeds(10, 200))('npm run simulate -- --replication --seed %i', async (seed) => {
  expect((await runScenario(planReplication(seed))).violations).toEqual([]);
});
