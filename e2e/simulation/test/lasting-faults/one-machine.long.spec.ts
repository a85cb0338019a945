// One machine gets one fault that never heals. Clients must be served again without an operator.
import { allowErrorLogs } from '../error-logs';
import { seeds } from '../seeds/depth';
import { MACHINE_FAULTS } from './machine-faults';
import { ThreeMachines } from './three-machines';

const RECOVERY_MS = 30_000;

async function siteWithConsumer(seed: number): Promise<ThreeMachines> {
  const site = await ThreeMachines.start({ seed });
  site.startConsumer();
  expect(await site.unconsumed()).toEqual([]);
  return site;
}

async function expectLastingRecovery(site: ThreeMachines): Promise<void> {
  await site.pass(RECOVERY_MS);
  const { epoch } = site;
  expect(await site.longestPauseIn(10_000)).toBeLessThan(2000);
  expect(await site.unconsumed()).toEqual([]);
  expect(site.epoch).toBe(epoch);
}

beforeEach(() => allowErrorLogs(/\(simulated\)/, /stepping down/));

describe.each(Object.entries(MACHINE_FAULTS))('%s', (_, inject) => {
  it.each(seeds(1, 10))('on the master, and then a slave restarts (seed %i)', async (seed) => {
    const site = await siteWithConsumer(seed);
    inject(site, 1);
    await expectLastingRecovery(site);
    // A hung disk and a closed port do no harm until the set changes.
    for (const machine of [2, 3]) {
      await site.restart(site.broker(machine));
      await expectLastingRecovery(site);
    }
  });

  it.each(seeds(1, 10))('on the slave that would be elected, and then the master restarts (seed %i)', async (seed) => {
    const site = await siteWithConsumer(seed);
    inject(site, 2);
    await site.pass(site.cluster.world.random.next() * 15_000);
    await site.restart(site.broker(1));
    await expectLastingRecovery(site);
  });
});
