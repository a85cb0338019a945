import { silentLog } from '@batonmq/host';
import { BLANK_BYTES } from '@batonmq/message';
import { ObservedMachine } from '../../test/observed-machine';
import { PROVISIONAL, fileName } from '../format/file-name';
import { BackgroundReads } from '../loading/background-reads';
import { CommitLog } from './commit-log';

const DIRECTORY = '/store/log';
const FILE = 100;
/** The largest record that fits into a file. */
const LARGEST = FILE - BLANK_BYTES;
const pathOf = (start: number): string => `${DIRECTORY}/${fileName(start)}`;
let node: ObservedMachine;
let log: CommitLog;

function append(bytes: number, text = 'a'): void {
  const segment = log.reserve(bytes);
  segment.buffer.fill(text, segment.used, segment.used + bytes);
  log.advance(segment, bytes);
}

function write(bytes: number, text = 'a'): void {
  append(bytes, text);
  log.writePending();
}

beforeEach(() => {
  node = new ObservedMachine();
  log = new CommitLog(node.files, silentLog, new BackgroundReads(node.host), {
    directories: [DIRECTORY],
    fileSize: FILE,
    tailCacheBytes: FILE,
  });
});

it.each([
  { second: LARGEST - 1, end: LARGEST },
  { second: LARGEST, end: FILE + LARGEST },
])('begins a new file if no blank record would fit after a record: %j', ({ second, end }) => {
  append(1);
  append(second);

  expect(log.end).toBe(end);
});

it('syncs each written file and new directory entry once', async () => {
  write(LARGEST);
  await node.finish(log.sync());
  write(1);
  node.events = [];

  await node.finish(log.sync());
  await node.finish(log.sync());

  expect(node.events.sort()).toEqual([DIRECTORY, pathOf(0), pathOf(FILE)].map((path) => `synced ${path}`));
});

it('still syncs the earlier files after a truncation', async () => {
  write(LARGEST);
  write(2);

  await node.finish(log.truncate(FILE + 1));
  await node.finish(log.sync());

  expect(node.events).toContain(`synced ${pathOf(0)}`);
});

it('names later files only when the first one is durable', async () => {
  const release = node.holdSyncs(DIRECTORY);
  for (let count = 0; count < 3; count++) write(LARGEST);
  await node.pass();
  expect(node.files.list(DIRECTORY).filter((name) => !name.endsWith(PROVISIONAL))).toEqual([fileName(0)]);

  release();
  await node.finish(log.sync());
  node.losePower();

  expect(node.files.list(DIRECTORY)).toEqual([0, FILE, 2 * FILE].map(fileName));
});

it('keeps its cache within the limit, and does not reuse borrowed bytes', () => {
  write(LARGEST);
  const borrowed = log.borrow(0, 2);

  for (let count = 0; count < 3; count++) write(LARGEST, 'b');

  expect(log.cachedBytes).toBe(FILE);
  expect(String(borrowed?.bytes)).toBe('aa');
});

it('reads only written bytes of files that exist', async () => {
  write(LARGEST);
  write(2, 'b');
  await node.finish(log.removeOldestFile());
  append(2, 'c');
  const target = Buffer.alloc(2);

  expect([0, FILE, FILE + 2].map((offset) => log.readInto(Buffer.alloc(FILE), 0, FILE, offset))).toEqual([0, 2, 0]);
  expect([0, FILE, FILE + 2].map((offset) => log.read(offset, FILE)?.toString())).toEqual([undefined, 'bb', undefined]);

  await node.finish(log.readAsync([target], FILE));
  expect(String(target)).toBe('bb');
});

it('truncates its files newest first, and forgets their cached bytes', async () => {
  for (let count = 0; count < 3; count++) write(LARGEST);
  await node.finish(log.sync());
  node.events = [];

  await node.finish(log.truncate(0));

  expect(node.events.slice(0, 3)).toEqual([
    `remove ${pathOf(2 * FILE)}`,
    `synced ${DIRECTORY}`,
    `remove ${pathOf(FILE)}`,
  ]);
  expect(log).toMatchObject({ min: 0, end: 0, writtenEnd: 0, cachedBytes: 0 });
});

it('remembers that a failure has discarded appends, also after a second failure', () => {
  append(1);

  log.fail('writing the commit log failed', new Error('first'));
  log.fail('syncing the commit log failed', new Error('second'));

  expect(log).toMatchObject({ hasDiscarded: true, end: 0 });
  expect(() => log.writePending()).toThrow('first');
});

it('begins where the first replicated bytes do, and writes them at once', () => {
  log.appendRaw(FILE, Buffer.from('ab'), () => ({ from: FILE, to: FILE + 2 }));

  expect(log).toMatchObject({ min: FILE, writtenEnd: FILE + 2 });
});

it('writes within the tick if more than 8 MiB are buffered', () => {
  const limit = 8 << 20;
  log = new CommitLog(node.files, silentLog, new BackgroundReads(node.host), {
    directories: [DIRECTORY],
    fileSize: 2 * limit,
    tailCacheBytes: 0,
  });

  append(limit + 1);
  append(1);

  expect(log.writtenEnd).toBe(limit + 1);
});
