import { TaskScheduler, awaitInSteps, runToCompletion } from './task-scheduler';

it('schedules no step while a task waits', async () => {
  const after = jest.fn((_delayMs: number, step: () => void) => {
    step();
    return () => {};
  });
  const later = new Promise((resolve) => setImmediate(resolve, 'loaded'));
  expect(await new TaskScheduler({ after }).run(awaitInSteps(later))).toBe('loaded');
  expect(after).toHaveBeenCalledTimes(2);
});

it('refuses to run a waiting task synchronously', () => {
  expect(() => runToCompletion(awaitInSteps(Promise.resolve()))).toThrow('expected steps that do not wait');
});
