import { codeOf } from '@batonmq/host';
import { firstIndex } from '@batonmq/host/internals';
import { PROPERTY, decodeMessage, propertyOf, BLANK_BYTES, MAGIC_BLANK } from '@batonmq/message';
import { LmqRepair } from '../damage/lmq-repair';
import { UnitRepair } from '../damage/unit-repair';
import { StoreError } from '../errors';
import { NotCached } from '../loading/not-loaded';
import type { StoreComponents } from '../store/store-components';
import type { StoreState } from '../store/store-state';
import { addBatchesToLoad, getBatches } from './get-batches';
import { MessageGetter, type TransferLimits } from './get-messages';
import type { GetResult, MessageFilter } from './get-result';
import { type KeyKind, type KeyQueryResult, MAX_FOUND_BYTES, keyQuery } from './query-by-key';
import { claimedPosition } from './record-position';
import { RecordReader } from './record-reader';
import { TimeSearch } from './time-search';
import { UnindexedKeys } from './unindexed-keys';
import { isBlankUnit, unitPhy } from '../format/queue-unit';
import { LmqQueue } from '../lmq/lmq-queue';
import { BatchQueue } from '../queue/batch-queue';
import { ConsumeQueue } from '../queue/consume-queue';

/** Without a key index, this much of the dispatched log is searched for unique keys. */
const RECENT_BYTES = 16 << 20;
/** Less than a page of a queue file. */
const LAST_UNITS = 128;

/** Implements the read methods of `MessageStore`, which documents them. */
export class ReadService {
  getCount = 0;
  getFoundCount = 0;
  getMessageCount = 0;
  getBytes = 0;
  readonly unitRepair: UnitRepair;
  private readonly lmqRepair: LmqRepair;
  private readonly reader: RecordReader;
  private readonly getter: MessageGetter;
  private readonly limits: TransferLimits;
  private readonly timeSearch: TimeSearch;
  private readonly unindexedKeys: UnindexedKeys;

  constructor(
    private readonly deps: StoreComponents,
    state: StoreState,
  ) {
    const { commitLog } = deps;
    this.reader = new RecordReader(commitLog, deps.checksums);
    const isRunning = (): boolean => state.phase !== 'stopped' && !state.truncating;
    this.unitRepair = new UnitRepair(deps, isRunning);
    this.lmqRepair = new LmqRepair(deps, isRunning);
    this.limits = limitsOf(deps);
    commitLog.memoryBytes = this.limits.memoryBytes;
    this.getter = new MessageGetter(commitLog, this.reader, deps.extUnits, this.unitRepair);
    this.timeSearch = new TimeSearch(commitLog);
    this.unindexedKeys = new UnindexedKeys(commitLog, deps.host.checksums);
  }

  /** Call after the options have changed. */
  refreshLimits(): void {
    Object.assign(this.limits, limitsOf(this.deps));
    this.deps.commitLog.memoryBytes = this.limits.memoryBytes;
  }

  readAhead(on: boolean): void {
    this.reader.readAhead(on);
  }

  getMessages(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
    limits = this.limits,
  ): GetResult {
    const { table } = this.deps;
    const queue = table.readable(topic, queueId);
    const owner = queue instanceof ConsumeQueue ? table.topic(topic) : undefined;
    const batch = queue === undefined ? table.batch.find(topic, queueId) : undefined;

    let result: GetResult;
    try {
      result =
        batch === undefined
          ? this.getter.get(limits, queue, owner, offset, maxCount, maxBytes, filter)
          : getBatches(this.deps, this.reader, this.unitRepair, limits, batch, offset, maxCount, maxBytes, filter);
    } catch (error) {
      this.reader.abandon();
      if (error instanceof NotCached && batch !== undefined) {
        const bytes = Math.min(maxBytes, limits.maxTransferBytesOnMessageInDisk);
        error.addRead(() => addBatchesToLoad(error, this.reader, batch, offset, { count: maxCount, bytes }, filter));
      }

      if (codeOf(error) !== 'STORE_CORRUPT' || !(queue instanceof LmqQueue)) throw error;
      const fallback = this.deps.reads.blocking(() => this.lmqRepair.fallbackAt(queue, offset));
      const found = this.getter.get(limits, fallback, undefined, offset, maxCount, maxBytes, filter);
      const waiting = fallback === undefined && { status: 'DAMAGED' as const, nextBeginOffset: offset };
      result = { ...found, ...waiting, maxOffset: queue.maxOffset };
    }

    this.getCount++;
    if (result.count > 0) {
      this.getFoundCount++;
      this.getMessageCount += result.count;
      this.getBytes += result.bytes;
    }
    return result;
  }

