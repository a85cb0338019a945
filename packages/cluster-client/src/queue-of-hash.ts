import { javaHash } from '@batonmq/message';
import { writableCount, writableQueueAt, type TopicRoute, type WritableQueue } from './topic-route';

/**
 * Selects the queue for a message group of a 5.x client, or for a lite topic. All proxies and clients, including
 * Java's, must agree to preserve ordering.
 * @source Guava's Hashing.consistentHash of String.hashCode
 */
export function queueOfHash(route: TopicRoute, name: string): WritableQueue | undefined {
  return writableQueueAt(route, jumpHash(javaHash(name), writableCount(route)));
}

/** Lamping and Veach: A Fast, Minimal Memory, Consistent Hash Algorithm. */
function jumpHash(key: number, buckets: number): number {
  let state = BigInt.asUintN(64, BigInt(key));
  let bucket = 0;
  while (buckets > 0) {
    state = BigInt.asUintN(64, state * 2862933555777941757n + 1n);
    const next = Math.floor((bucket + 1) / ((Number(state >> 33n) + 1) / 2 ** 31));
    if (next >= buckets) break;
    bucket = next;
  }
  return bucket;
}
