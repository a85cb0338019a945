import type { MessageStore } from '@batonmq/broker-store';

/**
 * The sizes in bytes of the first, the middle and the last message of a range of queue offsets in the log.
 * @returns at least one size, which is 0 if there is no message
 * @throws NotCached
 */
export function sampleSizes(store: MessageStore, topic: string, queueId: number, from: number, to: number): number[] {
  if (from >= to) return [0];
  const offsets = new Set([from, Math.floor((from + to - 1) / 2), to - 1]);
  return store.reads.map([...offsets], (offset) => {
    const { bytes, count, release } = store.scan(topic, queueId, offset, 1, 1);
    release?.();
    return bytes / Math.max(1, count);
  });
}
