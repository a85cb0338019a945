import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** A store with one message in each of five unexpired files, on a disk that is then 87 % full. */
async function onFillingDisk(): Promise<Fixture> {
  const host = nodeHost(silentLog);
  let usedPercent = 10;
  const files = Object.assign(Object.create(host.files) as Files, {
    diskUsage: (path: string) => ({
      ...host.files.diskUsage(path),
      usedBytes: usedPercent * 1e9,
      availableBytes: (100 - usedPercent) * 1e9,
    }),
  });
  const fixture = await Fixture.open(tempRoot(), { cleanFileForciblyEnable: undefined }, { ...host, files });
  for (let i = 0; i < 5; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  usedPercent = 87;
  return fixture;
}

it.each([
  { owedFrom: undefined, heldFrom: 5, kept: 0 },
  { owedFrom: 3, heldFrom: 5, kept: 3 },
  { owedFrom: 3, heldFrom: 1, kept: 1 },
  { owedFrom: 5, heldFrom: 5, kept: 4 },
])('by default a filling disk deletes only what is neither owed nor held: %j', async ({ owedFrom, heldFrom, kept }) => {
  const { store } = await onFillingDisk();
  const offsetOf = (queueOffset: number): number => store.logOffsetOf('T', 0, queueOffset);
  if (owedFrom !== undefined) {
    store.setOwedLog({
      releaseBelow: async (wanted) => Math.min(wanted, offsetOf(owedFrom)),
      describeHolder: () => '',
    });
  }
  const yields = { yieldsToFullDisk: true, yieldsToForcedCleaning: true };
  store.retention.hold({ name: 'test', offset: () => offsetOf(heldFrom), ...yields });
  await store.deleteExpired();
  const found = [store.minOffsetInQueue('T', 0), store.status().unexpiredFilesDeleted];
  await store.stop();
  expect(found).toEqual([kept, 0]);
});
