import type { MessageStore } from '@batonmq/broker-store';
import { NotCached, type Trash } from '@batonmq/broker-store/internals';
import type { CompactedQueue, QueueObserver } from './files/compacted-queue';
import type { CompactedQueues } from './files/compacted-queues';
import { errorFields, type Host } from '@batonmq/host';
import type { Admission } from '../../core/admission/admission';
import type { QueueSource } from '../../core/read/queues';
import { FanOutQueue } from '../../core/limits/fan-out-queue';
import { BrokerError } from '../../errors';
import type { CompactionCheckpoint, CopiedQueue } from './compaction-checkpoint';
import { TopicRemovals } from './topic-removals';

/** Copying one read takes about a millisecond. */
const READ_BYTES = 256 << 10;
const READ_MESSAGES = 200;
/** Reads per call; later calls continue with a long backlog. */
const MAX_READS = 32;
/** For how long copying may keep the event loop. */
export const SLICE_MS = 2;
/** Loads of a backlog take their own turns, so that they do not delay timer messages and other background work. */
const COPYING = Symbol('copying to compacted queues');

export interface QueueCopierDeps {
  readonly host: Pick<Host, 'log' | 'checksums' | 'clock' | 'timers'>;
  readonly store: Pick<
    MessageStore,
    'scan' | 'reads' | 'getMessages' | 'queueOffsetAt' | 'minOffsetInQueue' | 'maxOffsetInQueue' | 'logOffsetOf' | 'log'
  >;
  readonly admission: Pick<Admission, 'needsTransfer'>;
  readonly files: CompactedQueues;
  readonly trash: Trash;
  readonly marks: CompactionCheckpoint;
  /** Called when a queue turns out to be damaged, possibly in the middle of a read. */
  readonly onDamage: () => void;
  /** Called when a queue whose backlog was `loading` can continue. */
  readonly onLoaded: () => void;
}

export interface QueueCopy extends CopiedQueue {
  readonly topic: string;
  readonly queueId: number;
  position: number;
}

/**
 * What is left of a queue's backlog.
 * - `none`: nothing that can be copied for now.
 * - `ready`: another call can copy more right away.
 * - `loading`: the next messages are being read from the disk.
 */
export type Backlog = 'none' | 'ready' | 'loading';

/** Copies confirmed messages from the log to the compacted queues. */
export class QueueCopier {
  private readonly copies = new Map<string, QueueCopy>();
  /** By topic: one more than the highest id of its open queues. */
  readonly widths = new Map<string, number>();
  /** Deleted topics that still have files and checkpoint entries. */
  private deleted = new Set<string>();
  /** A queue has one load at a time, or a stalled disk would let the repeated attempts pile up. */
  private readonly loading = new WeakSet<QueueCopy>();
  private readonly fanOut: FanOutQueue;
  readonly removals: TopicRemovals;

  constructor(private readonly deps: QueueCopierDeps) {
    this.fanOut = new FanOutQueue(deps.host);
    this.removals = new TopicRemovals(deps);
  }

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

  /** Whether a deleted topic of this name still has files. Until they are gone, read the new one from the log. */
  isRemoving(topic: string): boolean {
    if (this.deleted.has(topic)) this.removeDeleted();
    return this.removals.has(topic);
  }

