import { statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** Found by the crash simulation: a full file kept the stale slots of the last clean shutdown. */
it('keys that filled an index file after a clean stop are found after a kill', async () => {
  const root = tempRoot();
  const options = { maxIndexNum: 11, maxHashSlotNum: 4 };
  const put = async (fixture: Fixture, from: number, to: number): Promise<void> => {
    for (let i = from; i < to; i++) {
      await fixture.put(message('T', 0, `m${i}`, { properties: `KEYS\u0001k${i}\u0002` }));
    }
    await fixture.store.whenDispatched(fixture.store.log.maxOffset());
  };
  const first = await Fixture.open(root, options);
  await put(first, 0, 5);
  await first.store.stop();
  const second = await Fixture.open(root, options);
  await put(second, 5, 10);
  // Simulate the periodic header write.
  (second.store['services'] as unknown as { deps: { index: { tick(): void } } }).deps.index.tick();
  await second.kill();
  const third = await Fixture.open(root, options);
  await put(third, 10, 12);
  const hits = Array.from({ length: 12 }, (_, i) => third.store.queryByKey('T', `k${i}`, 9, 0, 2 ** 50).records.length);
  expect(hits).toEqual(Array.from({ length: 12 }, () => 1));
  await third.store.stop();
});

/** Found by the crash simulation: with several index files, the stale slots of the newest were used after a crash. */
it('keys in the newer of two index files are found after a kill during truncation', async () => {
  const root = tempRoot();
  const first = await Fixture.open(root, { maxIndexNum: 11, maxHashSlotNum: 4 });
  const ends: number[] = [];
  for (let i = 0; i < 16; i++) {
    ends.push(await first.put(message('T', 0, `m${i}`, { properties: `KEYS\u0001k${i}\u0002` })));
  }
  await first.store.whenDispatched(first.store.log.maxOffset());
  (first.store['services'] as unknown as { deps: { index: { tick(): void } } }).deps.index.tick();
  await first.kill();
  // Only the log has been truncated so far.
  const log = join(root, 'commitlog', '0'.repeat(20));
  const { size } = statSync(log);
  truncateSync(log, ends[13]);
  truncateSync(log, size);
  const second = await Fixture.open(root, { maxIndexNum: 11, maxHashSlotNum: 4 });
  const hits = ends.map((_, i) => second.store.queryByKey('T', `k${i}`, 9, 0, 2 ** 50).records.length);
  expect(hits).toEqual(ends.map((_, i) => (i < 14 ? 1 : 0)));
  await second.store.stop();
});
