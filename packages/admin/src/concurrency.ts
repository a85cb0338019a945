import pLimit from 'p-limit';

const CONCURRENCY = 16;

/** Maps in order, with a bounded number of requests in flight. */
export function mapLimited<T, R>(
  items: Iterable<T>,
  map: (item: T) => Promise<R>,
  concurrency = CONCURRENCY,
): Promise<R[]> {
  const limit = pLimit(concurrency);
  return Promise.all([...items].map((item) => limit(map, item)));
}
