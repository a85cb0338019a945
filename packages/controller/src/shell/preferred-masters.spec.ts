import { Scope, silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { groupState, liveView } from '../../test/group-states';
import { PreferredMasters, type PreferredMastersDeps } from './preferred-masters';

it('waits longer after each transfer attempt, and less again after hours without one', async () => {
  const world = new World({ seed: 1 });
  const host = { ...world.machine('controller').boot(), log: silentLog };
  const groups = new Map<string, unknown>();
  let attempts = 0;
  const deps = {
    machine: { groups },
    liveness: { view: () => liveView([1, 2, 3].map((id) => ({ id, priority: -id }))) },
    client: { invoke: () => Promise.resolve({ code: ++attempts }) },
    enabled: () => true,
  };
  new PreferredMasters(host, new Scope(host, 'leader'), deps as unknown as PreferredMastersDeps).start();
  const waitedMs: number[] = [];
  for (const [epoch, quietMs] of [0, 0, 0, 3 * 3_600_000].entries()) {
    groups.set('a', groupState({ syncStateSet: [1], syncStateSetEpoch: 2 * epoch }));
    await world.run(quietMs);
    groups.set('a', groupState({ syncStateSet: [1, 2, 3], syncStateSetEpoch: 2 * epoch + 1 }));
    const beganMs = world.now();
    await world.run(3_600_000, () => attempts > epoch);
    waitedMs.push(world.now() - beganMs);
  }
  expect(waitedMs.map((ms) => Math.floor(ms / 30_000))).toEqual([1, 2, 4, 1]);
});
