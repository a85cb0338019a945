import type { MessageStore } from '@batonmq/broker-store';
import type { CompactedQueues } from './files/compacted-queues';
import { textOf, type Host } from '@batonmq/host';
import type { Admission } from '../../core/admission/admission';
import type { QueueSource } from '../../core/queues';
import type { CompactionCheckpoint, CopiedQueue } from './compaction-checkpoint';

const READ_BYTES = 1 << 20;
const READ_MESSAGES = 800;
/** Reads per call; later calls continue with a long backlog. */
const MAX_READS = 8;

export interface QueueCopierDeps {
  readonly host: Pick<Host, 'log' | 'checksums'>;
  readonly store: Pick<
    MessageStore,
    'scan' | 'getMessages' | 'queueOffsetAt' | 'minOffsetInQueue' | 'maxOffsetInQueue'
  >;
  readonly admission: Pick<Admission, 'needsTransfer'>;
  readonly files: CompactedQueues;
  readonly marks: CompactionCheckpoint;
}

export interface QueueCopy extends CopiedQueue {
  readonly topic: string;
  readonly queueId: number;
  position: number;
}

/** Copies confirmed messages from the log to the compacted queues. */
export class QueueCopier {
  private readonly copies = new Map<string, QueueCopy>();

  constructor(private readonly deps: QueueCopierDeps) {}

  all(): QueueCopy[] {
    return [...this.copies.values()];
  }

  /** False once the topic has been deleted. */
  isOpen(copy: QueueCopy): boolean {
    return this.copies.get(copy.name) === copy;
  }

  /** Loads the queue on first use. @throws HostError */
  open(topic: string, queueId: number): QueueCopy {
    const name = `${topic}_${queueId}`;
    const known = this.copies.get(name);
    if (known !== undefined) return known;
    const { files, marks } = this.deps;
    const queue = files.load(topic, queueId, this.trustedEnd(topic, queueId, marks.syncedOf(name)));
    marks.lower(name, queue.maxOffset);
    const copy = { name, topic, queueId, queue, position: queue.maxOffset };
    this.copies.set(name, copy);
    return copy;
  }

  /** Without a checkpoint, only those messages are kept that the log can no longer provide. */
  private trustedEnd(topic: string, queueId: number, synced: number | undefined): number {
    const { store, marks } = this.deps;
    const end = store.maxOffsetInQueue(topic, queueId);
    // The consume queue may have been deleted, which leaves the compacted files as the only copy.
    if (end === 0) return synced ?? (marks.isForeign ? Infinity : 0);
    return Math.min(end, synced ?? store.minOffsetInQueue(topic, queueId));
  }

  /**
   * The queue, after copying new messages to it. Those that are still not copied are read from the log.
   * @throws HostError if it cannot be loaded
   */
  caughtUpQueue(topic: string, queueId: number): QueueSource {
    const { store } = this.deps;
    const hasBacklog = this.catchUp(topic, queueId);
    const { queue, position } = this.open(topic, queueId);
    if (!hasBacklog) return queue;
    return {
      minOffset: queue.minOffset,
      get: (offset, ...limits) =>
        offset < position ? queue.get(offset, ...limits) : store.getMessages(topic, queueId, offset, ...limits),
    };
  }

  /** Copies new messages to a queue. Logs failures. @returns whether another call can copy more right away */
  catchUp(topic: string, queueId: number): boolean {
    try {
      return this.copy(this.open(topic, queueId));
    } catch (error) {
      this.deps.host.log.error({ topic, queueId, error: textOf(error) }, 'failed to copy messages to compacted queue');
      return false;
    }
  }

  private copy(copy: QueueCopy): boolean {
    const { store, admission } = this.deps;
    const { topic, queueId, queue } = copy;
    // Queues are append-only, so older messages must come from the master first.
    if (admission.needsTransfer && copy.position < store.minOffsetInQueue(topic, queueId)) return false;
    const end = store.maxOffsetInQueue(topic, queueId);
    for (let reads = 0; reads < MAX_READS && copy.position < end; reads++) {
      const { messages, nextBeginOffset } = store.scan(topic, queueId, copy.position, READ_MESSAGES, READ_BYTES);
      for (const records of messages) queue.append(records);
      if (nextBeginOffset <= copy.position) return false;
      copy.position = nextBeginOffset;
    }
    return copy.position < end;
  }

  /**
   * A hash of the last message of each queue; what precedes it depends on when this replica compacted.
   * @returns undefined while messages are still to be copied
   */
  digest(queueIds: readonly (readonly [topic: string, queueId: number])[]): number | undefined {
    const { store, host } = this.deps;
    let digest = 0;
    for (const [topic, queueId] of queueIds) {
      const copy = this.copies.get(`${topic}_${queueId}`);
      if (copy === undefined || copy.position < store.maxOffsetInQueue(topic, queueId)) return undefined;
      const [last] = copy.queue.get(Math.max(0, copy.queue.maxOffset - 1), 1, 1).messages;
      if (last !== undefined) digest = (digest ^ host.checksums.crc32(last)) >>> 0;
    }
    return digest;
  }

  /** Removes the messages from a commit log offset on. */
  truncate(logEnd: number): void {
    const { store, marks } = this.deps;
    for (const copy of this.copies.values()) {
      const end = store.queueOffsetAt(copy.topic, copy.queueId, logEnd);
      if (copy.position <= end) continue;
      copy.position = end;
      copy.queue.truncateTo(end);
      marks.lower(copy.name, end);
    }
  }

  forget(topic: string): void {
    for (const copy of this.copies.values()) if (copy.topic === topic) this.copies.delete(copy.name);
  }
}
