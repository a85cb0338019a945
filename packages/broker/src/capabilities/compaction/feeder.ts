import type { CompactedQueues, MessageStore } from '@batonmq/broker-store';
import { textOf, type Host } from '@batonmq/host';
import type { Admission } from '../../core/admission/admission';
import type { QueueSource } from '../../core/queues';
import type { CompactionCheckpoint, FedQueue } from './compaction-checkpoint';

const READ_BYTES = 1 << 20;
const READ_MESSAGES = 800;
/** Reads per call; later calls continue with a long backlog. */
const MAX_READS = 8;

export interface FeederDeps {
  readonly host: Pick<Host, 'log'>;
  readonly store: Pick<
    MessageStore,
    'scan' | 'getMessages' | 'queueOffsetAt' | 'minOffsetInQueue' | 'maxOffsetInQueue'
  >;
  readonly admission: Pick<Admission, 'needsTransfer'>;
  readonly files: CompactedQueues;
  readonly marks: CompactionCheckpoint;
}

export interface Feed extends FedQueue {
  readonly topic: string;
  readonly queueId: number;
  position: number;
}

/** Copies confirmed messages from the log to the compacted queues. */
export class Feeder {
  private readonly feeds = new Map<string, Feed>();

  constructor(private readonly deps: FeederDeps) {}

  all(): Feed[] {
    return [...this.feeds.values()];
  }

  /** False once the topic has been deleted. */
  isOpen(feed: Feed): boolean {
    return this.feeds.get(feed.name) === feed;
  }

  /** Loads the queue on first use. @throws HostError */
  open(topic: string, queueId: number): Feed {
    const name = `${topic}_${queueId}`;
    const known = this.feeds.get(name);
    if (known !== undefined) return known;
    const { files, marks } = this.deps;
    const queue = files.load(topic, queueId, this.trustedEnd(topic, queueId, marks.syncedOf(name)));
    marks.lower(name, queue.maxOffset);
    const feed = { name, topic, queueId, queue, position: queue.maxOffset };
    this.feeds.set(name, feed);
    return feed;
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

  private copy(feed: Feed): boolean {
    const { store, admission } = this.deps;
    const { topic, queueId, queue } = feed;
    // Queues are append-only, so older messages must come from the master first.
    if (admission.needsTransfer && feed.position < store.minOffsetInQueue(topic, queueId)) return false;
    const end = store.maxOffsetInQueue(topic, queueId);
    for (let reads = 0; reads < MAX_READS && feed.position < end; reads++) {
      const { messages, nextBeginOffset } = store.scan(topic, queueId, feed.position, READ_MESSAGES, READ_BYTES);
      for (const records of messages) queue.append(records);
      if (nextBeginOffset <= feed.position) return false;
      feed.position = nextBeginOffset;
    }
    return feed.position < end;
  }

  /** Removes the messages from a commit log offset on. */
  truncate(logEnd: number): void {
    const { store, marks } = this.deps;
    for (const feed of this.feeds.values()) {
      const end = store.queueOffsetAt(feed.topic, feed.queueId, logEnd);
      if (feed.position <= end) continue;
      feed.position = end;
      feed.queue.truncateTo(end);
      marks.lower(feed.name, end);
    }
  }

  forget(topic: string): void {
    for (const feed of this.feeds.values()) if (feed.topic === topic) this.feeds.delete(feed.name);
  }
}