  /** Loads the queue on first use. @throws HostError; BrokerError TRANSFER_FAILED while {@link isRemoving} */
  open(topic: string, queueId: number): QueueCopy {
    const name = `${topic}_${queueId}`;
    const known = this.copies.get(name);
    if (known !== undefined) return known;
    if (this.isRemoving(topic)) {
      throw new BrokerError('TRANSFER_FAILED', `the files of the deleted topic ${topic} are still being removed`);
    }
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

  /** Loads queues without copying to them. Logs failures. */
  openAll(queueIds: readonly (readonly [topic: string, queueId: number])[]): void {
    try {
      this.deps.marks.batch(() => queueIds.forEach((id) => this.catchUp(...id, 0)));
    } catch (error) {
      this.deps.host.log.error({ ...errorFields(error) }, 'failed to write the compaction checkpoint; retrying');
    }
  }

  private observerOf(name: string, topic: string, queueId: number): QueueObserver {
    const { host, store, marks, onDamage } = this.deps;
    return {
      syncLog: () => store.log.sync(),
      onRemoving: (count, last) => {
        const isInLog = last >= store.minOffsetInQueue(topic, queueId) && last < store.maxOffsetInQueue(topic, queueId);
        return marks.reduceCount(name, count, isInLog ? store.logOffsetOf(topic, queueId, last) : -1);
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
    // Opening and copying change the queue's files, so no load may interrupt them.
    const { queue, position } = store.reads.blocking(() => {
      this.catchUpBriefly(topic, queueId);
      return this.open(topic, queueId);
    });
    // Also if copying waits at a damaged record.
    const hasBacklog =
      position < store.maxOffsetInQueue(topic, queueId) && position >= store.minOffsetInQueue(topic, queueId);
    // Below `position` if the messages in between have expired.
    const copiedEnd = queue.isDamaged ? position : Math.min(position, queue.maxOffset);
    return {
      minOffset: queue.isDamaged ? 0 : queue.minOffset,
      // A getter, because each pull makes a source, and this visits all segments.
      get removedCount() {
        return queue.maxOffset - queue.count;
      },
      get: (offset, ...limits) => {
        if (hasBacklog && offset >= copiedEnd) {
          return store.getMessages(topic, queueId, Math.max(offset, position), ...limits);
        }
        const copied = queue.get(offset, ...limits);
        if (copied.status !== 'DAMAGED') return copied;
        const logged = store.getMessages(topic, queueId, offset, ...limits);
        const isExpired = offset < store.minOffsetInQueue(topic, queueId);
        return { ...(isExpired ? copied : logged), minOffset: 0, maxOffset: logged.maxOffset };
      },
    };
  }

  /**
   * Like `catchUp`, for callers that visit many queues in one tick. Once its time is used up, it only opens the queue.
   */
  catchUpBriefly(topic: string, queueId: number): Backlog {
    if (this.fanOut.isSpent) return this.catchUp(topic, queueId, 0);
    let backlog: Backlog = 'none';
    this.fanOut.charge(() => {
      backlog = this.catchUp(topic, queueId, MAX_READS, this.deps.host.clock.monotonicMs() + SLICE_MS);
    });
    return backlog;
  }

  /**
   * Copies new messages to a queue, without waiting for old parts of the log. Logs failures.
   * @param untilMs the monotonic time after which no further read begins
   */
  catchUp(topic: string, queueId: number, maxReads = MAX_READS, untilMs = Infinity): Backlog {
    try {
      return this.isRemoving(topic) ? 'none' : this.copyOrLoad(this.open(topic, queueId), maxReads, untilMs);
    } catch (error) {
      this.deps.host.log.error({ topic, queueId, ...errorFields(error) }, 'failed to copy messages to compacted queue');
      return 'none';
    }
  }

  private copyOrLoad(copy: QueueCopy, maxReads: number, untilMs: number): Backlog {
    const { store, onLoaded } = this.deps;
    if (this.loading.has(copy)) return 'loading';
    try {
      const hasMore = store.reads.onBehalfOf(COPYING, () => this.copy(copy, maxReads, untilMs));
      return hasMore ? 'ready' : 'none';
    } catch (error) {
      if (!(error instanceof NotCached)) throw error;
      this.loading.add(copy);
      void error.loaded.then(() => {
        this.loading.delete(copy);
        onLoaded();
      });
      return 'loading';
    }
  }

  /** @returns whether more can be copied @throws NotCached between two appends */
  private copy(copy: QueueCopy, maxReads: number, untilMs: number): boolean {
    const { host, store, admission, marks } = this.deps;
    const { name, topic, queueId, queue } = copy;
    if (queue.isDamaged || !marks.mayAppend(name)) return false;
    const first = store.minOffsetInQueue(topic, queueId);
    // Queues are append-only, so older messages must come from the master first.
    if (admission.needsTransfer && copy.position < first) return false;
    copy.position = Math.max(copy.position, first);
    const end = store.maxOffsetInQueue(topic, queueId);
    for (let reads = 0; reads < maxReads && copy.position < end; reads++) {
      const read = () => store.scan(topic, queueId, copy.position, READ_MESSAGES, READ_BYTES);
      const { chunks, nextBeginOffset } = store.reads.attempt(read);
      for (const records of chunks) queue.append(records);
      if (nextBeginOffset <= copy.position) return false;
      copy.position = nextBeginOffset;
      if (host.clock.monotonicMs() >= untilMs) break;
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
      const [last] = copy.queue.get(Math.max(0, copy.queue.maxOffset - 1), 1, 1).chunks;
      if (copy.queue.isDamaged) return undefined;
      if (last !== undefined) digest = (digest ^ host.checksums.crc32(last)) >>> 0;
    }
    return digest;
  }

  /** Removes the messages from a commit log offset on. */
  truncate(logEnd: number): void {
    const { store, marks } = this.deps;
    const ends = new Map<CompactedQueue, number>();
    const lower = (copy: QueueCopy): void => {
      if (marks.reliesOnLogFrom(copy.name, logEnd)) this.refill(copy);
      const end = store.queueOffsetAt(copy.topic, copy.queueId, logEnd);
      if (copy.position <= end && !copy.queue.isDamaged) return;
      copy.position = Math.min(copy.position, end);
      ends.set(copy.queue, end);
      marks.lower(copy.name, end);
    };
    // First, or a crash would leave fewer messages than the checkpoint counts.
    try {
      marks.batch(() => this.copies.forEach(lower));
    } finally {
      for (const [queue, end] of ends) queue.truncateTo(end);
    }
  }

  private refill({ name, queue }: QueueCopy): void {
    const { host, marks, onDamage } = this.deps;
    host.log.warn({ queue: name }, 'truncated messages have superseded others; refilling the compacted queue');
    queue.isDamaged = true;
    onDamage();
    marks.setDamaged(name);
  }

  /** Closes the queues of a deleted topic. Call `removeDeleted` before the deletion is saved. */
  forget(topic: string): void {
    for (let id = (this.widths.get(topic) ?? 0) - 1; id >= 0; id--) this.copies.delete(`${topic}_${id}`);
    this.widths.delete(topic);
    this.deleted.add(topic);
  }

  /** Passes the forgotten topics to `removals`. Logs failures. */
  removeDeleted(): void {
    const { host } = this.deps;
    const { deleted } = this;
    if (deleted.size === 0) return;
    this.deleted = new Set();
    try {
      this.removals.add(deleted);
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'failed to remove the compacted queues of deleted topics');
    }
  }
}
