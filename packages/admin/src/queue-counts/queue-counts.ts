import type { TopicConfig } from '@batonmq/protocol';

export type QueueCounts = Pick<TopicConfig, 'readQueueNums' | 'writeQueueNums'>;

/**
 * Completes the queue counts of a change. An omitted count keeps its value, or is `usual` for a new topic, but never
 * so that messages would be written to queues that are not read.
 * @param before undefined for a new topic
 */
export function queueCountsOf(
  given: Partial<QueueCounts>,
  before: QueueCounts | undefined,
  usual: number,
): QueueCounts {
  const writeQueueNums =
    given.writeQueueNums ?? before?.writeQueueNums ?? Math.min(usual, given.readQueueNums ?? usual);
  const readQueueNums = given.readQueueNums ?? Math.max(before?.readQueueNums ?? usual, given.writeQueueNums ?? 0);
  return { readQueueNums, writeQueueNums };
}

/** Whether a change lets producers write to a queue that no consumer reads, unless that was so before. */
export function addsUnreadQueues(before: QueueCounts | undefined, after: QueueCounts): boolean {
  if (after.readQueueNums >= after.writeQueueNums) return false;
  if (before === undefined) return true;
  return after.readQueueNums < before.readQueueNums || after.writeQueueNums > before.writeQueueNums;
}
