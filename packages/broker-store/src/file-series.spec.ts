import { silentLog } from '@batonmq/host';
import { ObservedMachine } from '../test/observed-machine';
import { FileSeries } from './file-series';
import { PROVISIONAL, fileName } from './format/file-name';
import { OpenFiles } from './open-files';

const DIRECTORY = '/store/log';
const OTHER = '/other/log';
const SIZE = 4;
const MAX_OPEN = 3;
const pathOf = (start: number): string => `${DIRECTORY}/${fileName(start)}`;
let node: ObservedMachine;

beforeEach(() => {
  node = new ObservedMachine();
});

function loaded({ clean = true, isRepairable = false, others = [] as string[] } = {}): FileSeries {
  const series = new FileSeries(node.files, new OpenFiles(node.files, MAX_OPEN), DIRECTORY, SIZE, others);
  series.load(clean, silentLog, isRepairable);
  return series;
}

/** Creates a durable file for each text. */
function makeFiles(...texts: string[]): void {
  node.files.makeDirs(DIRECTORY);
  texts.forEach((text, index) => node.files.replace(pathOf(index * SIZE), text));
}

/** The files' texts, with a dot for each zero. */
function contents(directory = DIRECTORY): string[] {
  const texts = node.files.list(directory).map((name) => String(node.files.readAll(`${directory}/${name}`)));
  return texts.map((text) => text.replaceAll('\0', '.'));
}

function unsyncedDirs(series: FileSeries): string[] {
  const directories = new Set<string>();
  series.takeUnsyncedDirs(1, directories);
  return [...directories];
}

it('writes across files, and reads only to the end of one', () => {
  makeFiles('abcd', 'efgh', 'ijkl');
  const series = loaded({ isRepairable: true });
  const target = Buffer.alloc(SIZE, '-');

  series.write(Buffer.from('0123456789'), 1, 7, 2);
  const count = series.read(target, 0, SIZE, 6);

  expect(contents()).toEqual(['ab12', '3456', '7jkl']);
  expect([count, String(target)]).toEqual([2, '56--']);
});

it('keeps only the recently used files open', () => {
  const series = loaded();

  for (let index = 0; index <= MAX_OPEN; index++) series.create(index * SIZE);

  expect(node.openFiles.size).toBe(MAX_OPEN);
});

it('empties a leftover file when it creates one of that name', () => {
  const series = loaded();
  makeFiles('abcd');

  series.create(0);

  expect(contents()).toEqual(['....']);
});

it('puts a new file into the next directory that has room', () => {
  const series = loaded({ others: [OTHER] });
  jest.spyOn(node.files, 'diskUsage').mockImplementation((path) => ({
    totalBytes: SIZE,
    usedBytes: 0,
    availableBytes: path === OTHER ? SIZE : SIZE - 1,
  }));

  series.create(0);

  expect([contents(), contents(OTHER)]).toEqual([[], ['....']]);
});

it('rejects a file that is in two directories', () => {
  makeFiles('abcd', 'efgh');
  node.files.makeDirs(OTHER);
  node.files.replace(`${OTHER}/${fileName(0)}`, 'ijkl');

  expect(() => loaded({ others: [OTHER] })).toThrow('duplicate file name');
});

it('notices a missing file, and fills it as a hole', () => {
  makeFiles('abcd', 'efgh', 'ijkl');
  node.files.remove(pathOf(SIZE));
  const series = loaded();
  expect(series.hasGap).toBe(true);

  series.fillGaps([SIZE]);

  expect(series).toMatchObject({ hasGap: false, holes: [{ from: SIZE, to: 2 * SIZE }] });
});

describe('a removal', () => {
  const removals: [string, (series: FileSeries) => unknown, string[]][] = [
    ['truncate inside a file', (series) => series.truncate(5, false), ['abcd', 'e...']],
    ['truncate between files', (series) => series.truncate(4, false), ['abcd']],
    ['truncate that keeps the empty file', (series) => series.truncate(4, true), ['abcd', '....']],
    ['truncate in the last file', (series) => series.truncate(9, true), ['abcd', 'efgh', 'i...']],
    ['clear inside a file', (series) => series.clear(5), ['abcd', 'e...']],
    ['clear between files', (series) => series.clear(4), ['abcd', '....']],
    ['clear in the last file', (series) => series.clear(9), ['abcd', 'efgh', 'i...']],
    ['removeFirst', (series) => series.removeFirst(), ['efgh', 'ijkl']],
    ['moveLastTo', (series) => series.moveLastTo('/moved'), ['abcd', 'efgh']],
    ['removeAll', (series) => series.removeAll(), []],
  ];

  beforeEach(() => makeFiles('abcd', 'efgh', 'ijkl'));

  it.each(removals)('by %s closes the files, and invalidates read caches', (_name, remove, left) => {
    const series = loaded();
    for (const start of series.starts) series.file(start);

    remove(series);

    expect(contents()).toEqual(left);
    expect(series.starts).toHaveLength(left.length);
    expect(node.openFiles.size).toBe(left.length);
    expect(series.removals).toBeGreaterThan(0);
  });

  it('of the end is durable after a sync', async () => {
    const series = loaded();

    series.truncate(5, false);
    await node.finish(series.sync());
    node.losePower();

    expect(contents()).toEqual(['abcd', 'e...']);
  });

  it('of the first file is durable when it resolves', async () => {
    await node.finish(loaded().removeFirst());
    node.losePower();

    expect(contents()).toEqual(['efgh', 'ijkl']);
  });

  it('in order syncs all directories after each file, newest first', () => {
    node.files.makeDirs(OTHER);
    const synced = [`synced ${DIRECTORY}`, `synced ${OTHER}`];

    loaded({ others: [OTHER, '/unused'] }).truncate(4, false, true);

    expect(node.events).toEqual([`remove ${pathOf(8)}`, ...synced, `remove ${pathOf(4)}`, ...synced]);
  });

  it('by a move syncs the new name before the old one', () => {
    loaded().moveLastTo('/store/moved');

    expect(node.events).toEqual(['synced /store', `synced ${DIRECTORY}`]);
  });

  it('of all files by a killed process is made durable by the next one', () => {
    loaded().truncate(0, false);
    node.kill();

    loaded({ clean: false });
    node.losePower();

    expect(contents()).toEqual([]);
  });
});

