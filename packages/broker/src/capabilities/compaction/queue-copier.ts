import type { MessageStore } from '@batonmq/broker-store';
import type { QueueObserver } from './files/compacted-queue';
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
    'scan' | 'getMessages' | 'queueOffsetAt' | 'minOffsetInQueue' | 'maxOffsetInQueue' | 'logOffsetOf' | 'log'
  >;
  readonly admission: Pick<Admission, 'needsTransfer'>;
  readonly files: CompactedQueues;
  readonly marks: CompactionCheckpoint;
  /** Called when a queue turns out to be damaged, possibly in the middle of a read. */
  readonly onDamage: () => void;
}

export interface QueueCopy extends CopiedQueue {
  readonly topic: string;
  readonly queueId: number;
  position: number;
}

/** Copies confirmed messages from the log to the compacted queues. */
export class QueueCopier {
  private readonly copies = new Map<string, QueueCopy>();
  /** By topic: one more than the highest id of its open queues. */
  readonly widths = new Map<string, number>();

  constructor(private readonly deps: QueueCopierDeps) {}

  get openCount(): number {
    return this.copies.size;
  }

  all(): QueueCopy[] {
    return [...this.copies.values()];
  }

  damaged(): QueueCopy[] {
    return this.all().filter(({ queue }) => queue.isDamaged);
  }

  /** Loads a queue whose files were replaced. @throws HostError */
  reopen({ name, topic, queueId }: QueueCopy): void {
    this.copies.delete(name);
    this.open(topic, queueId);
  }

  /** False once the topic has been deleted, or the queue reopened. */
  isOpen(copy: QueueCopy): boolean {
    return this.copies.get(copy.name) === copy;
  }

  /** Loads the queue on first use. @throws HostError */
  open(topic: string, queueId: number): QueueCopy {
    const name = `${topic}_${queueId}`;
    const known = this.copies.get(name);
    if (known !== undefined) return known;
    const { files, marks, onDamage } = this.deps;
    const synced = marks.syncedOf(name);
    const trusted = this.trustedEnd(topic, queueId, synced);
    const count = trusted === synced ? marks.countOf(name) : 0;
    const observer = this.observerOf(name, topic, queueId);
    const queue = files.load(topic, queueId, trusted, { count, isDamaged: marks.isDamaged(name), observer });
    if (queue.isDamaged) onDamage();
    else marks.lower(name, queue.maxOffset);
    const copy = { name, topic, queueId, queue, position: queue.maxOffset };
    this.copies.set(name, copy);
    this.widths.set(topic, Math.max(queueId + 1, this.widths.get(topic) ?? 0));
    return copy;
  }

  private observerOf(name: string, topic: string, queueId: number): QueueObserver {
    const { host, store, marks, onDamage } = this.deps;
    return {
      syncLog: () => store.log.sync(),
      onRemoving: (count, last) => {
        const isInLog = last >= store.minOffsetInQueue(topic, queueId) && last < store.maxOffsetInQueue(topic, queueId);
        marks.reduceCount(name, count, isInLog ? store.logOffsetOf(topic, queueId, last) : -1);
      },
      onDamage: (reason) => {
        host.log.error(
          { queue: name, reason },
          'compacted queue is damaged; refilling it from the log and the replicas',
        );
        onDamage();
        marks.setDamaged(name);
      },
    };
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
   * The queue, after copying new messages to it. Those that are still not copied are read from the log, and so are
   * those of a damaged queue, as far as the log has them.
   * @throws HostError if it cannot be loaded
   */
  caughtUpQueue(topic: string, queueId: number): QueueSource {
    const { store } = this.deps;
    this.catchUp(topic, queueId);
    const { queue, position } = this.open(topic, queueId);
    // Also if copying waits at a damaged record.
    const hasBacklog =
      position < store.maxOffsetInQueue(topic, queueId) && position >= store.minOffsetInQueue(topic, queueId);
    return {
      minOffset: queue.isDamaged ? 0 : queue.minOffset,
      get: (offset, ...limits) => {
        const copied = hasBacklog && offset >= position ? undefined : queue.get(offset, ...limits);
        if (copied !== undefined && copied.status !== 'DAMAGED') return copied;
        const logged = store.getMessages(topic, queueId, offset, ...limits);
        if (copied === undefined) return logged;
        const isExpired = offset < store.minOffsetInQueue(topic, queueId);
        return { ...(isExpired ? copied : logged), minOffset: 0, maxOffset: logged.maxOffset };
      },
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
    if (queue.isDamaged) return false;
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
      if (copy.queue.isDamaged) return undefined;
      if (last !== undefined) digest = (digest ^ host.checksums.crc32(last)) >>> 0;
    }
    return digest;
  }

  /** Removes the messages from a commit log offset on. */
  truncate(logEnd: number): void {
    const { store, marks } = this.deps;
    for (const copy of this.copies.values()) {
      if (marks.reliesOnLogFrom(copy.name, logEnd)) this.refill(copy);
      const end = store.queueOffsetAt(copy.topic, copy.queueId, logEnd);
      if (copy.position <= end && !copy.queue.isDamaged) continue;
      copy.position = Math.min(copy.position, end);
      // First, or a crash would leave fewer messages than the checkpoint counts.
      try {
        marks.lower(copy.name, end);
      } finally {
        copy.queue.truncateTo(end);
      }
    }
  }

  private refill({ name, queue }: QueueCopy): void {
    const { host, marks, onDamage } = this.deps;
    host.log.warn({ queue: name }, 'truncated messages have superseded others; refilling the compacted queue');
    queue.isDamaged = true;
    onDamage();
    marks.setDamaged(name);
  }

  forget(topic: string): void {
    this.widths.delete(topic);
    for (const copy of this.copies.values()) if (copy.topic === topic) this.copies.delete(copy.name);
  }
}
