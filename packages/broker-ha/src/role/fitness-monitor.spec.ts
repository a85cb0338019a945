import { silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { DiskWatch } from './disk-watch';
import { FitnessMonitor } from './fitness-monitor';
import type { Mastership } from './mastership';

it('waits longer for the disk after each step-down, and less again after a period without one', async () => {
  const world = new World({ seed: 1 });
  const { clock, timers } = world.machine('broker').boot();
  let hangsSinceMs = Infinity;
  let isSuspended = false;
  const diskWaitMs = (): number => Math.max(0, clock.monotonicMs() - hangsSinceMs);
  new FitnessMonitor(
    { clock, timers, log: silentLog },
    {
      disk: new DiskWatch(clock, { failure: () => undefined, diskWaitMs }),
      mastership: {
        hasHealthySuccessor: true,
        set: { enough: () => true, acknowledgingIds: () => [1, 2] },
      } as unknown as Mastership,
      options: {
        allAckInSyncStateSet: true,
        inSyncReplicas: 1,
        minInSyncReplicas: 2,
        controllerHeartBeatTimeoutMills: 10_000,
        haSendHeartbeatInterval: 5000,
      },
      port: { isClosed: false, asksControllers: false, watch: jest.fn(), isClosedNow: jest.fn() },
      replicas: { standby: jest.fn() },
      handover: { run: jest.fn() },
      plannedStop: { hasBegun: false },
      session: {
        heartbeat: () => {},
        suspendHeartbeats: () => {
          isSuspended = true;
        },
        resumeHeartbeats: () => {
          isSuspended = false;
        },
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
