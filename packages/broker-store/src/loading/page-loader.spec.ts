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
  void loader.load(pages(4, 0, 1, 50));
  expect(reads).toEqual([
    [0, 5],
    [50, 1],
  ]);
});

it('reads a page once for all loads, until it may have left the page cache', async () => {
  const { loader, reads, clock, pages, finishReads } = fixture();
  await Promise.all([loader.load(pages(7)), loader.load(pages(7)), finishReads()]);
  clock.nowMs = 1000;
  expect(loader.load(pages(7))).toBeUndefined();
  expect(reads).toHaveLength(1);
  clock.nowMs = 60_000;
  void loader.load(pages(7));
  expect(reads).toHaveLength(2);
});

it('runs 16 reads at once, and lets a small load overtake a large one', async () => {
  const { loader, reads, pages, finishReads } = fixture();
  void loader.load(pages(...scattered(100)));
  void loader.load(pages(55));
  expect(reads).toHaveLength(16);
  await finishReads();
  expect(reads.slice(16, 18)).toContainEqual([55, 1]);
});

it('still knows the first pages of a load that has taken minutes', async () => {
  const { loader, clock, pages, finishReads } = fixture();
  void loader.load(pages(...scattered(20)));
  await finishReads();
  clock.nowMs = 120_000;
  await finishReads();
  expect(loader.has('/log', 0, 1)).toBe(true);
});

it('loads only the first range of each reader while 256 MiB are waiting', async () => {
  const { loader, reads, file, pages, finishReads } = fixture();
  void loader.load([{ file, position: 1 << 30, bytes: 256 << 20 }]);
  void loader.load(pages(50, 0));
  await finishReads();
  expect(reads.filter(([, count]) => count === 1)).toEqual([[50, 1]]);
});

it('ends a load whose file cannot be read, so that the repeated read reports the error', async () => {
  const { loader, file, open, pages } = fixture();
  file.read = () => Promise.reject(new Error('closed'));
  await loader.load(pages(0));
  expect(open).toHaveBeenCalledWith('/log', 'read');
  expect(loader.has('/log', 0, 1)).toBe(true);
});
