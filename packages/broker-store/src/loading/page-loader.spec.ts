import type { OpenFile } from '@batonmq/host';
import { PAGE_BYTES, type FileRange } from './not-loaded';
import { PageLoader } from './page-loader';

function fixture() {
  /** The first page and the number of pages of each read. */
  const reads: [number, number][] = [];
  const running: (() => void)[] = [];
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const read = (targets: readonly Buffer[], position: number): Promise<number> => {
    const bytes = Buffer.concat(targets).length;
    reads.push([position / PAGE_BYTES, bytes / PAGE_BYTES]);
    return new Promise((resolve) => running.push(() => resolve(bytes)));
  };
  const file = { path: '/log', read, close() {} } as OpenFile;
  const open = jest.fn(() => file);
  const pages = (...numbers: number[]): FileRange[] =>
    numbers.map((page) => ({ file, position: page * PAGE_BYTES, bytes: 1 }));
  const finishReads = async (): Promise<void> => {
    for (const finish of running.splice(0)) finish();
    await new Promise(setImmediate);
  };
  return { loader: new PageLoader({ open }, clock), reads, clock, file, open, pages, finishReads };
}

const scattered = (length: number): number[] => Array.from({ length }, (_, index) => index * 100);

it('reads neighbouring ranges together', () => {
  const { loader, reads, pages } = fixture();
  void loader.load(pages(4, 0, 1, 50), 'group');
  expect(reads).toEqual([
    [0, 5],
    [50, 1],
  ]);
});

it('reads a page once for all loads, until it may have left the page cache', async () => {
  const { loader, reads, clock, pages, finishReads } = fixture();
  await Promise.all([loader.load(pages(7), 'group'), loader.load(pages(7), 'group'), finishReads()]);
  clock.nowMs = 1000;
  expect(loader.load(pages(7), 'group')).toBeUndefined();
  expect(reads).toHaveLength(1);
  clock.nowMs = 60_000;
  void loader.load(pages(7), 'group');
  expect(reads).toHaveLength(2);
});

describe('beside a backlog', () => {
  const TIMERS = Symbol('timers');
  const FIRST_PAGE = 1_000_000;

  /** Each of `groupCount` groups has asked for 100 reads of `pageCount` pages, of which 16 are running. */
  function busy(groupCount: number, pageCount = 1) {
    const all = fixture();
    for (let group = 0; group < groupCount; group++) {
      const firsts = scattered(100).map((page) => FIRST_PAGE * (1 + group) + 10 * page);
      const ranges = all.pages(...firsts).map((range) => ({ ...range, bytes: pageCount * PAGE_BYTES }));
      void all.loader.load(ranges, `lagging-${group}`);
    }
    expect(all.reads.splice(0)).toHaveLength(16);
    return { ...all, countOtherReads: () => all.reads.filter(([first]) => first < FIRST_PAGE).length };
  }

  it.each([1, 32])("gives half of the reads to the broker's own work, beside %i groups", async (groupCount) => {
    const { loader, pages, finishReads, countOtherReads } = busy(groupCount);
    void loader.load(pages(...scattered(100)), TIMERS);
    await finishReads();
    expect(countOtherReads()).toBe(8);
  });

  it('gives a late group as many reads as each earlier one', async () => {
    const { loader, pages, finishReads, countOtherReads } = busy(3);
    void loader.load(pages(...scattered(100)), 'late');
    await finishReads();
    expect(countOtherReads()).toBe(4);
  });

  it('charges a large read several turns', async () => {
    const { loader, pages, finishReads, countOtherReads } = busy(1, 70);
    void loader.load(pages(...scattered(100)), TIMERS);
    await finishReads();
    expect(countOtherReads()).toBe(14);
  });

  it('reads a page in the first turn of any owner that needs it, and only once', async () => {
    const { loader, reads, pages, finishReads } = busy(1);
    const lastOfBacklog = FIRST_PAGE + 99_000;
    void loader.load(pages(lastOfBacklog), TIMERS);
    await finishReads();
    expect(reads).toContainEqual([lastOfBacklog, 1]);
    for (let round = 0; round < 10; round++) await finishReads();
    expect(reads).toHaveLength(100 - 16);
  });
});

it('still knows the first pages of a load that has taken minutes', async () => {
  const { loader, clock, pages, finishReads } = fixture();
  void loader.load(pages(...scattered(20)), 'group');
  await finishReads();
  clock.nowMs = 120_000;
  await finishReads();
  expect(loader.has('/log', 0, 1)).toBe(true);
});

it('loads only the first range of each reader while 256 MiB are waiting', async () => {
  const { loader, reads, file, pages, finishReads } = fixture();
  void loader.load([{ file, position: 1 << 30, bytes: 256 << 20 }], 'group');
  void loader.load(pages(50, 0), 'other');
  await finishReads();
  expect(reads.filter(([, count]) => count === 1)).toEqual([[50, 1]]);
});

it('ends a load whose file cannot be read, so that the repeated read reports the error', async () => {
  const { loader, file, open, pages } = fixture();
  file.read = () => Promise.reject(new Error('closed'));
  await loader.load(pages(0), 'group');
  expect(open).toHaveBeenCalledWith('/log', 'read');
  expect(loader.has('/log', 0, 1)).toBe(true);
});