  offsetByTime(topic: string, queueId: number, timestampMs: number, boundary: 'LOWER' | 'UPPER'): number {
    const { table } = this.deps;
    const queue = table.readable(topic, queueId);
    if (queue !== undefined) return this.timeSearch.search(queue, timestampMs, boundary);
    return table.batch.find(topic, queueId)?.offsetByTime(timestampMs, boundary) ?? 0;
  }

  earliestTime(topic: string, queueId: number): number {
    const min = this.deps.table.bounds(topic, queueId)?.minOffset;
    return min === undefined ? -1 : this.timeAt(topic, queueId, min);
  }

  timeAt(topic: string, queueId: number, offset: number): number {
    const { table } = this.deps;
    const queue = table.readable(topic, queueId);
    if (queue !== undefined) return this.timeSearch.timeAt(queue, offset);
    return table.batch.find(topic, queueId)?.timeAt(offset) ?? -1;
  }

  logOffsetOf(topic: string, queueId: number, offset: number): number {
    const { table } = this.deps;
    const queue = table.bounds(topic, queueId);
    if (queue === undefined) return Infinity;
    const from = Math.max(offset, queue.minOffset);
    if (queue instanceof BatchQueue) return queue.logOffsetOf(from);
    if (queue instanceof LmqQueue && from === queue.maxOffset - 1) return queue.records.last;
    const view = table.unitView;
    for (let at = from; queue.view(at, 1, view) === 1; at++) {
      if (!isBlankUnit(view.units, view.at)) return unitPhy(view.units, view.at);
    }
    return Infinity;
  }

  isCold(topic: string, queueId: number, offset: number): boolean {
    const { table, commitLog } = this.deps;
    // A new group asks this of the first message of every queue, in one tick.
    const logOffset = table.find(topic, queueId)?.knownPhyAt(offset) ?? this.logOffsetOf(topic, queueId, offset);
    return commitLog.writtenEnd - logOffset > this.limits.memoryBytes;
  }

  queueOffsetAt(topic: string, queueId: number, logOffset: number): number {
    const { table, dispatcher } = this.deps;
    const inFiles = table.find(topic, queueId) ?? table.batch.find(topic, queueId);
    // A truncation asks this of every compacted queue, and must not read them all.
    if (inFiles !== undefined && logOffset >= Math.max(dispatcher.position, inFiles.maxPhysic)) {
      return inFiles.maxOffset;
    }

    const queue = table.bounds(topic, queueId);
    if (queue instanceof LmqQueue) return queue.offsetAt(logOffset);
    let low = queue?.minOffset ?? 0;
    const high = queue?.maxOffset ?? 0;

    // Most callers ask for a recent offset, which needs none of the queue's old pages. Two units must agree, so that a
    // damaged one does not hide all the messages before it.
    if (high - low > LAST_UNITS) {
      const first = this.logOffsetOf(topic, queueId, high - LAST_UNITS);
      const second = this.logOffsetOf(topic, queueId, high - LAST_UNITS + 1);
      if (first > 0 && first < second && second < logOffset) low = high - LAST_UNITS;
    }

    return low + firstIndex(high - low, (index) => this.logOffsetOf(topic, queueId, low + index) >= logOffset);
  }

  /** For an offset that may be arbitrary, only a stored checksum justifies the search for damage. */
  private recordAt(offset: number, isTrusted: boolean): Buffer | undefined {
    const { commitLog, checksums, damage, reads } = this.deps;
    const record = this.reader.recordAt(offset);
    if (record !== undefined || !Number.isSafeInteger(offset) || !commitLog.hasFile(offset)) return record;
    const range = isTrusted || checksums.has(offset) ? reads.blocking(() => damage.checkAround(offset)) : undefined;
    if (range === undefined) return undefined;
    throw new StoreError('RECORD_DAMAGED', `the commit log is corrupt from ${range.from} to ${range.to}`, {
      hint: 'try again: an intact replica repairs it',
    });
  }

