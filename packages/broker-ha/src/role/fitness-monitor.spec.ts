import { silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { DiskHealthMonitor } from './disk-health-monitor';

it('waits longer for the disk after each step-down, and less again after a period without one', async () => {
  const world = new World({ seed: 1 });
  const { clock, timers } = world.machine('broker').boot();
  let hangsSinceMs = Infinity;
  let isSuspended = false;
  const diskWaitMs = (): number => Math.max(0, clock.monotonicMs() - hangsSinceMs);
  new DiskHealthMonitor(
    { clock, timers, log: silentLog },
    {
      failure: () => undefined,
      diskWaitMs,
      isMaster: () => true,
      hasHealthySuccessor: () => true,
      isReplaceable: () => true,
      suspendHeartbeats: () => {
        isSuspended = true;
      },
      resumeHeartbeats: () => {
        isSuspended = false;
      },
    },
  ).start();
  const secondsToStepDown = async (quietMs: number): Promise<number> => {
    hangsSinceMs = Infinity;
    await world.run(quietMs);
    hangsSinceMs = clock.monotonicMs();
    await world.run(100_000, () => isSuspended);
    return Math.round(diskWaitMs() / 1000);
  };
  const seconds: number[] = [];
  for (const quietMs of [1000, 1000, 1000, 1_800_000]) seconds.push(await secondsToStepDown(quietMs));
  expect(seconds).toEqual([1, 2, 4, 1]);
});
