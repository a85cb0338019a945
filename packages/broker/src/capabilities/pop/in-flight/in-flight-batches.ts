import { ChurnMap } from '@batonmq/host/internals';
import type { Affected } from '../history';

/** The broker's consumer offset table. */
export interface GroupOffsets {
  query(topic: string, group: string, queueId: number): number | undefined;
  commit(topic: string, group: string, queueId: number, offset: number): void;
}

/** The messages of one queue that one pop delivered. */
export interface InFlightBatch {
  /** Offset of the first message after this batch. */
  readonly next: number;
  /** Commit log end offset of the batch's checkpoint. Infinity while it is only buffered; 0 if none is needed. */
  logEnd: number;
}

interface Queue {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
  /** The last offset committed from here. A different value in the table means that the offset was reset. */
  committed: number | undefined;
  readonly inFlightBatches: InFlightBatch[];
}

/**
 * Tracks two positions per group and queue: where the next pop reads, and how far the consumer offset may advance.
 * Pure.
 *
 * Consumer offsets are saved and replicated separately from the log. If an offset were committed at the pop, a failure
 * could keep the offset and lose the checkpoint. An unacknowledged message would then be neither popped nor revived
 * again. So an offset is committed only when the checkpoints of all earlier messages are flushed and replicated, and a
 * new master resumes no later than the first message without a checkpoint (docs/decisions/0015).
 */
export class InFlightBatches {
  private readonly queues = new ChurnMap<string, Queue>();

  constructor(
    private readonly offsets: GroupOffsets,
    /** Maximum number of uncommitted batches per queue. */
    private readonly maxOpen: () => number,
  ) {}

  /** The offset of the next pop; undefined if the group has no offset yet. */
  next(topic: string, group: string, queueId: number): number | undefined {
    const committed = this.offsets.query(topic, group, queueId);
    const key = keyOf(topic, group, queueId);
    const queue = this.queues.get(key);
    if (queue === undefined) return committed;
    if (queue.committed === committed) return queue.inFlightBatches.at(-1)?.next ?? committed;
    this.queues.delete(key);
    return committed;
  }

  /** Backpressure: true if too many batches are waiting for the disk or the replicas. */
  isFull(topic: string, group: string, queueId: number): boolean {
    return (this.queues.get(keyOf(topic, group, queueId))?.inFlightBatches.length ?? 0) >= this.maxOpen();
  }

  /** @param logEnd see InFlightBatch */
  add(topic: string, group: string, queueId: number, next: number, logEnd: number): InFlightBatch {
    const key = keyOf(topic, group, queueId);
    let queue = this.queues.get(key);
    if (queue === undefined) {
      const committed = this.offsets.query(topic, group, queueId);
      queue = { topic, group, queueId, committed, inFlightBatches: [] };
      this.queues.set(key, queue);
    }
    const inFlightBatch = { next, logEnd };
    queue.inFlightBatches.push(inFlightBatch);
    return inFlightBatch;
  }

  /** Commits the batches whose checkpoints end at or before `safeEnd`, the flushed and replicated log offset. */
  settle(safeEnd: number): void {
    for (const [key, queue] of this.queues) {
      const { topic, group, queueId, inFlightBatches } = queue;
      if (this.offsets.query(topic, group, queueId) !== queue.committed) {
        this.queues.delete(key);
        continue;
      }
      const open = inFlightBatches.findIndex(({ logEnd }) => logEnd > safeEnd);
      const settled = inFlightBatches.splice(0, open < 0 ? inFlightBatches.length : open).at(-1);
      if (settled !== undefined) {
        queue.committed = settled.next;
        this.offsets.commit(topic, group, queueId, queue.committed);
      }
      if (inFlightBatches.length === 0) this.queues.delete(key);
    }
  }

  /** The queues with uncommitted batches, which begin at `committed`. */
  uncommitted(): Iterable<Readonly<Pick<Queue, 'topic' | 'queueId' | 'committed'>>> {
    return this.queues.values();
  }

  /** Number of uncommitted batches across all queues. */
  get openCount(): number {
    let count = 0;
    for (const { inFlightBatches } of this.queues.values()) count += inFlightBatches.length;
    return count;
  }

  /** Called on a role change. The next master resumes from the committed offsets. */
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

export const keyOf = (topic: string, group: string, queueId: number): string => `${topic}@${group}@${queueId}`;