  indexedRecordAt(physicalOffset: number): Buffer | undefined {
    const record = this.recordAt(physicalOffset, false);
    if (record === undefined) return undefined;
    // These fields are not trusted: they only say where to look for the unit.
    const { topic, queueId, queueOffset, properties } = decodeMessage(record);
    if (this.logOffsetOf(topic, queueId, queueOffset) === physicalOffset) return record;
    // LMQs outlive the topic of their messages.
    const offsets = propertyOf(properties, PROPERTY.lmqOffsets)?.split(',') ?? [];
    const isInLmq = (name: string, at: number): boolean =>
      /^\d{1,15}$/.test(offsets[at] ?? '') && this.logOffsetOf(name, 0, Number(offsets[at])) === physicalOffset;
    return propertyOf(properties, PROPERTY.lmqNames)?.split(',').some(isInLmq) ? record : undefined;
  }

  recordAtTrustedOffset(physicalOffset: number): Buffer | undefined {
    return this.recordAt(physicalOffset, true);
  }

  addToLoad(load: NotCached, physicalOffset: number, size: number): void {
    this.reader.expectGap(Infinity);
    this.reader.addToLoad(load, physicalOffset, size);
  }

  timeOfRecord(physicalOffset: number): number {
    return this.reader.recordAt(physicalOffset) === undefined ? -1 : this.reader.header.storeTimestamp;
  }

  blankAt(physicalOffset: number): Buffer | undefined {
    const { commitLog: log } = this.deps;
    const isWithin = physicalOffset >= log.min && physicalOffset + BLANK_BYTES <= log.writtenEnd;
    if (!Number.isSafeInteger(physicalOffset) || !isWithin || !log.hasFile(physicalOffset)) return undefined;
    const head = Buffer.alloc(BLANK_BYTES);
    log.readInto(head, 0, BLANK_BYTES, physicalOffset);
    const isBlank = head.readInt32BE(4) === MAGIC_BLANK;
    return isBlank && head.readInt32BE(0) === log.fileSize - (physicalOffset % log.fileSize) ? head : undefined;
  }

  keyQuery(
    topic: string,
    key: string,
    maxNum: number,
    begin: number,
    end: number,
    kind?: KeyKind,
  ): () => KeyQueryResult {
    const { index, options, dispatcher } = this.deps;
    const limit = Math.min(maxNum, options.maxMsgsNumBatch);
    return keyQuery(
      index,
      {
        recordAt: (offset) => this.recordAt(offset, false),
        isOfOtherTopic: (offset) => this.isOfOtherTopic(offset, topic),
      },
      topic,
      key,
      limit,
      begin,
      end,
      dispatcher.position,
      kind,
    );
  }

  /** The other queue must confirm it, so that a damaged topic name hides no record. */
  private isOfOtherTopic(offset: number, topic: string): boolean {
    const position = claimedPosition(this.reader, offset);
    return position !== undefined && position[0] !== topic && this.logOffsetOf(...position) === offset;
  }

  queryUnindexed(topic: string, uniqueKey: string, maxNum: number): Buffer[] {
    try {
      this.deps.commitLog.writePending(); // makes this tick's appends readable
    } catch {
      // The log keeps its failure, and the end of the tick reports it to every pending put.
    }
    const offsets = this.unindexedKeys.find(topic, uniqueKey, this.unindexedFrom()).slice(-maxNum);
    const records: Buffer[] = [];
    let bytes = 0;
    for (const offset of offsets.reverse()) {
      const record = this.reader.recordAt(offset);
      if (record === undefined) continue;
      records.unshift(record);
      bytes += record.length;
      if (bytes >= MAX_FOUND_BYTES) break;
    }
    return records;
  }

  private unindexedFrom(): number {
    const { index, dispatcher, commitLog, damage } = this.deps;
    if (index?.isComplete === true) return dispatcher.position;
    const from = dispatcher.position - RECENT_BYTES;
    return from <= commitLog.min ? Math.max(0, commitLog.min) : damage.finder.startBefore(from);
  }

  /** Called after the log is truncated. */
  reset(): void {
    this.timeSearch.reset();
    this.unindexedKeys.reset();
  }
}

function limitsOf({ host, options }: StoreComponents): TransferLimits {
  const memoryBytes = Math.floor((host.machine.totalMemoryBytes * options.accessMessageInMemoryMaxRatio) / 100);
  return { ...options, memoryBytes };
}
