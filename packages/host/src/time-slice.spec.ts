import { TimeSlice } from './time-slice';

function sliceOf(lengthMs: number) {
  let nowMs = 0;
  const tasks: (() => void)[] = [];
  const host = { clock: { monotonicMs: () => nowMs }, timers: { endOfTick: (task: () => void) => tasks.push(task) } };
  const spend = (ms: number): void => {
    nowMs += ms;
  };
  const endTick = (): void => tasks.splice(0).forEach((task) => task());
  return { slice: new TimeSlice(host, lengthMs), spend, endTick };
}

it('lasts from its first use in a tick, whatever came before', () => {
  const { slice, spend, endTick } = sliceOf(10);
  spend(1000);
  expect(slice.isUsedUp()).toBe(false);
  spend(9);
  slice.begin();
  expect(slice.isUsedUp()).toBe(false);
  spend(1);
  expect(slice.isUsedUp()).toBe(true);

  endTick();
  spend(1000);
  expect(slice.isUsedUp()).toBe(false);
});

it('resumes waiting work once, at the end of the tick', () => {
  const { slice, endTick } = sliceOf(10);
  const resume = jest.fn(() => slice.begin());
  slice.afterwards(resume);
  slice.afterwards(resume);
  expect(resume).not.toHaveBeenCalled();

  endTick();
  endTick();
  expect(resume).toHaveBeenCalledTimes(1);
});

it('counts the first step after a wait', async () => {
  const { slice, spend, endTick } = sliceOf(10);
  const next = slice.next();
  endTick();
  await next;

  spend(10);
  expect(slice.isUsedUp()).toBe(true);
});
