import { sleep } from '../sleep';
import type * as clock from './clock';
import { silentLog } from './log';

afterEach(() => jest.useRealTimers());

it.each(['before', 'after'])('fake timers that are installed %s the import have no effect', async (when) => {
  jest.resetModules();
  if (when === 'before') jest.useFakeTimers({ now: 0 });
  const { nodeClock, nodeScheduler, nodeTimers } = jest.requireActual<typeof clock>('./clock');
  if (when === 'after') jest.useFakeTimers({ now: 0 });
  const timers = nodeTimers(silentLog);
  const startMs = nodeClock.monotonicMs();
  await sleep(timers, 1);
  await new Promise<void>((resolve) => timers.endOfTick(resolve));
  await new Promise<void>((resolve) => nodeScheduler.afterMicrotasks(resolve));
  expect(nodeClock.monotonicMs()).toBeGreaterThan(startMs);
  expect(nodeClock.wallMs()).toBeGreaterThan(0);
});
