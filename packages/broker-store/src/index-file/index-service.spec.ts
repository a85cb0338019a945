import { closeSync, mkdtempSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { RecordHeader, javaHashOfBytes, PropertyOffsets } from '@batonmq/message';
import { indexHash } from '../format/index-hash';
import { Topic } from '../queue/queue-table';
import { IndexFile } from './index-file';
import { IndexService } from './index-service';

/** Regression: a stale tags range would be hashed for a message without tags. */
it('a message without tags gets no tag entry, regardless of the previous message', () => {
  const directory = mkdtempSync(join(tmpdir(), 'index-service-'));
  const put = jest.spyOn(IndexFile.prototype, 'put');
  const service = new IndexService(nodeHost(silentLog), directory, 10, 100);
  const places = new PropertyOffsets();
  ['KEYS\u0001a\u0002TAGS\u0001paid\u0002', 'UNIQ_KEY\u0001b\u0002'].forEach((properties, at) => {
    const bytes = Buffer.from(properties);
    places.scan(bytes, 0, bytes.length);
    const header = Object.assign(new RecordHeader(), { physicalOffset: 100 * (at + 1), storeTimestamp: 1 });
    service.add(new Topic('Orders'), bytes, header, places);
  });
  expect(put.mock.calls.map(([, phy]) => phy)).toEqual([100, 100, 200]);
  put.mockRestore();
  rmSync(directory, { recursive: true });
});

/** The header still counts the lost entries. Without them, duplicate delivery of a timer message goes undetected. */
it.each([
  ['the first entries', 40, 472],
  ['some in the middle', 512, 512],
])('reindexes keys whose sectors were lost in a power failure: %s', (_what, from, length) => {
  const directory = mkdtempSync(join(tmpdir(), 'index-service-'));
  const topic = new Topic('Orders');
  const places = new PropertyOffsets();
  const open = (): IndexService => new IndexService(nodeHost(silentLog), directory, 10, 200);
  const addAll = (service: IndexService): void => {
    for (let at = 0; at < 60; at++) {
      const bytes = Buffer.from(`UNIQ_KEY\u0001id-${at}\u0002KEYS\u0001order-${at}\u0002`);
      places.scan(bytes, 0, bytes.length);
      service.add(
        topic,
        bytes,
        Object.assign(new RecordHeader(), { physicalOffset: 100 * at, storeTimestamp: 1 }),
        places,
      );
    }
    service.tick();
  };
  const found = (service: IndexService, key: string): number[] => {
    const bytes = Buffer.from(key);
    const places: number[] = [];
    service.query(
      indexHash(javaHashOfBytes(bytes, 0, bytes.length, topic.keyHash)),
      0,
      10,
      (phy) => places.push(phy) > 0,
    );
    return places;
  };
  const before = open();
  addAll(before);
  before.closeFiles();
  const file = openSync(join(directory, readdirSync(directory)[0] as string), 'r+');
  writeSync(file, Buffer.alloc(length), 0, length, from);
  closeSync(file);
  const after = open();
  after.load(false, 0);
  addAll(after);
  for (let at = 0; at < 60; at++) {
    expect([found(after, `id-${at}`), found(after, `order-${at}`)]).toEqual([[100 * at], [100 * at]]);
  }
  after.closeFiles();
  rmSync(directory, { recursive: true });
});

it.each([
  ['keeps a file that was written while the clock was years ahead', false, 100],
  ['ignores a file whose first timestamp is corrupt', true, 0],
])('%s', async (_what, isCorrupt, lastPhyOffset) => {
  const directory = mkdtempSync(join(tmpdir(), 'index-service-'));
  const open = (): IndexService => new IndexService(nodeHost(silentLog), directory, 10, 100);
  const before = open();
  const after = open();
  const bytes = Buffer.from('UNIQ_KEY\u0001a\u0002');
  const places = new PropertyOffsets();
  places.scan(bytes, 0, bytes.length);
  const header = Object.assign(new RecordHeader(), { physicalOffset: 100, storeTimestamp: 2 * Date.now() });
  before.add(new Topic('Orders'), bytes, header, places);
  await before.close();
  before.closeFiles();
  const file = openSync(join(directory, readdirSync(directory)[0] as string), 'r+');
  if (isCorrupt) writeSync(file, Buffer.of(1), 0, 1, 1);
  closeSync(file);
  after.load(true, 0);
  expect(after.lastPhyOffset).toBe(lastPhyOffset);
  after.closeFiles();
  rmSync(directory, { recursive: true });
});
