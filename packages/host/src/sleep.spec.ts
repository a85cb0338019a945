import { sleep } from './sleep';

it('resolves when its timer fires, and not before', async () => {
  const after = jest.fn((_delayMs: number, _task: () => void) => () => {});
  const sleeping = sleep({ after }, 250);
  expect(after.mock.calls).toEqual([[250, expect.any(Function)]]);
  expect(await Promise.race([sleeping, Promise.resolve('pending')])).toBe('pending');

  after.mock.calls[0]![1]();
  expect(await Promise.race([sleeping, Promise.resolve('pending')])).toBeUndefined();
});
