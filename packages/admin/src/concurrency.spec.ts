import { mapLimited } from './concurrency';

it('keeps the order of the items when their results arrive in another', async () => {
  const calls = [0, 1, 2].map(() => Promise.withResolvers<string>());
  const results = mapLimited(calls, ({ promise }) => promise);
  for (const index of [2, 0, 1]) calls[index]?.resolve(`result ${index}`);
  expect(await results).toEqual(['result 0', 'result 1', 'result 2']);
});

it('maps each item once, and only so many at a time', async () => {
  const items = Array.from({ length: 20 }, (_, index) => index);
  const started: number[] = [];
  let running = 0;
  let mostRunning = 0;
  const map = async (item: number) => {
    started.push(item);
    running++;
    mostRunning = Math.max(mostRunning, running);
    await Promise.resolve();
    running--;
  };
  await mapLimited(items, map, 3);
  expect({ started, mostRunning }).toEqual({ started: items, mostRunning: 3 });
});

it('rejects with a failure while other items are in flight', async () => {
  const never = new Promise<never>(() => {});
  const failed = Promise.reject(new Error('refused'));
  await expect(mapLimited([never, failed], (item) => item)).rejects.toThrow('refused');
});
