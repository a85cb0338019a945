import { utimesSync } from 'node:fs';
import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

it.each([
  { usedPercent: 10, yieldsToFullDisk: true, minOffset: 2 },
  { usedPercent: 87, yieldsToFullDisk: true, minOffset: 2 },
  { usedPercent: 95, yieldsToFullDisk: false, minOffset: 2 },
  { usedPercent: 95, yieldsToFullDisk: true, minOffset: 4 },
  { usedPercent: 80, yieldsToForcedCleaning: true, minOffset: 2 },
  { usedPercent: 87, yieldsToForcedCleaning: true, minOffset: 4 },
])('a retention hold limits cleaning: %j', async ({ usedPercent, minOffset, ...yields }) => {
  const host = nodeHost(silentLog);
  const files = Object.assign(Object.create(host.files) as Files, {
    diskUsage: (path: string) => ({
      ...host.files.diskUsage(path),
      usedBytes: usedPercent * 1e9,
      availableBytes: (100 - usedPercent) * 1e9,
    }),
    stat: (path: string) => {
      const stat = host.files.stat(path);
      return stat && { ...stat, modifiedMs: 0 };
    },
  });
  const fixture = await Fixture.open(tempRoot(), {}, { ...host, files });
  const { store } = fixture;
  // One message per log file.
  for (let i = 0; i < 5; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  const release = store.retention.hold({ name: 'test', offset: () => store.logOffsetOf('T', 0, 2), ...yields });
  await store.deleteExpired();
  const held = store.minOffsetInQueue('T', 0);
  release();
  await store.deleteExpired();
  await store.stop();
  expect([held, store.minOffsetInQueue('T', 0)]).toEqual([minOffset, 4]);
});

it.each([
  { yieldsToFullDisk: true, cleanFileForciblyEnable: true, deleted: 2 },
  { yieldsToFullDisk: false, cleanFileForciblyEnable: true, deleted: 0 },
  { yieldsToFullDisk: true, cleanFileForciblyEnable: false, deleted: 0 },
  { yieldsToFullDisk: true, cleanFileForciblyEnable: false, isExpired: true, deleted: 0 },
  { yieldsToFullDisk: true, cleanFileForciblyEnable: false, isForCopy: true, deleted: 0 },
  { yieldsToFullDisk: true, cleanFileForciblyEnable: false, isForCopy: true, isExpired: true, deleted: 2 },
])('a hold yields only as far as sends need: %j', async (row) => {
  const { yieldsToFullDisk, cleanFileForciblyEnable, isForCopy = false, isExpired = false, deleted } = row;
  const host = nodeHost(silentLog);
  const root = tempRoot();
  const files = Object.assign(Object.create(host.files) as Files, {
    diskUsage: (path: string) => {
      const percent = 86 + host.files.list(`${root}/commitlog`).length;
      return { ...host.files.diskUsage(path), usedBytes: percent * 1e9, availableBytes: (100 - percent) * 1e9 };
    },
  });
  const fixture = await Fixture.open(root, { cleanFileForciblyEnable }, { ...host, files });
  const { store } = fixture;
  for (let i = 0; i < 5; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  store.retention.hold({ name: 'test', offset: () => 0, yieldsToFullDisk, isForCopy });
  if (isExpired) for (const name of files.list(`${root}/commitlog`)) utimesSync(`${root}/commitlog/${name}`, 1, 1);
  await store.deleteExpired();
  const found = [store.writable, store.minOffsetInQueue('T', 0), store.status().heldFilesDeleted];
  await store.stop();
  expect(found).toEqual([deleted > 0, deleted, deleted]);
});
