import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

it.each([
  [{}, true],
  [{ diskSpaceWarningLevelRatio: 99, diskSpaceCleanForciblyRatio: 98 }, false],
  [{ diskSpaceCleanForciblyRatio: 98 }, true],
  [{ diskSpaceSufficientBytes: 80e9 }, false],
  [{ diskSpaceSufficientBytes: 81e9 }, true],
])('with %j, a disk with 80 of 1,000 GB free counts as full: %s', async (options, isFull) => {
  const host = nodeHost(silentLog);
  const files = Object.assign(Object.create(host.files) as Files, {
    diskUsage: () => ({ totalBytes: 1000e9, usedBytes: 920e9, availableBytes: 80e9 }),
  });
  const fixture = await Fixture.open(tempRoot(), { cleanFileForciblyEnable: true, ...options }, { ...host, files });
  const { store } = fixture;
  // One message per log file.
  for (let i = 0; i < 3; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  await store.deleteExpired();
  const hasDeleted = store.minOffsetInQueue('T', 0) > 0;
  const rejects = store.put(message('T', 0, Buffer.alloc(1))).status !== 'PUT_OK';
  await store.stop();
  expect({ hasDeleted, rejects }).toEqual({ hasDeleted: isFull, rejects: isFull });
});
