import { pair } from '@batonmq/message';
import { Fixture, message, removeTempRoots, tempRoot } from '../../test/store-fixture';
import { Dispatcher } from './dispatcher';

afterAll(removeTempRoots);
afterEach(() => jest.restoreAllMocks());

it.each([
  ['KEYS', ' '],
  ['INNER_MULTI_DISPATCH', ','],
])('dispatches few records per tick if they have a long list in %s', async (name, separator) => {
  const options = { mappedFileSizeCommitLog: 4 << 20, maxIndexNum: 60_000, enableLmq: true, enableMultiDispatch: true };
  const { store } = await Fixture.open(tempRoot(), options);
  const properties = pair(name, Array.from({ length: 1000 }, (_, i) => `%LMQ%${1000 + i}`).join(separator));
  const runs = jest.spyOn(Dispatcher.prototype, 'run');
  const ticks = new Set<number>();
  store.onArrival(() => ticks.add(runs.mock.calls.length));
  for (let i = 0; i < 40; i++) store.put(message('T', 0, 'x', { properties }));
  await store.whenDispatched(store.log.maxOffset());
  await store.stop();
  expect(ticks.size).toBe(2);
});

it('creates few batch queues per tick', async () => {
  const { store } = await Fixture.open(tempRoot(), { isBatchTopic: () => true });
  const runs = jest.spyOn(Dispatcher.prototype, 'run');
  const ticks = new Set<number>();
  store.onArrival(() => ticks.add(runs.mock.calls.length));
  for (let queueId = 0; queueId < 70; queueId++) store.put(message('T', queueId, 'x'));
  await store.whenDispatched(store.log.maxOffset());
  await store.stop();
  expect(ticks.size).toBe(3);
});
