import type { ScenarioPlan } from './scenario-plan';
import { withWorkloads } from './with-workloads';

const plan: ScenarioPlan = { cluster: { seed: 1 }, settings: ['high-rate'], workloads: ['sends'], rounds: [] };

describe('workloads that replace the drawn ones', () => {
  it('keep a high rate only if all of them are made for it', () => {
    expect(withWorkloads(plan, ['timers', 'compaction']).settings).toEqual(['high-rate']);
    expect(withWorkloads(plan, ['timers', 'lite'])).toMatchObject({ workloads: ['timers', 'lite'], settings: [] });
  });

  it('get the settings that they require', () => {
    expect(withWorkloads(plan, ['users']).settings).toEqual(['acl']);
  });
});
