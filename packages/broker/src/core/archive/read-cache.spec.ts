import { silentLimits } from '@batonmq/host/internals';
import { ReadCache } from './read-cache';

const OUTAGE = new Error('no response');
const SOURCE = {
  limit: 'memory.state',
  busy: (text: string) => new Error(text, { cause: 'busy' }),
  isOutage: (error: unknown) => error === OUTAGE,
} as const;

const never = (): Promise<never> => new Promise(() => {});

it('evicts the least recently used values to stay within its limit', async () => {
  const cache = new ReadCache(35_000, silentLimits(), SOURCE);
  for (const key of ['a', 'b', 'c', 'a', 'd']) await cache.load(key, 10_000, async () => key);
  expect(['a', 'b', 'c', 'd'].map((key) => cache.get(key))).toEqual(['a', undefined, 'c', 'd']);
  expect(cache.bytes).toBeLessThanOrEqual(35_000);
});

it("keeps the few values of one account while another's pass through", async () => {
  const cache = new ReadCache(100_000, silentLimits(), SOURCE);
  cache.set('span', 'kept', 1000, 'modest');
  for (let key = 0; key < 100; key++) await cache.load(`${key}`, 10_000, async () => key, 'greedy');
  expect([cache.get('span'), cache.get('0'), cache.get('99')]).toEqual(['kept', undefined, 99]);
});

it('counts downloads in progress, and rejects those that do not fit', async () => {
  const cache = new ReadCache(35_000, silentLimits(), SOURCE);
  cache.set('old', 'value', 10_000);
  void cache.load('a', 30_000, never);
  expect([cache.get('old'), cache.bytes, cache.hasSpareCapacity()]).toEqual([undefined, 30_000, false]);
  await expect(cache.load('b', 10_000, never, 'other')).rejects.toMatchObject({ cause: 'busy' });
});

it('shares a download, and repeats one that failed', async () => {
  const cache = new ReadCache(35_000, silentLimits(), SOURCE);
  const fetch = jest.fn().mockRejectedValueOnce(new Error('down')).mockResolvedValue('value');
  const results = await Promise.allSettled([cache.load('a', 1, fetch), cache.load('a', 1, fetch)]);
  expect([results.map(({ status }) => status), cache.bytes]).toEqual([['rejected', 'rejected'], 0]);
  expect(await cache.load('a', 1, fetch)).toBe('value');
  expect(fetch).toHaveBeenCalledTimes(2);
});

it.each([1, 1 << 20])('leaves room for other topics when one floods it with downloads of %i B', async (bytes) => {
  const cache = new ReadCache(64 << 20, silentLimits(), SOURCE);
  for (let i = 0; i < 1024; i++) cache.load(`a${i}`, bytes, () => new Promise(() => {}), 'A').catch(() => {});
  expect(cache.hasSpareCapacity('B', bytes)).toBe(true);
  expect(await cache.load('b', bytes, () => Promise.resolve('read'), 'B')).toBe('read');
});

it('runs few downloads of one account at a time, and lets another overtake the rest', async () => {
  const cache = new ReadCache(64 << 20, silentLimits(), SOURCE);
  let open = (_: string): void => {};
  const gate = new Promise<string>((resolve) => {
    open = resolve;
  });
  const fetch = jest.fn(() => gate);
  const flood = Array.from({ length: 500 }, (_, key) => cache.load(`${key}`, 1, fetch, 'A'));
  expect(await cache.load('499', 1, async () => 'of B', 'B')).toBe('of B');
  expect([fetch.mock.calls.length, cache.hasSpareCapacity('A'), cache.hasSpareCapacity('B')]).toEqual([
    16,
    false,
    true,
  ]);
  open('of A');
  expect((await Promise.all(flood)).slice(-2)).toEqual(['of A', 'of B']);
});

it('fails waiting downloads at the first timeout', async () => {
  const cache = new ReadCache(64 << 20, silentLimits(), SOURCE);
  const fetch = jest.fn().mockRejectedValue(OUTAGE);
  await Promise.allSettled(Array.from({ length: 500 }, (_, key) => cache.load(`${key}`, 1, fetch, 'A')));
  expect(fetch).toHaveBeenCalledTimes(16);
});