describe('the directories to sync', () => {
  it('include the parents after the first file, and are reported once', () => {
    const series = loaded({ others: [OTHER] });

    series.create(0);
    series.create(SIZE);
    series.truncate(SIZE, false);

    expect(unsyncedDirs(series)).toEqual([DIRECTORY, OTHER, '/other', '/store']);
    expect(unsyncedDirs(series)).toEqual([]);
  });

  it.each<[string, (series: FileSeries) => unknown]>([
    ['created', (series) => series.create(SIZE)],
    ['removed', (series) => series.truncate(0, false)],
    ['recreated', (series) => series.recreate(0)],
  ])('include that of a %s file', (_name, change) => {
    makeFiles('abcd');
    const series = loaded({ isRepairable: true });

    change(series);

    expect(unsyncedDirs(series)).toEqual([DIRECTORY]);
  });

  it('include all that a killed process may have created', () => {
    makeFiles('abcd');

    expect(unsyncedDirs(loaded({ clean: false }))).toEqual([DIRECTORY, '/store']);
  });
});

describe('a provisional file', () => {
  it('has its name durably after a sync of the directories', async () => {
    const series = loaded();
    series.create(0);
    series.create(SIZE, true);

    await node.finish(series.syncDirectories());
    expect([...node.openFiles].map(({ path }) => path)).toEqual([pathOf(0)]);
    node.losePower();

    expect(node.files.list(DIRECTORY)).toEqual([fileName(0), fileName(SIZE)]);
  });

  it('is not named by a sync that began before the first file was replaced', async () => {
    const series = loaded();
    series.create(0);
    series.create(SIZE, true);
    void series.syncDirectories();

    series.truncate(0, false);
    series.create(0);
    series.create(SIZE, true);
    node.holdSyncs(DIRECTORY);
    await node.pass();

    expect(node.files.list(DIRECTORY)).toEqual([fileName(0), fileName(SIZE) + PROVISIONAL]);
  });
});

describe('a short file', () => {
  it('before the last is rejected after a clean stop', () => {
    makeFiles('ab', 'efgh');

    expect(() => loaded()).toThrow('it has 2 bytes, expected 4');
  });

  it.each([{ clean: false }, { isRepairable: true }])('before the last becomes a hole: %j', (options) => {
    makeFiles('abcd', '', 'ij');

    expect(loaded(options).holes).toEqual([{ from: SIZE, to: 2 * SIZE }]);
    expect(contents()).toEqual(['abcd', '....', 'ij..']);
  });

  it('at the end is deleted if it is empty', () => {
    makeFiles('abcd', '');

    expect(loaded().starts).toEqual([0]);
    expect(contents()).toEqual(['abcd']);
  });

  it.each([
    { isRepairable: true, bytes: SIZE },
    { isRepairable: false, bytes: 2 },
  ])('is extended by a read only if it can be repaired: %j', ({ isRepairable, bytes }) => {
    makeFiles('abcd');
    const series = loaded({ isRepairable });
    makeFiles('ab');

    expect(series.read(Buffer.alloc(SIZE), 0, SIZE, 0)).toBe(bytes);
  });
});

describe('an oversized file', () => {
  it('is cut durably if its neighbour proves the size', () => {
    makeFiles('abcd', 'efgh+');

    loaded({ isRepairable: true });
    node.losePower();

    expect(contents()).toEqual(['abcd', 'efgh']);
  });

  it.each([
    { texts: ['abcd', 'efgh+'], isRepairable: false },
    { texts: ['abcd+', 'efgh+', 'ijkl'], isRepairable: true },
  ])('is otherwise rejected and kept: %j', ({ texts, isRepairable }) => {
    makeFiles(...texts);

    expect(() => loaded({ isRepairable })).toThrow('it has 5 bytes, expected 4');
    expect(contents()).toEqual(texts);
  });
});

describe('a file that disappears', () => {
  beforeEach(() => makeFiles('abcd'));

  it.each(['file', 'syncFile'] as const)('is replaced by zeros in `%s` if it can be repaired', async (method) => {
    const series = loaded({ isRepairable: true });
    node.files.remove(pathOf(0));

    await node.finish(Promise.resolve(series[method](0)));
    expect(series.removals).toBe(1);
    series.abandon();

    expect(contents()).toEqual(['....']);
    expect(node.openFiles.size).toBe(0);
  });

  it.each([
    { isRepairable: false, removed: pathOf(0) },
    { isRepairable: true, removed: DIRECTORY },
  ])('is otherwise an error: %j', ({ isRepairable, removed }) => {
    const series = loaded({ isRepairable });
    node.files.removeTree(removed);

    expect(() => series.file(0)).toThrow('does not exist');
  });

  it('is not brought back if the series has removed it', async () => {
    const series = loaded({ isRepairable: true });
    series.truncate(0, false);

    await node.finish(series.syncFile(0));

    expect(() => series.file(0)).toThrow('does not exist');
  });
});
