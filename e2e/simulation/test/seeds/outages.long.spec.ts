import { OUTAGES, type Outage } from '../../src/scenario/outages';
import { runScenario } from '../../src/scenario/scenario';
import { planOutage } from './plan-outage';

const TWO_COPIES = { allAckInSyncStateSet: 'false', inSyncReplicas: '2' };

it.each(Object.keys(OUTAGES) as Outage[])('doctor diagnoses %s', async (outage) => {
  const { violations, outages, operatorActs } = await runScenario(planOutage(outage, TWO_COPIES));
  expect(violations).toEqual([]);
  // A group survives most random partitions.
  if (outage !== 'lastingPartitions') expect(outages).toBeGreaterThan(0);
  expect(operatorActs > 0).toBe(outage.includes('Lost'));
});

it('the operator accepts fewer copies if the slaves are lost', async () => {
  const plan = planOutage('slavesLost', { minInSyncReplicas: '2' });
  expect(await runScenario(plan)).toMatchObject({ violations: [], operatorActs: 1, lost: 0 });
});
