import { nodeHost, silentLog } from '@batonmq/host';
import { bodiesOf } from './check-store';
import { MemoryDisk } from '@batonmq/simulator';
import { Fixture, message } from './store-fixture';

const LOG = { storePathCommitLog: '/disk1/log, /disk2/log,/disk3/log/' };

const openOn = (disk: MemoryDisk, more = LOG): Promise<Fixture> =>
  Fixture.open('/store', more, { ...nodeHost(silentLog), files: disk.boot() });
const numbered = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i} ${'x'.repeat(3000)}`);
const filesIn = (disk: MemoryDisk, directory: string): number =>
  disk.paths().filter((path) => path.startsWith(`${directory}/`)).length;

it('assigns files round-robin and recovers after a stop, a kill and a power loss', async () => {
  const disk = new MemoryDisk();
  const sent: string[] = [];
  for (const end of ['stop', 'kill', 'power', 'stop'] as const) {
    const f = await openOn(disk);
    expect(bodiesOf(f.store, 'T', 0)).toEqual(sent);
    const bodies = numbered(60);
    await f.put(...bodies.map((body) => message('T', 0, body)));
    sent.push(...bodies);
    await f.store.log.sync();
    if (end === 'stop') await f.store.stop();
    else await f.kill();
    if (end === 'kill') disk.kill();
    if (end === 'power') disk.powerLoss(() => 0.5);
  }
  const counts = ['/disk1/log', '/disk2/log', '/disk3/log'].map((directory) => filesIn(disk, directory));
  expect(Math.min(...counts)).toBeGreaterThan(2);
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(2);
  const f = await openOn(disk);
  const middle = f.store.log.fileSize * 5;
  expect((f.store.log.read(middle, 100) as Buffer).length).toBe(100);
  await f.store.stop();
});

it('rejects a duplicate directory, and a log with files in an unlisted one', async () => {
  const disk = new MemoryDisk();
  await expect(openOn(disk, { storePathCommitLog: '/a,/a/' })).rejects.toMatchObject({ code: 'BAD_OPTION' });
  const f = await openOn(disk);
  await f.put(...numbered(60).map((body) => message('T', 0, body)));
  await f.store.stop();
  await expect(openOn(disk, { storePathCommitLog: '/disk1/log,/disk3/log' })).rejects.toMatchObject({
    code: 'STORE_CORRUPT',
  });
});
