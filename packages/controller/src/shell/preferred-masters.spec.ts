import { Scope, silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { brokerSet, liveView } from '../../test/sets';
import { PreferredMasters, type PreferredMastersDeps } from './preferred-masters';

it('waits longer after each transfer attempt, and less again after hours without one', async () => {
  const world = new World({ seed: 1 });
  const host = { ...world.machine('controller').boot(), log: silentLog };
  const sets = new Map<string, unknown>();
  let attempts = 0;
  const deps = {
    machine: { sets },
    liveness: { view: () => liveView([1, 2, 3].map((id) => ({ id, priority: -id }))) },
    client: { invoke: () => Promise.resolve({ code: ++attempts }) },
    enabled: () => true,
  };
  new PreferredMasters(host, new Scope(host, 'leader'), deps as unknown as PreferredMastersDeps).start();
  const waitedMs: number[] = [];
  for (const [epoch, quietMs] of [0, 0, 0, 3 * 3_600_000].entries()) {
    sets.set('a', brokerSet({ syncStateSet: [1], syncStateSetEpoch: 2 * epoch }));
    await world.run(quietMs);
    sets.set('a', brokerSet({ syncStateSet: [1, 2, 3], syncStateSetEpoch: 2 * epoch + 1 }));
    const beganMs = world.now();
    await world.run(3_600_000, () => attempts > epoch);
    waitedMs.push(world.now() - beganMs);
  }
  expect(waitedMs.map((ms) => Math.floor(ms / 30_000))).toEqual([1, 2, 4, 1]);
});
