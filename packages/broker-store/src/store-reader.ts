import { decodeMessage, type StoredMessage, type TrustedOffset, type UntrustedOffset } from '@batonmq/message';
import type { BackgroundReads } from './loading/background-reads';
import type { NotCached } from './loading/not-loaded';
import { SCAN_LIMITS } from './read/get-messages';
import type { GetResult, MessageFilter, ReadOptions, ReadResult } from './read/get-result';
import type { KeyKind, KeyQueryResult } from './read/query-by-key';
import type { StoreServices } from './store/store-services';

/** The methods of `MessageStore` that read messages and the bounds of queues. */
export class StoreReader {
  /** @internal */
  protected constructor(
    /** @internal */
    protected readonly services: StoreServices,
  ) {}

  /** Runs the methods of this class without waiting for the disk, which they otherwise do for old data. @internal */
  get reads(): BackgroundReads {
    return this.services.deps.reads;
  }

  /** Adds to a load what `recordAtTrustedOffset` reads for a record of `size` bytes. @internal */
  addToLoad(load: NotCached, physicalOffset: TrustedOffset, size: number): void {
    this.services.readService.addToLoad(load, physicalOffset, size);
  }

  /**
   * Reads the visible messages of a queue, starting at queue offset `offset`. A message is visible once it is
   * dispatched. A read ends before a damaged message, and makes no progress there (status DAMAGED) until it is repaired
   * or given up.
   * @throws HostError if the disk cannot be read
   * @example
   * const { messages, nextBeginOffset } = store.read('Orders', 0, offset, { maxCount: 100 });
   */
  read(topic: string, queueId: number, offset: number, options: ReadOptions = {}): ReadResult {
    const { maxCount = 32, maxBytes = 1 << 20, filter } = options;
    const found = this.scan(topic, queueId, offset, maxCount, maxBytes, filter);
    const messages: StoredMessage[] = [];
    for (const chunk of found.chunks) {
      for (let at = 0; at < chunk.length; at += (messages.at(-1) as StoredMessage).totalSize) {
        messages.push(decodeMessage(chunk, at));
      }
    }
    const { status, nextBeginOffset, minOffset, maxOffset } = found;
    return { status, messages, nextBeginOffset, minOffset, maxOffset };
  }

  /**
   * The visible message at a commit log offset, such as the one in a message id; undefined if there is none. The offset
   * may come from a client: bytes in a body that look like a record are not returned.
   * @throws StoreError RECORD_DAMAGED
   */
  messageAt(physicalOffset: number): StoredMessage | undefined {
    const record = this.indexedRecordAt(physicalOffset);
    return record === undefined ? undefined : decodeMessage(record);
  }

  /**
   * Like `read`, for a broker that sends the records without decoding or copying them. The `maxTransfer*` options also
   * limit the result.
   * @internal
   */
  getMessages(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    return this.services.readService.getMessages(topic, queueId, offset, maxCount, maxBytes, filter);
  }

  /** Like `getMessages`, for the broker's own readers: the consumers' `maxTransfer*` limits do not apply. @internal */
  scan(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    return this.services.readService.getMessages(topic, queueId, offset, maxCount, maxBytes, filter, SCAN_LIMITS);
  }

  /** Enables or disables read-ahead for sequential reads of cold data. Enabled by default. @internal */
  readAhead(on: boolean): void {
    this.services.readService.readAhead(on);
  }

  /** Queue offset of the oldest retained message; 0 for an unknown queue. */
  minOffsetInQueue(topic: string, queueId: number): number {
    return this.services.deps.table.bounds(topic, queueId)?.minOffset ?? 0;
  }

  /** Queue offset after the last visible message; 0 for an unknown queue. */
  maxOffsetInQueue(topic: string, queueId: number): number {
    return this.services.deps.table.bounds(topic, queueId)?.maxOffset ?? 0;
  }

  /** Commit log offset of the first retained message at or after a queue offset; Infinity if there is none. */
  logOffsetOf(topic: string, queueId: number, offset: number): number {
    return this.services.readService.logOffsetOf(topic, queueId, offset);
  }

  /**
   * Whether the message that `logOffsetOf` finds is older than `accessMessageInMemoryMaxRatio` allows. Does not read
   * it.
   * @internal
   */
  isCold(topic: string, queueId: number, offset: number): boolean {
    return this.services.readService.isCold(topic, queueId, offset);
  }

  /** Queue offset of the first visible message at or after a commit log offset; `maxOffsetInQueue` if there is none. */
  queueOffsetAt(topic: string, queueId: number, logOffset: number): number {
    return this.services.readService.queueOffsetAt(topic, queueId, logOffset);
  }

