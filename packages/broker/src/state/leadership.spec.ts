import { nodeHost, silentLog } from '@batonmq/host';
import { Leadership, type LeadershipDeps } from './leadership';
import type { LogApplier } from './log-applier';

const MIB = 1 << 20;

it('pauses a leader whose outputs wait for a dispatcher that is behind, or for the replicas', () => {
  const log = { end: 0, dispatched: 0, isBehind: true };
  const store = {
    log: { maxOffset: () => log.end },
    dispatchedOffset: () => log.dispatched,
    isDispatchBehind: () => log.isBehind,
  };
  const leadership = new Leadership(
    { host: nodeHost(silentLog), store } as unknown as LeadershipDeps,
    {
      name: 'test',
      lead: () => ({
        progress: undefined,
        step: () => {
          log.end += MIB;
          return 0;
        },
      }),
    },
    { appliedOffset: 0 } as LogApplier<undefined, undefined>,
    undefined as never,
  );
  const endAfterSteps = (): number => {
    for (let count = 0; count < 5; count++) leadership.step();
    return log.end / MIB;
  };
  leadership.begin();
  expect(endAfterSteps()).toBe(2);
  log.dispatched = log.end;
  expect(endAfterSteps()).toBe(4);
  log.isBehind = false;
  expect(endAfterSteps()).toBe(9);
  expect([endAfterSteps(), endAfterSteps(), endAfterSteps()]).toEqual([14, 18, 18]);
  log.dispatched += MIB;
  expect(endAfterSteps()).toBe(19);
});
