import { TailCache } from './tail-cache';

const SEGMENT = 8;
let cache: TailCache;

/** For each offset, the start of the segment that has it. */
const startsOf = (...offsets: number[]) => offsets.map((offset) => cache.find(offset)?.start);

beforeEach(() => {
  cache = new TailCache(2 * SEGMENT, SEGMENT);
  for (const start of [0, 8, 16, 24]) cache.reserveAt(start, SEGMENT).used = SEGMENT;
});

it('finds each byte in its own segment', () => {
  expect(startsOf(0, 7, 8, 23, 15, 24, 31, 32)).toEqual([0, 0, 8, 16, 8, 24, 24, undefined]);
});

it('shrinks to its limit, but evicts nothing that is unwritten', () => {
  cache.shrink(15);
  expect(startsOf(7, 8)).toEqual([undefined, 8]);

  cache.shrink(32);
  expect(startsOf(15, 16)).toEqual([undefined, 16]);
  expect(cache.bytes).toBe(2 * SEGMENT);
});

it('discards the bytes after a failed write, and frees their segments', () => {
  cache.truncateTo(10);

  expect(startsOf(9, 10, 16)).toEqual([8, undefined, undefined]);
  expect(cache.bytes).toBe(2 * SEGMENT);
});

it.each(['clear', 'truncateTo'] as const)('does not find a segment from before `%s`', (method) => {
  const stale = cache.find(0);

  cache[method](0);
  for (const start of [0, 8]) cache.reserveAt(start, SEGMENT).used = SEGMENT;

  expect(cache.find(0)).not.toBe(stale);
  expect(cache.bytes).toBe(2 * SEGMENT);
});
