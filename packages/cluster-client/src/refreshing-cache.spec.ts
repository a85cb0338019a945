import { RefreshingCache } from './refreshing-cache';

it('evicts the oldest entries of the user who has the most', async () => {
  const clock = { monotonicMs: () => 0, wallMs: () => 0 };
  const cache = new RefreshingCache({ clock }, async (key) => key, { staleMs: 1, expiredMs: 1, maxEntries: 3 });
  await cache.get('a', 'honest');
  for (const key of 'bcde') await cache.get(key, 'hostile');
  expect([...'abcde'].filter((key) => cache.cached(key))).toEqual([...'ade']);
});
