import { errorFields, type Logger } from '@batonmq/host';
import { RecordHeader, SYS_FLAG, FOUND, PropertyOffsets, SCHEDULE_TOPIC, takesQueueOffset } from '@batonmq/message';
import type { LogDamage } from '../damage/log-damage';
import type { RecordChecksums } from '../damage/record-checksums';
import { hasUnit } from '../damage/filler';
import { deliveryTime } from '../format/delay-levels';
import { messagesIn } from '../format/message-count';
import type { LmqDispatch } from '../lmq/lmq-dispatch';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';
import type { AppendResult } from '../queue/consume-queue';
import type { QueueTable, Topic } from '../queue/queue-table';
import { LIST_BYTE_COST, NEW_BATCH_QUEUE_COST } from './dispatch-cost';

const WINDOW_BYTES = 1 << 20;

type LmqVisitor = (name: string, offset: number) => void;

/** Receives every dispatched record. Must not throw because of message content. */
export interface RecordIndexer {
  /** `bytes`, `header` and `properties` are valid only during the call. */
  add(topic: Topic, bytes: Buffer, header: RecordHeader, properties: PropertyOffsets): void;
}

/** Called synchronously when a message becomes visible. `newMaxOffset` is the queue offset after it. */
export type ArrivalListener = (topic: string, queueId: number, newMaxOffset: number, tagsCode: number) => void;

/** A listener set with error isolation: if one listener throws, the error is logged and the others still run. */
export class Listeners<Args extends unknown[]> {
  private readonly all = new Set<(...args: Args) => void>();

  constructor(private readonly log: Logger) {}

  add(listener: (...args: Args) => void): () => void {
    this.all.add(listener);
    return () => this.all.delete(listener);
  }

  call(...args: Args): void {
    for (const listener of this.all) {
      try {
        listener(...args);
      } catch (error) {
        this.log.error({ ...errorFields(error) }, 'store listener failed');
      }
    }
  }
}

/**
 * Builds queue units, checksums and index entries from commit log records, in log order. Malformed message content
 * never blocks dispatch (`poison-dispatch`). A damaged record does, until it is repaired or given up.
 * @source DefaultMessageStore.ReputMessageService
 */
export class Dispatcher {
  /** All records below this physical offset have been dispatched. */
  position = 0;
  dispatchedCount = 0;
  /** storeTimestamp of the last record dispatched. */
  lastTimestamp = 0;
  /** Records skipped because of an invalid topic, inner batch or queue offset. */
  skippedCount = 0;
  private readonly cursor: LogCursor;
  /** Where the current scan has used up its budget. */
  private pause = 0;
  private readonly header = new RecordHeader();
  private readonly properties = new PropertyOffsets();

  constructor(
    private readonly log: CommitLog,
    private readonly checksums: RecordChecksums,
    private readonly damage: LogDamage,
    private readonly queues: QueueTable,
    private readonly lmqDispatch: LmqDispatch,
    private readonly delayLevelsMs: readonly number[],
    private readonly indexer: RecordIndexer | undefined,
    private readonly arrivals: Listeners<Parameters<ArrivalListener>>,
    private readonly logger: Logger,
  ) {
    this.cursor = new LogCursor(log, WINDOW_BYTES, true);
  }

  /**
   * Dispatches about `maxBytes` of the records that end at or below `limit`.
   * @returns whether it stopped because of `maxBytes`
   * @throws HostError if a queue write fails; safe to retry
   */
  run(limit: number, maxBytes: number): boolean {
    return this.scan(limit, maxBytes, false);
  }

  /** Like `run`, for records that lack only their LMQ units. */
  runForLmqs(limit: number, maxBytes: number): boolean {
    return this.scan(limit, maxBytes, true);
  }

  private scan(limit: number, maxBytes: number, onlyLmqs: boolean): boolean {
    const { log, cursor, header } = this;
    if (this.position < log.min) this.position = log.min;
    this.pause = this.position + maxBytes;
    const end = Math.min(limit, log.writtenEnd);

    while (this.position < end) {
      if (this.position >= this.pause) return true;
      const found = cursor.record(this.position, header, end);
      if (found > 0 && this.isIntact()) {
        if (!this.queues.unsyncedDeletions.isEmpty && this.awaitsDeletion()) return false;
        if (onlyLmqs) this.addLmqUnits(this.topicOf(cursor.buffer, header), cursor.buffer, header);
        else this.dispatch(cursor.buffer, header);
        this.position += found;

        const { keysStart, keysEnd, lmqNamesStart, lmqNamesEnd } = this.properties;
        if (keysStart > 0) this.pause -= LIST_BYTE_COST * (keysEnd - keysStart);
        if (lmqNamesStart > 0) this.pause -= LIST_BYTE_COST * (lmqNamesEnd - lmqNamesStart);
      } else if (found === FOUND.blank) {
        const next = this.position + log.fileSize - (this.position % log.fileSize);
        // On a slave, the rest of the blank record has not been replicated yet, and may never be.
        if (next > end) return false;
        this.position = next;
      } else {
        if (found !== FOUND.incomplete || !cursor.isCached) this.damage.checkRecord(this.position);
        return false;
      }
    }
    return false;
  }

