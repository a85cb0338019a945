import { silentLog } from '@batonmq/host';
import { Fixture, hostOfBoot, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/**
 * 399 entries fit in an index file of maxIndexNum=400, so the 200th message of two keys has one in each of two files.
 */
const MESSAGES = 200;

it.each([
  ['the new index file has a key of it', MESSAGES],
  ['more messages have followed', MESSAGES + 50],
])('every key of a message whose keys span two index files is found after a kill: %s', async (_when, count) => {
  const root = tempRoot();
  const first = await Fixture.open(root);
  for (let i = 0; i < count; i++) {
    await first.put(message('T', 0, `m${i}`, { properties: `KEYS\u0001left-${i} right-${i}\u0002` }));
  }
  await first.store.whenDispatched(first.store.log.maxOffset());
  await first.kill();

  const again = await Fixture.open(root);
  const hits = ['left-199', 'right-199'].map((key) => again.store.queryByKey('T', key, 9, 0, 2 ** 50).records.length);
  expect(hits).toEqual([1, 1]);
  await again.store.stop();
});

it('index files that a recovery has divided differently are not taken for damaged at the next start', async () => {
  const root = tempRoot();
  const error = jest.fn();
  const open = (bootId: string) => Fixture.open(root, {}, { ...hostOfBoot(bootId), log: { ...silentLog, error } });
  const keyed = (key: number) => message('T', 0, 'm', { properties: `KEYS\u0001${key}\u0002` });
  const first = await open('a');
  await first.put(...Array.from({ length: 399 }, (_, key) => keyed(key)));
  await first.kill();
  await (await open('a')).kill();
  // The file is full, so this start indexes its last message again, in a second file.
  const second = await open('a');
  await second.put(keyed(399));
  await second.store.stop();
  for (const bootId of ['a', 'b', 'b']) await (await open(bootId)).kill();
  expect(error).not.toHaveBeenCalled();
});