  /**
   * Like `maxOffsetInQueue`, but also counts the records that recovery found and that are not visible yet.
   * @internal
   */
  recoveredEndOfQueue(topic: string, queueId: number): number {
    const { table } = this.services.deps;
    const queue = table.find(topic, queueId) ?? table.batch.find(topic, queueId);
    return Math.max(queue?.nextOffset ?? 0, this.maxOffsetInQueue(topic, queueId));
  }

  /** The ids of the topic's ordinary queues that have had messages. @internal */
  queueIdsOf(topic: string): Iterable<number> {
    return this.services.deps.table.topics.get(topic)?.queues.keys() ?? [];
  }

  /** The number of the topic's queues that have had messages, whatever it is configured to have now. @internal */
  queueCountOf(topic: string): number {
    const { table } = this.services.deps;
    return table.topics.get(topic)?.queues.size || table.batch.allOf(topic).length;
  }

  /** Whether the topic has batch queues. @internal */
  hasBatchQueues(topic: string): boolean {
    return this.services.deps.table.batch.has(topic);
  }

  /** Queue offset of the first message at or after the time (LOWER), or of the last at or before it (UPPER). */
  offsetByTime(topic: string, queueId: number, timestampMs: number, boundary: 'LOWER' | 'UPPER'): number {
    return this.services.readService.offsetByTime(topic, queueId, timestampMs, boundary);
  }

  /** storeTimestamp of the first message in the queue; -1 if empty. */
  earliestTime(topic: string, queueId: number): number {
    return this.services.readService.earliestTime(topic, queueId);
  }

  /**
   * storeTimestamp of the record at a trusted offset; -1 if there is none, or it is damaged. For statistics.
   * @internal
   */
  timeOfRecord(physicalOffset: TrustedOffset): number {
    return this.services.readService.timeOfRecord(physicalOffset);
  }

  /** storeTimestamp of the message at a queue offset; -1 if it does not exist. */
  timeAt(topic: string, queueId: number, offset: number): number {
    return this.services.readService.timeAt(topic, queueId, offset);
  }

  /**
   * The record at an offset of any origin, provided that a unit of its consume queue, its batch queue or one of its
   * LMQs points to it. Undefined otherwise: also if it is not dispatched yet, or its queues have been deleted.
   * @throws StoreError RECORD_DAMAGED
   * @internal
   */
  indexedRecordAt(physicalOffset: UntrustedOffset): Buffer | undefined {
    return this.services.readService.indexedRecordAt(physicalOffset);
  }

  /**
   * The written record at an offset that an index or the log itself supplied, confirmed or not; undefined if there is
   * none. A message body can contain bytes that look like a record, so an offset from a request needs
   * `indexedRecordAt`.
   * @throws StoreError RECORD_DAMAGED until the record is repaired or given up
   * @internal
   */
  recordAtTrustedOffset(physicalOffset: TrustedOffset): Buffer | undefined {
    return this.services.readService.recordAtTrustedOffset(physicalOffset);
  }

  /**
   * The 8-byte header of the blank record that pads a log file from this offset; undefined if there is none.
   * @internal
   */
  blankAt(physicalOffset: number): Buffer | undefined {
    return this.services.readService.blankAt(physicalOffset);
  }

  /**
   * Finds the latest `maxNum` (at most `maxMsgsNumBatch`) visible records with this topic and key, stored in [begin,
   * end] at one-second resolution. Returns them oldest first, without hash collisions. Check `isTruncated` and
   * `isIndexIncomplete` before concluding that a message does not exist.
   * @throws StoreError RECORD_DAMAGED if a matching record is damaged
   */
  queryByKey(topic: string, key: string, maxNum: number, begin: number, end: number, kind?: KeyKind): KeyQueryResult {
    return this.keyQuery(topic, key, maxNum, begin, end, kind)();
  }

  /**
   * Like `queryByKey`, but returns the step without taking it. After NotCached, it continues where it was. @internal
   */
  keyQuery(
    topic: string,
    key: string,
    maxNum: number,
    begin: number,
    end: number,
    kind?: KeyKind,
  ): () => KeyQueryResult {
    return this.services.readService.keyQuery(topic, key, maxNum, begin, end, kind);
  }

  /**
   * Finds the latest `maxNum` records with this topic and UNIQ_KEY that `queryByKey` cannot return yet, because they
   * are not confirmed or not dispatched. Without a working index, also those in the last 16 MiB. Returns them oldest
   * first.
   * @internal
   */
  queryUnindexed(topic: string, uniqueKey: string, maxNum: number): Buffer[] {
    return this.services.readService.queryUnindexed(topic, uniqueKey, maxNum);
  }
}
