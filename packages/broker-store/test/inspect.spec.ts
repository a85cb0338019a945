import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { inspectStore, reportText } from '../src/index';
import { MemoryDisk } from '@batonmq/simulator';
import { Fixture, message } from './store-fixture';

const OPTIONS = { mappedFileSizeCommitLog: 4096 };
const LOG = '/store/commitlog';

/** A store with three segments, two queues and keys. */
async function filled(how: 'stop' | 'kill' = 'stop'): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const host = { ...nodeHost(silentLog), files: disk.boot() };
  const f = await Fixture.open('/store', OPTIONS, host);
  for (let i = 0; i < 60; i++) await f.put(message('T', i % 2, `m${i}`, { properties: `KEYS\u0001k${i}\u0002` }));
  if (how === 'stop') await f.store.stop();
  else await f.kill();
  disk.kill();
  disk.set('/store/epochFileCheckpoint', Buffer.from('2\n0\n1-0\n4-2000\n'));
  return disk;
}

/** Files that throw on any modification. */
function readOnly(files: Files): Files {
  const reject = (): never => {
    throw new Error('inspect changes something');
  };
  const open: Files['open'] = (path, mode) => {
    if (mode !== 'read') reject();
    return { ...files.open(path, mode), writeSync: reject, truncateSync: reject, datasync: reject };
  };
  const none = { makeDirs: reject, remove: reject, removeTree: reject, rename: reject, syncDir: reject };
  return { ...files, ...none, replace: reject, lock: reject, open };
}

function inspect(disk: MemoryDisk): ReturnType<typeof inspectStore> {
  return inspectStore({ ...nodeHost(silentLog), files: readOnly(disk.boot()) }, '/store');
}

describe('inspect', () => {
  it('shows a healthy store', async () => {
    const report = inspect(await filled());
    expect(report.problem).toBeUndefined();
    expect(report).toMatchObject({ cleanStop: true, minOffset: 0, records: 60 });
    expect(report.segments.map((each) => each.start)).toEqual([0, 4096]);
    expect(report.queues).toMatchObject([
      { topic: 'T', queueId: 0, minOffset: 0, maxOffset: 30, files: 1 },
      { topic: 'T', queueId: 1, minOffset: 0, maxOffset: 30, files: 1 },
    ]);
    expect(report.epochs).toEqual([
      { epoch: 1, startOffset: 0 },
      { epoch: 4, startOffset: 2000 },
    ]);
    expect(report.checkpoint?.confirmOffset).toBe(report.maxOffset);
    expect(report.indexFiles).toMatchObject([{ entries: 60 }]);
    const text = reportText(report);
    for (const part of [
      'last stop    clean',
      '60 records',
      'T 1  0 to 30',
      '4  from 2000',
      'problem      none found',
    ]) {
      expect(text).toContain(part);
    }
  });

  it('reports a running or killed store with a 24-byte Java checkpoint', async () => {
    const disk = await filled('kill');
    disk.set('/store/checkpoint', Buffer.alloc(24));
    const report = inspect(disk);
    expect(report.cleanStop).toBe(false);
    expect(report.checkpoint?.confirmOffset).toBe(0);
    expect(report.records).toBe(60);
  });

  it('reports a torn tail', async () => {
    const disk = await filled('kill');
    const { maxOffset } = inspect(disk);
    const last = disk.content(`${LOG}/00000000000000004096`) as Buffer;
    last.fill(0, maxOffset - 4096 - 20, maxOffset - 4096 - 1);
    const { problem, records } = inspect(disk);
    expect(records).toBe(59);
    expect(problem).toMatchObject({
      file: 'commitlog/00000000000000004096',
      what: expect.stringContaining('invalid record at'),
    });
    expect(problem?.advice).toMatch(/^if .* torn .*cut-tail.*otherwise .* scrubber/);
  });

  it('reports corruption in the middle, with its offset', async () => {
    const disk = await filled();
    const content = disk.content(`${LOG}/00000000000000000000`) as Buffer;
    const at = content.indexOf('m7') as number;
    content.writeUInt8(0x21, at);
    const { problem } = inspect(disk);
    expect(problem?.offset).toBeLessThan(at);
    expect(problem?.offset).toBeGreaterThan(at - 120);
    expect(problem?.advice).toContain('another replica');
  });

  it.each([
    ['a missing segment', (disk: MemoryDisk): void => disk.boot().remove(`${LOG}/00000000000000000000`), 'queues'],
    [
      'a queue that points past the log end',
      (disk: MemoryDisk): void =>
        void (disk.content('/store/consumequeue/T/1/00000000000000000000') as Buffer).writeInt32BE(
          1 << 20,
          29 * 20 + 4,
        ),
      'past the end of the log',
    ],
    [
      'a hole in a queue',
      (disk: MemoryDisk): void =>
        void (disk.content('/store/consumequeue/T/1/00000000000000000000') as Buffer).fill(0, 100, 120),
      'units follow an empty position',
    ],
    [
      'epochs that do not fit',
      (disk: MemoryDisk): void => disk.set('/store/epochFileCheckpoint', Buffer.from('2\n77\n1-0\n2-50\n')),
      'CRC',
    ],
    [
      'epoch-above-log',
      (disk: MemoryDisk): void => disk.set('/store/epochFileCheckpoint', Buffer.from('1\n0\n9-999999\n')),
      'past the end of the log',
    ],
    [
      'RocksDB data from a Java broker',
      (disk: MemoryDisk): void => disk.set('/store/consumequeue/CURRENT', Buffer.from('x')),
      'RocksDB',
    ],
  ])('reports %s', async (_name, damage, what) => {
    const disk = await filled();
    damage(disk);
    const report = inspect(disk);
    if (what === 'queues') expect(report.minOffset).toBe(4096);
    else expect(report.problem?.what).toContain(what);
    expect(JSON.parse(JSON.stringify(report))).toBeTruthy();
  });

  it('reports batch queues, and a unit that points past the log end', async () => {
    const disk = new MemoryDisk();
    const host = { ...nodeHost(silentLog), files: disk.boot() };
    const f = await Fixture.open('/store', { ...OPTIONS, isBatchTopic: () => true }, host);
    const batch = { sysFlag: 0xc0, properties: 'INNER_NUM\u00013\u0002' };
    for (let i = 0; i < 5; i++) await f.put(message('B', 1, `b${i}`, batch));
    await f.store.stop();
    disk.kill();
    const report = inspect(disk);
    expect(report.problem).toBeUndefined();
    expect(report.queues).toMatchObject([{ topic: 'B', queueId: 1, minOffset: 0, maxOffset: 15, files: 1 }]);
    const path = 'batchconsumequeue/B/1/00000000000000000000';
    (disk.content(`/store/${path}`) as Buffer).writeBigInt64BE(2n ** 30n, 2 * 46);
    expect(inspect(disk).problem).toMatchObject({ file: path, offset: 2 * 46 });
  });

  it('rejects a directory that is not a store', () => {
    expect(() => inspectStore({ ...nodeHost(silentLog), files: new MemoryDisk().boot() }, '/nothing')).toThrow(
      expect.objectContaining({ code: 'STORE_CORRUPT' }),
    );
  });
});
