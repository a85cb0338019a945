import { Fixture, message, removeTempRoots, tempRoot } from '../../test/store-fixture';
import { QueueTable } from '../queue/queue-table';

afterAll(removeTempRoots);

it('keeps no entry for the topic of a rejected put', async () => {
  const { store } = await Fixture.open(tempRoot(), { enableLmq: true });
  const added = jest.spyOn(QueueTable.prototype, 'topic');
  const { status } = store.put(message('%LMQ%a', 0, 'x', { properties: 'p'.repeat(40_000) }));
  await store.stop();
  expect(status).toBe('PROPERTIES_SIZE_EXCEEDED');
  expect(added).not.toHaveBeenCalled();
});