  /** Whether the current record belongs to a new topic whose predecessor must be deleted durably first. */
  private awaitsDeletion(): boolean {
    const { queues, cursor, header } = this;
    const topic = queues.topicOfBytes(cursor.buffer, header.topicStart, header.topicEnd);
    if (header.physicalOffset < topic.ignoreBelow) return false;
    return queues.unsyncedDeletions.delays(topic.name, queues.isBatch(topic, isInnerBatch(header)));
  }

  private isIntact(): boolean {
    const { cursor, header } = this;
    if (cursor.isCached) return true;
    return header.physicalOffset === this.position && this.checksums.crcMatches(header, cursor.buffer, cursor.at);
  }

  /** Dispatches the record in `bytes` that `header` describes. */
  dispatch(bytes: Buffer, header: RecordHeader): void {
    this.checksums.add(header, bytes, header.propertiesEnd - header.size);
    this.index(bytes, header);
  }

  /** Like `dispatch`, but stores no checksum. */
  index(bytes: Buffer, header: RecordHeader): void {
    const topic = this.topicOf(bytes, header);
    if (hasUnit(bytes, header)) this.addUnit(topic, bytes, header);
    // LMQs outlive the topic of their messages.
    this.addLmqUnits(topic, bytes, header);
    this.indexer?.add(topic, bytes, header, this.properties);
    this.lastTimestamp = header.storeTimestamp;
    this.dispatchedCount++;
  }

  /** Rebuilds the units of a record if its queue is in `names` (`topic/id`). Does not update the index. */
  redispatch(bytes: Buffer, header: RecordHeader, names: ReadonlyMap<string, unknown>): void {
    if (!hasUnit(bytes, header)) return;
    const topic = this.queues.topicOfBytes(bytes, header.topicStart, header.topicEnd);
    if (!names.has(`${topic.name}/${header.queueId}`)) return;
    this.properties.scan(bytes, header.propertiesStart, header.propertiesEnd);
    this.addUnit(topic, bytes, header);
  }

  /** Adds only the index entries of a record. */
  reindex(bytes: Buffer, header: RecordHeader): void {
    this.indexer?.add(this.topicOf(bytes, header), bytes, header, this.properties);
  }

  /** The tags code of the record at `phy`; 0 if it is unreadable. */
  tagsCodeAt(phy: number): number {
    const { cursor, header } = this;
    if (cursor.record(phy, header, this.log.writtenEnd) <= 0) return 0;
    return this.tagsCodeOf(cursor.buffer, header);
  }

  /** The tags code of a record's unit. May be called from an arrival listener. */
  tagsCodeOf(bytes: Buffer, header: RecordHeader): number {
    const properties = new PropertyOffsets();
    properties.scan(bytes, header.propertiesStart, header.propertiesEnd);
    const topic = this.queues.topicOfBytes(bytes, header.topicStart, header.topicEnd);
    return this.tagsCode(topic, bytes, header, properties);
  }

  /** Also scans the record's properties. */
  private topicOf(bytes: Buffer, header: RecordHeader): Topic {
    this.properties.scan(bytes, header.propertiesStart, header.propertiesEnd);
    return this.queues.topicOfBytes(bytes, header.topicStart, header.topicEnd);
  }

  private addUnit(topic: Topic, bytes: Buffer, header: RecordHeader): void {
    const { queueId, queueOffset, physicalOffset, size } = header;
    if (physicalOffset < topic.ignoreBelow || this.queues.lmq.owns(topic.name, queueId)) return;
    if (!this.isQueueable(topic, header)) return;
    const tagsCode = this.tagsCode(topic, bytes, header);
    const isBatch = this.queues.isBatch(topic, isInnerBatch(header));
    if (isBatch) {
      this.addBatchUnit(topic, bytes, header, tagsCode);
      return;
    }
    const queue = this.queues.queue(topic, queueId);
    const result = queue.append(queueOffset, physicalOffset, size, tagsCode);
    if (!this.isAppended(result, topic.name, queueId, queueOffset, header)) return;
    this.queues.touch(queue);
    this.arrivals.call(topic.name, queueId, queue.maxOffset, tagsCode);
  }

