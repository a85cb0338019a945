import type { MessageFilter } from '@batonmq/broker-store';
import { readInt64 } from '@batonmq/message';
import { narrowFilter } from '../../../core/read/retry-owner';
import type { CheckPoint } from '../records/check-point';
import { keyOf, type GroupOffsets } from './in-flight-batches';
import type { Affected, GroupQueue } from '../history';

interface Queue extends GroupQueue {
  /** The committed offset when this broker became master. */
  readonly from: number;
  /** Start offset of the first checkpoint. */
  readonly first: number;
  last: number;
  readonly offsets: Set<number>;
}

/**
 * The messages that the previous master delivered just before a failover. Pure.
 *
 * Slaves copy consumer offsets once per second, so a new master's offsets are behind, and it would deliver these
 * messages again while consumers still process them. It skips them instead. That is safe because their checkpoints are
 * in its log, so each one will be either acknowledged or revived.
 */
export class InheritedInFlight {
  private readonly queues = new Map<string, Queue>();

  constructor(private readonly offsets: Pick<GroupOffsets, 'query'>) {}

  /** @param points the checkpoints of the last few seconds */
  learn(points: Iterable<CheckPoint>): void {
    for (const { topic, group, queueId, startOffset, offsets } of points) {
      const key = keyOf(topic, group, queueId);
      let queue = this.queues.get(key);
      if (queue === undefined) {
        const from = this.offsets.query(topic, group, queueId) ?? 0;
        queue = { topic, group, queueId, from, first: startOffset, last: 0, offsets: new Set() };
        this.queues.set(key, queue);
      }
      for (const offset of offsets) {
        if (offset < queue.from) continue;
        queue.offsets.add(offset);
        queue.last = Math.max(queue.last, offset);
      }
    }
  }

  /**
   * Extends the group's filter to skip the inherited messages.
   * @param from the queue offset about to be read
   */
  filter(
    topic: string,
    group: string,
    queueId: number,
    from: number,
    filter: MessageFilter | undefined,
  ): MessageFilter | undefined {
    if (this.queues.size === 0) return filter;
    const key = keyOf(topic, group, queueId);
    const queue = this.queues.get(key);
    if (queue === undefined) return filter;
    // Stop skipping when the group has passed all inherited messages, or its offset was moved back to consume them
    // again.
    if (from > queue.last || from < queue.from) {
      this.queues.delete(key);
      return filter;
    }
    return narrowFilter(filter, (bytes, at) => !queue.offsets.has(queueOffsetOf(bytes, at)));
  }

  /**
   * The offset at which the previous master started a new group, if the group's first commit never reached this
   * replica. Starting the group at the present end of the queue instead would skip the messages that have arrived
   * since.
   */
  begin(topic: string, group: string, queueId: number): number | undefined {
    return this.queues.get(keyOf(topic, group, queueId))?.first;
  }

  clear(): void {
    this.queues.clear();
  }

  /** @param key see `keyOf` */
  forgetQueue(key: string): void {
    this.queues.delete(key);
  }

  forget(isAffected: Affected): void {
    for (const [key, queue] of this.queues) if (isAffected(queue)) this.queues.delete(key);
  }
}

const queueOffsetOf = (bytes: Buffer, at: number): number => readInt64(bytes, at + 20);
