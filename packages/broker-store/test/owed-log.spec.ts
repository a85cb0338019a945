import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { fixedOwedLog } from './fixed-owed-log';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** A store with one message in each of five files, on a disk of 10 GB that is then so full, so many hours later. */
async function onFillingDisk(percent = 87, hours = 0, options = {}): Promise<Fixture> {
  const host = nodeHost(silentLog);
  let usedPercent = 10;
  const files = Object.assign(Object.create(host.files) as Files, {
    diskUsage: (path: string) => ({
      ...host.files.diskUsage(path),
      usedBytes: usedPercent * 1e8,
      availableBytes: (100 - usedPercent) * 1e8,
    }),
  });
  let aheadMs = 0;
  const clock = { monotonicMs: () => host.clock.monotonicMs(), wallMs: () => host.clock.wallMs() + aheadMs };
  const fixture = await Fixture.open(
    tempRoot(),
    { cleanFileForciblyEnable: undefined, ...options },
    { ...host, files, clock },
  );
  for (let i = 0; i < 5; i++) await fixture.put(message('T', 0, Buffer.alloc(40_000)));
  usedPercent = percent;
  aheadMs = hours * 3_600_000;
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
  if (owedFrom !== undefined) store.setOwedLog(fixedOwedLog(offsetOf(owedFrom)));
  const yields = { yieldsToFullDisk: true, yieldsToForcedCleaning: true };
  store.retention.hold({ name: 'test', offset: () => offsetOf(heldFrom), ...yields });
  await store.deleteExpired();
  const found = [store.minOffsetInQueue('T', 0), store.status().unexpiredFilesDeleted];
  await store.stop();
  expect(found).toEqual([kept, 0]);
});

it.each([
  { percent: 10, hours: 100, options: {}, kept: 1, lostFiles: 0 },
  { percent: 80, hours: 100, options: {}, kept: 1, lostFiles: 0 },
  { percent: 87, hours: 100, options: {}, kept: 4, lostFiles: 4 },
  { percent: 10, hours: 100, options: { fileReservedTime: 72 }, kept: 4, lostFiles: 0 },
  { percent: 87, hours: 0, options: {}, kept: 1, lostFiles: 0 },
  { percent: 90, hours: 0, options: {}, kept: 3, lostFiles: 2 },
  { percent: 95, hours: 0, options: {}, kept: 3, lostFiles: 2 },
])('with files that are needed from 1 and owed from 3: %j', async ({ percent, hours, options, kept, lostFiles }) => {
  const { store } = await onFillingDisk(percent, hours, options);
  const losses: number[] = [];
  store.setOwedLog(fixedOwedLog(store.logOffsetOf('T', 0, 3), store.logOffsetOf('T', 0, 1), losses));
  await store.deleteExpired();
  const found = [store.minOffsetInQueue('T', 0), losses.length];
  await store.stop();
  expect(found).toEqual([kept, lostFiles]);
});
