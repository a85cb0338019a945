import { RefreshingCache } from './refreshing-cache';

it('evicts the oldest entries', async () => {
  const clock = { monotonicMs: () => 0, wallMs: () => 0 };
  const cache = new RefreshingCache({ clock }, async (key) => key, { staleMs: 1, expiredMs: 1, maxEntries: 3 });
  await cache.get('a');
  for (const key of 'bcde') await cache.get(key);
  expect([...'abcde'].filter((key) => cache.cached(key))).toEqual([...'cde']);
});
