import { ReadThreads } from './read-threads';

afterEach(() => jest.restoreAllMocks());

it.each([
  [undefined, 2],
  ['32', 16],
  ['1', 1],
])('with UV_THREADPOOL_SIZE=%s, runs %d reads at once', (size, count) => {
  jest.replaceProperty(process, 'env', { UV_THREADPOOL_SIZE: size });
  const threads = new ReadThreads();
  const read = jest.fn();
  for (let index = 0; index < 40; index++) threads.acquire(read);
  expect(read).toHaveBeenCalledTimes(count);
  threads.release();
  expect(read).toHaveBeenCalledTimes(count + 1);
});
