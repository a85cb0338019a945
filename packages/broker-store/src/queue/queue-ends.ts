import { BatchQueue } from './batch-queue';
import type { QueueTable } from './queue-table';

/** The offset that the next message of a queue gets. */
export interface QueueEnd {
  readonly topic: string;
  readonly queueId: number;
  readonly maxOffset: number;
  /** The topic has `queue.type=BatchCQ`. */
  readonly isBatch: boolean;
  /** storeTimestamp of an LMQ's last message, which its expiry depends on. */
  readonly lastStoreTimestamp?: number | undefined;
}

/** A unit that points below the start of the log, as the last unit of any queue does whose messages have expired. */
export const EXPIRED_UNIT = { phy: 0, size: 1, tagsCode: 0, storeTimestamp: 0, count: 1 };

/**
 * The ends that a log starting at `logStart` does not reveal: those of queues without a record from there on.
 * Yields undefined for every other queue, so that callers can bound their work. Queues may change during the iteration.
 */
export function* queueEndsBelow(table: QueueTable, logStart: number): Generator<QueueEnd | undefined, void> {
  for (const queue of table.all()) {
    const { topic, queueId, maxOffset, maxPhysic } = queue;
    const isBatch = queue instanceof BatchQueue;
    yield maxOffset > 0 && maxPhysic <= logStart ? { topic, queueId, maxOffset, isBatch } : undefined;
  }
  for (const lmq of table.lmq.endingBelow(logStart)) {
    if (lmq === undefined) {
      yield undefined;
    } else {
      const { name: topic, maxOffset, lastStoreTimestamp } = lmq;
      yield { topic, queueId: 0, maxOffset, isBatch: false, lastStoreTimestamp };
    }
  }
}

/**
 * Makes a queue without a record in the log continue at `end.maxOffset`. Leaves other queues unchanged, and those of
 * topics deleted since `logStart`. Not synced.
 * @param nowMs for an LMQ whose `lastStoreTimestamp` is unknown
 * @throws HostError
 */
export function restoreQueueEnd(table: QueueTable, end: QueueEnd, logStart: number, nowMs: number): void {
  const { queueId, maxOffset, lastStoreTimestamp = nowMs } = end;
  if (logStart <= 0 || maxOffset <= 0) return;
  if (table.lmq.owns(end.topic, queueId)) {
    return table.lmq.restoreEnd({ name: end.topic, maxOffset, lastStoreTimestamp });
  }
  const topic = table.topic(end.topic);
  if (!topic.usable || topic.ignoreBelow > logStart) return;
  const queue = table.isBatch(topic, end.isBatch)
    ? table.batch.queue(topic.name, queueId)
    : table.queue(topic, queueId);
  if (queue.maxOffset > maxOffset || queue.maxPhysic > logStart) return;
  // Data that a failed sync has dropped reaches the disk only if it is written again.
  if (queue.maxOffset === maxOffset && table.syncFailures === 0) return;
  queue.resetToEmpty();
  if (queue instanceof BatchQueue) {
    queue.append({ ...EXPIRED_UNIT, base: maxOffset - 1 });
  } else {
    queue.append(maxOffset - 1, EXPIRED_UNIT.phy, EXPIRED_UNIT.size, EXPIRED_UNIT.tagsCode);
    table.touch(queue);
  }
  queue.minOffset = maxOffset;
  queue.nextOffset = maxOffset;
}
