const CONCURRENCY = 16;

/**
 * Maps in order, with a bounded number of requests in flight. Rejects with the first failure, after which some items
 * may never be mapped.
 */
export async function mapLimited<T, R>(
  items: Iterable<T>,
  map: (item: T) => Promise<R>,
  concurrency = CONCURRENCY,
): Promise<R[]> {
  const results: R[] = [];
  const all = [...items];
  // The workers share this iterator, so each item is taken once.
  const remaining = all.entries();
  const work = async (): Promise<void> => {
    for (const [index, item] of remaining) results[index] = await map(item);
  };
  await Promise.all(all.slice(0, concurrency).map(work));
  return results;
}
