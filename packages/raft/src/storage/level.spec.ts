import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Level } from 'level';
import { TERM, compactedTo, entriesBetween, entry } from '../../test/samples';
import type { Recovered, WriteBatch } from '../core/types';
import { DurableMark } from './durable-mark';
import { LevelStorage } from './level';
import { FORMAT_VERSION, Key, LevelFormat, SNAPSHOT_PIECE_BYTES } from './level-format';
import { hasDamagedBlock } from './level-table';

type Database = Level<Buffer, Buffer>;

const VOTE = { term: TERM, votedFor: 'n2' };
const CORRUPT = { code: 'CORRUPT' };

let directory: string;
let storage: LevelStorage;

/** Each test begins with entries 1 to 6, in three runs of two. */
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'raft-level-'));
  storage = new LevelStorage(directory);
  await storage.open();
  for (const first of [1, 3, 5]) await write({ hardState: VOTE, entries: entriesBetween(first, first + 1) });
});

afterEach(async () => {
  jest.restoreAllMocks();
  await storage.close();
  rmSync(directory, { recursive: true, force: true });
});

const write = (batch: Partial<WriteBatch>) => storage.write({ entries: [], ...batch });

async function restart(): Promise<Recovered> {
  await storage.close();
  storage = new LevelStorage(directory);
  return storage.open();
}

async function withDatabase<T>(use: (db: Database) => Promise<T>): Promise<T> {
  await storage.close();
  const db: Database = new Level(directory, { keyEncoding: 'buffer', valueEncoding: 'buffer' });
  return use(db).finally(() => db.close());
}

function fileEndingIn(suffix: string): string {
  return join(directory, readdirSync(directory).find((name) => name.endsWith(suffix)) as string);
}

describe('a write', () => {
  /** Replaces the call by which the next batch reaches the disk. */
  function interceptWrite() {
    const commit = jest.fn(async () => {});
    jest.spyOn(Level.prototype, 'batch').mockReturnValueOnce({ put() {}, del() {}, write: commit } as never);
    return commit;
  }

  it.each([
    ['entries', { entries: [entry(7)] }],
    ['a vote', { hardState: { term: TERM + 1, votedFor: 'n3' } }],
    ['a snapshot', compactedTo(6)],
  ])('of %s is synced', async (_, batch) => {
    const commit = interceptWrite();

    await write(batch);

    expect(commit.mock.calls).toEqual([[{ sync: true }]]);
  });

  it('that fails is reported, and not marked as durable', async () => {
    interceptWrite().mockRejectedValue(new Error('disk full'));

    await expect(write({ entries: [entry(7)] })).rejects.toMatchObject({ code: 'STORAGE' });

    expect((await restart()).entries).toEqual(entriesBetween(1, 6));
  });

  it('that completes after close does not open the durable mark again', async () => {
    interceptWrite().mockImplementation(() => storage.close());
    const mark = jest.spyOn(DurableMark.prototype, 'write');

    await write({ entries: [entry(7)] });

    expect(mark).not.toHaveBeenCalled();
  });

  it('after a restart keeps the vote', async () => {
    await restart();

    await write({ entries: [entry(7)] });

    expect((await restart()).hardState).toStrictEqual(VOTE);
  });

  it.each([0, 2, 3, 5])('after a restart truncates the log after entry %d', async (truncateAfter) => {
    await restart();

    await write({ truncateAfter });

    expect((await restart()).entries).toEqual(entriesBetween(1, truncateAfter));
  });

  it('after the same object was opened again compacts only the entries up to the base', async () => {
    await storage.close();
    await storage.open();

    await write(compactedTo(5));

    expect((await restart()).entries).toEqual([entry(6)]);
  });

  it('truncates a run that it also compacts', async () => {
    await write({ entries: entriesBetween(7, 10) });

    await write({ truncateAfter: 8, ...compactedTo(7) });

    expect((await restart()).entries).toEqual([entry(8)]);
  });

  it('truncates the log down to a base that lies within a run', async () => {
    await write(compactedTo(3));

    await write({ truncateAfter: 3 });

    expect((await restart()).entries).toEqual([]);
  });

  it('truncates the log down to a base whose run is deleted', async () => {
    await write(compactedTo(4));

    await write({ truncateAfter: 4 });

    expect((await restart()).entries).toEqual([]);
  });
});

describe('a compaction', () => {
  it.each([
    [3, [3, 5]],
    [4, [5]],
    [5, [5]],
    [6, []],
  ])('up to entry %d leaves the runs %j', async (index, firsts) => {
    await write(compactedTo(index));

    const keys = await withDatabase((db) => db.keys({ gte: Key.run(0), lt: Key.snapshot }).all());

    expect(keys.map(Key.firstOf)).toEqual(firsts);
  });

  it('deletes the previous snapshot, also after a restart', async () => {
    await write(compactedTo(2));
    await restart();
    await write(compactedTo(3));
    await write({ entries: [entry(7)] });
    await write(compactedTo(4));

    const keys = await withDatabase((db) => db.keys({ gte: Key.chunk(0, 0), lt: Key.version }).all());

    expect(keys).toEqual([Key.chunk(4, 0)]);
  });

  it('keeps a snapshot of several pieces', async () => {
    const data = Buffer.alloc(SNAPSHOT_PIECE_BYTES + 1, 'state');

    await write(compactedTo(6, { data }));

    expect((await restart()).snapshot?.data.equals(data)).toBe(true);
  });

  it('never moves the base back', async () => {
    await write(compactedTo(4));

    await write({ base: { index: 2, term: TERM } });

    expect(await restart()).toMatchObject(compactedTo(4));
  });
});

