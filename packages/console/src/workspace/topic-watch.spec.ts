import { TopicWatch, type TopicReading } from './topic-watch';

const reading = (atMs: number, ends: number[], unreachable: string[] = []) =>
  ({
    atMs,
    queues: ends.map((maxOffset) => ({ maxOffset })),
    groups: [{ lag: 3 }],
    unreachable,
  }) as unknown as TopicReading;

it('derives the rate from the end offsets, with gaps where they cannot be compared', () => {
  const watch = new TopicWatch({} as never, 'orders', async (names) => names);
  watch.add(reading(0, [10, 10]));
  watch.add(reading(5000, [30, 40]));
  watch.add(reading(10_000, [30], ['b']));
  watch.add(reading(15_000, [30, 90]));
  watch.add(reading(20_000, [30, 90, 500]));
  expect(watch.samples.map(({ producedTps }) => producedTps)).toEqual([null, 10, null, null, null]);
  expect(watch.samples.map(({ lag }) => lag)).toEqual([3, 3, null, 3, 3]);
});