  private addLmqUnits(topic: Topic, bytes: Buffer, header: RecordHeader): void {
    const { lmq } = this.queues;
    let tagsCode: number | undefined;
    this.eachLmqUnit(topic, bytes, header, this.properties, (name, offset) => {
      tagsCode ??= this.properties.tagsCode(bytes);
      const result = lmq.append(name, offset, header, tagsCode);
      if (this.isAppended(result, name, 0, offset, header)) this.arrivals.call(name, 0, offset + 1, tagsCode);
    });
    lmq.advanceTo(header.physicalOffset + header.size);
  }

  private addBatchUnit(topic: Topic, bytes: Buffer, header: RecordHeader, tagsCode: number): void {
    const queue = this.queues.batch.queue(topic.name, header.queueId);
    const { physicalOffset: phy, size, storeTimestamp, queueOffset: base } = header;
    const count = messagesIn(bytes, header);
    if (queue.isEmpty) this.pause -= NEW_BATCH_QUEUE_COST;
    const result = queue.append({ phy, size, tagsCode, storeTimestamp, base, count });
    if (!this.isAppended(result, topic.name, header.queueId, base, header)) return;
    this.arrivals.call(topic.name, header.queueId, queue.maxOffset, tagsCode);
  }

  /** A message can also be sent to an LMQ as its topic. */
  private eachLmqUnit(
    topic: Topic,
    bytes: Buffer,
    header: RecordHeader,
    properties: PropertyOffsets,
    unit: LmqVisitor,
  ): void {
    if (!takesQueueOffset(header.sysFlag) || header.queueId < 0 || header.queueOffset < 0) return;
    if (this.queues.lmq.owns(topic.name, header.queueId)) unit(topic.name, header.queueOffset);
    const { lmqNamesStart, lmqNamesEnd, lmqOffsetsStart, lmqOffsetsEnd } = properties;
    if (lmqNamesStart === 0 || lmqOffsetsStart === 0) return;
    const names = bytes.toString('utf8', lmqNamesStart, lmqNamesEnd);
    this.lmqDispatch.eachUnit(names, bytes.toString('latin1', lmqOffsetsStart, lmqOffsetsEnd), unit);
  }

  /** Visits each LMQ of a record with the record's offset in that queue. */
  lmqUnitsOf(bytes: Buffer, header: RecordHeader, unit: LmqVisitor): void {
    // Not `this.properties`: an arrival listener can get here while those describe the record being dispatched.
    const properties = new PropertyOffsets();
    properties.scan(bytes, header.propertiesStart, header.propertiesEnd);
    const topic = this.queues.topicOfBytes(bytes, header.topicStart, header.topicEnd);
    this.eachLmqUnit(topic, bytes, header, properties, unit);
  }

  private isQueueable(topic: Topic, header: RecordHeader): boolean {
    if (
      (!isInnerBatch(header) || this.queues.isBatch(topic, true)) &&
      header.queueId >= 0 &&
      header.queueOffset >= 0 &&
      topic.usable
    ) {
      return true;
    }
    if (this.skippedCount++ === 0) {
      const { physicalOffset, queueId } = header;
      this.logger.error(
        { topic: topic.name, queueId, physicalOffset },
        'record not dispatched to a queue: invalid inner batch, topic, queue id or queue offset',
      );
    }
    return false;
  }

  /** Logs a queue offset that did not continue its queue. */
  private isAppended(
    result: AppendResult,
    topic: string,
    queueId: number,
    queueOffset: number,
    { physicalOffset }: RecordHeader,
  ): boolean {
    if (result === 'appended' || result === 'present') return result === 'appended';
    if (result === 'replaced') {
      this.logger.warn(
        { topic, queueId, queueOffset, physicalOffset },
        'a queue had older messages at the offset of a new one; it now continues from there',
      );
      return true;
    }
    if (result === 'rejected') this.skippedCount++;
    const maxOffset = this.queues.bounds(topic, queueId)?.maxOffset;
    const fields = { topic, queueId, queueOffset, physicalOffset, maxOffset, result };
    this.logger.error(fields, 'gap in consume queue offsets');
    return result !== 'rejected';
  }

  private tagsCode(topic: Topic, bytes: Buffer, header: RecordHeader, properties = this.properties): number {
    if (topic.name === SCHEDULE_TOPIC) {
      const level = properties.delayLevel(bytes);
      if (level !== undefined && level > 0) return deliveryTime(this.delayLevelsMs, level, header.storeTimestamp);
    }
    return properties.tagsCode(bytes);
  }

  /** Called when log bytes were overwritten. */
  resetCursor(): void {
    this.cursor.reset();
  }

  /** Called when the log is truncated to `offset`. */
  truncateTo(offset: number): void {
    this.cursor.reset();
    this.position = Math.min(this.position, offset);
  }
}

function isInnerBatch(header: RecordHeader): boolean {
  return (header.sysFlag & SYS_FLAG.innerBatch) !== 0;
}