describe('open', () => {
  it.each<[string, () => Promise<unknown>]>([
    ['the last run is missing', () => withDatabase((db) => db.del(Key.run(5)))],
    ['the version has changed', () => withDatabase((db) => db.put(Key.version, Buffer.of(9)))],
    ['a compacted log has no snapshot', () => write({ base: { index: 2, term: TERM } })],
    ['the snapshot is beyond the log', () => write({ snapshot: compactedTo(7).snapshot })],
    [
      'an entry is stored twice, in place of another',
      () => write({ entries: [entry(6)] }).then(() => write({ entries: [entry(8)] })),
    ],
    ['the terms of the log decrease', () => write({ entries: [entry(7, TERM - 1)] })],
    ['the log is ahead of the term', () => write({ entries: [entry(7, TERM + 1)] })],
    ['the snapshot is ahead of the term', () => write(compactedTo(7, { term: TERM + 1 }))],
    ['CURRENT is missing', async () => rmSync(join(directory, 'CURRENT'))],
    ['CURRENT is empty', async () => truncateSync(join(directory, 'CURRENT'))],
  ])('reports damage if %s', async (_, damage) => {
    await damage();

    await expect(restart()).rejects.toMatchObject(CORRUPT);
  });

  it('notices the loss of a vote that was synced after a restart, and keeps the damaged file', async () => {
    await restart();
    await write({ entries: [entry(7)] });
    await write({ hardState: { term: TERM + 1, votedFor: 'n3' } });
    await storage.close();
    const log = fileEndingIn('.log');
    const torn = readFileSync(log).subarray(0, -1);
    writeFileSync(log, torn);

    await expect(restart()).rejects.toMatchObject(CORRUPT);

    expect(readFileSync(`${log}.damaged`)).toEqual(torn);
  });

  it('reports damage if a decoder reads beyond a key', async () => {
    // A real short key would not do: the RangeError of Node.js is not the one of Jest's sandbox.
    jest.spyOn(Key, 'firstOf').mockImplementation(() => {
      throw new RangeError('offset out of range');
    });

    await expect(restart()).rejects.toMatchObject(CORRUPT);
  });

  it('does not take the store of a later version for damaged', async () => {
    const later = FORMAT_VERSION + 1;
    await withDatabase((db) => db.put(Key.version, Buffer.of(later)));
    jest.spyOn(LevelFormat.prototype, 'versionOf').mockReturnValue(later);

    await expect(restart()).rejects.toMatchObject({ code: 'STORAGE' });
  });

  it('records the version of a new store', async () => {
    expect(await withDatabase((db) => db.get(Key.version))).toEqual(Buffer.of(FORMAT_VERSION));
  });

  it('creates no store if one must exist', async () => {
    const missing = join(directory, 'missing');

    await expect(new LevelStorage(missing, { mustExist: true }).open()).rejects.toThrow('does not exist');

    expect(existsSync(join(missing, 'CURRENT'))).toBe(false);
  });

  it('does not take a full disk for damage', async () => {
    const cause = new Error('IO error: No space left on device');
    jest.spyOn(Level.prototype, 'open').mockRejectedValue(new Error('failed to open', { cause }));

    await expect(restart()).rejects.toMatchObject({ code: 'STORAGE' });
  });
});

describe('a table', () => {
  const FOOTER_BYTES = 48;
  const BLOCK_BYTES = 4096;

  /** LevelDB turns its write-ahead log into a table when it opens. */
  async function tableOfTwoBlocks() {
    await write({ entries: [{ ...entry(7), data: Buffer.alloc(BLOCK_BYTES) }] });
    await restart();
    await storage.close();
    const path = fileEndingIn('.ldb');
    return { path, table: readFileSync(path) };
  }

  function flipped(bytes: Buffer, at: number): Buffer {
    const copy = Buffer.from(bytes);
    copy.writeUInt8(copy.readUInt8(at) ^ 1, at);
    return copy;
  }

  it('is damaged if a bit changes in any of its blocks', async () => {
    const { table } = await tableOfTwoBlocks();
    const strideBytes = 13;
    const unnoticed = [];

    for (let at = table.length - FOOTER_BYTES; at >= 0; at -= strideBytes) {
      if (!hasDamagedBlock(flipped(table, at))) unnoticed.push(at);
    }

    expect(unnoticed).toEqual([]);
    expect(hasDamagedBlock(table)).toBe(false);
  });

  it('is damaged if it lacks its beginning, but not while it lacks its footer', async () => {
    const { table } = await tableOfTwoBlocks();

    expect(hasDamagedBlock(table.subarray(BLOCK_BYTES))).toBe(true);
    expect(hasDamagedBlock(table.subarray(0, -FOOTER_BYTES))).toBe(false);
  });

  it('is intact if a number in a handle has a digit of zero', async () => {
    const { table } = await tableOfTwoBlocks();
    const magicBytes = 8;
    const more = 0x80;
    const handles = table.subarray(-FOOTER_BYTES, -magicBytes);
    const lastDigit = handles.findIndex((byte) => byte < more);

    // Two leading zeros do not change the first number.
    handles.copyWithin(lastDigit + 2, lastDigit);
    handles.set([handles.readUInt8(lastDigit) | more, more, 0], lastDigit);

    expect(hasDamagedBlock(table)).toBe(false);
  });

  it('that is damaged is set aside before LevelDB reads it', async () => {
    const { path, table } = await tableOfTwoBlocks();
    writeFileSync(path, flipped(table, BLOCK_BYTES));

    await expect(restart()).rejects.toMatchObject(CORRUPT);

    expect(existsSync(`${path}.damaged`)).toBe(true);
  });
});

it('closes the file of the durable mark', async () => {
  const close = jest.spyOn(DurableMark.prototype, 'close');

  await storage.close();

  expect(close).toHaveBeenCalled();
});
