import { StoreError, type MessageStore } from '@batonmq/broker-store';
import type { StoredMessage } from '@batonmq/message';

const BATCH = 64;

export const endOf = (record: StoredMessage): number => record.physicalOffset + record.totalSize;

/**
 * Reads the next confirmed records of a queue, without the limits that apply to consumers.
 * @returns at most 64 records or about 1 MiB, and the queue offset after them
 * @throws HostError
 */
export function readQueue(
  store: Pick<MessageStore, 'read'>,
  topic: string,
  queueId: number,
  offset: number,
  maxCount = BATCH,
): { readonly records: StoredMessage[]; readonly next: number } {
  const found = store.read(topic, queueId, offset, { maxCount: Math.min(BATCH, maxCount) });
  return { records: found.messages, next: found.nextBeginOffset };
}

/** Like `readQueue`, without waiting for the disk. @throws NotCached; HostError */
export function tryReadQueue(
  store: Pick<MessageStore, 'read' | 'reads'>,
  topic: string,
  queueId: number,
  offset: number,
  maxCount = BATCH,
): ReturnType<typeof readQueue> {
  return store.reads.attempt(() => readQueue(store, topic, queueId, offset, maxCount));
}

interface Cursor {
  readonly topic: string;
  /** The queue offset after `records`. */
  next: number;
  /** Read but not taken, newest first. */
  records: StoredMessage[];
}

/**
 * Reads queue 0 of several topics as one sequence, in log order. It buffers records and queue offsets, so create a new
 * reader after a truncation.
 */
export class LogReader {
  private readonly cursors: readonly Cursor[];

  /** @param from a commit log offset. If it is not dispatched yet, some records before it are read too. */
  constructor(
    private readonly store: MessageStore,
    topics: readonly string[],
    from: number,
    private readonly read: typeof tryReadQueue = readQueue,
  ) {
    this.cursors = topics.map((topic) => ({ topic, next: store.queueOffsetAt(topic, 0, from), records: [] }));
  }

  /** The commit log offset of the next record; Infinity if there is none yet. @throws HostError */
  get nextOffset(): number {
    let lowest = Infinity;
    for (const { topic, next, records } of this.cursors) {
      lowest = Math.min(lowest, records.at(-1)?.physicalOffset ?? this.store.logOffsetOf(topic, 0, next));
    }
    return lowest;
  }

  /**
   * The number of records that are not read yet. Those that have expired do not count: a new replica learns where each
   * queue ends without ever having its records.
   */
  get backlog(): number {
    const { store } = this;
    let count = 0;
    for (const { topic, next } of this.cursors) {
      count += store.maxOffsetInQueue(topic, 0) - Math.max(next, store.minOffsetInQueue(topic, 0));
    }
    return count;
  }

  /**
   * Passes the next record to `use`, and moves on unless that throws.
   * @returns false if there is none
   * @throws HostError; StoreError RECORD_DAMAGED
   */
  take(use: (record: StoredMessage) => void): boolean {
    let first: Cursor | undefined;
    let record: StoredMessage | undefined;
    for (const cursor of this.cursors) {
      const head = this.headOf(cursor);
      if (head === undefined || (record !== undefined && record.physicalOffset < head.physicalOffset)) continue;
      first = cursor;
      record = head;
    }
    if (first === undefined || record === undefined) return false;
    use(record);
    first.records.pop();
    return true;
  }

  private headOf(cursor: Cursor): StoredMessage | undefined {
    const { store } = this;
    while (cursor.records.length === 0 && cursor.next < store.maxOffsetInQueue(cursor.topic, 0)) {
      const { records, next } = this.read(store, cursor.topic, 0, cursor.next);
      if (next <= cursor.next) {
        throw new StoreError('RECORD_DAMAGED', `offset ${cursor.next} of ${cursor.topic} is damaged`);
      }
      cursor.records = records.reverse();
      cursor.next = next;
    }
    return cursor.records.at(-1);
  }
}
