import { takesQueueOffset } from '@batonmq/message';
import type { UnitRepair, Verdict } from '../damage/unit-repair';
import { BLANK_UNIT_SIZE, UNIT_BYTES, unitExtPosition, unitPhy, unitSize, unitTagsCode } from '../format/queue-unit';
import { NotCached } from '../loading/not-loaded';
import type { CommitLog } from '../log/commit-log';
import type { ReadableQueue } from '../queue/readable-queue';
import { sameBytes, type Topic } from '../queue/queue-table';
import type { ExtUnits } from '../queue/ext-units';
import { filterBudget, skipCost } from './filter-budget';
import type { GetResult, GetStatus, MessageFilter } from './get-result';
import { MAX_SPAN_BYTES, MAX_SPAN_GAP_BYTES } from './log-span';
import type { RecordReader } from './record-reader';
import { UnitWindows } from './unit-windows';

const MAX_FILTERED_COUNT = 16_384;

export interface TransferLimits {
  readonly maxTransferBytesOnMessageInMemory: number;
  readonly maxTransferCountOnMessageInMemory: number;
  readonly maxTransferBytesOnMessageInDisk: number;
  readonly maxTransferCountOnMessageInDisk: number;
  /** Maximum bytes of queue units scanned per read. */
  readonly maxFilterMessageSize: number;
  /** Records within this distance of the log end are assumed to be in the page cache. */
  readonly memoryBytes: number;
  /** The reader takes batches of any size, so a read that needs a load returns what it has. Default: false. */
  readonly acceptsShortBatches?: boolean;
}

/** Leaves only the caller's count and byte limits. */
const NO_TRANSFER_LIMITS: TransferLimits = {
  maxTransferBytesOnMessageInMemory: Infinity,
  maxTransferCountOnMessageInMemory: Infinity,
  maxTransferBytesOnMessageInDisk: Infinity,
  maxTransferCountOnMessageInDisk: Infinity,
  maxFilterMessageSize: 16_000,
  memoryBytes: Infinity,
};

/** A scan that repeated its batch after each load would never end if the page cache cannot hold all of it. */
export const SCAN_LIMITS: TransferLimits = { ...NO_TRANSFER_LIMITS, acceptsShortBatches: true };

/** How a read goes on after a view. */
type Step = 'more' | 'full' | Extract<Verdict, 'retry' | 'wait'>;

const MAX_BYTES = 128 << 20;
const LEAST_BYTES = 100;
/**
 * A read that needs a load is repeated from its start, so that the page cache does not decide the size of a batch.
 * After this many units it returns what it has instead, which bounds the repeated work.
 */
const MAX_REPEATED_UNITS = 128;

/**
 * Reads the messages of a consume queue, following the table in store-format.md 10.1.
 * @source DefaultMessageStore.getMessage
 */
export class MessageGetter {
  private readonly view = new UnitWindows();
  // State of the current call. Calls are synchronous and never overlap.
  private count = 0;
  private bytes = 0;
  private skippedBytes = 0;
  private next = 0;
  private lastPhy = 0;
  /** The queue offsets of the units in `view`. */
  private viewFrom = 0;
  private viewTo = 0;
  private skipped: GetStatus = 'NO_MATCHED_MESSAGE';
  private hasGap = false;
  /** The records that were read, and then rejected by `matchesMessage`. */
  private rejectedCount = 0;
  private isSpent = filterBudget(undefined);
  /** The tags code of the current unit, if the filter rejects it but its record must confirm that. */
  private doubtedTagsCode: number | undefined;
  private limits = NO_TRANSFER_LIMITS;
  /** The topic that the records must have; undefined for an LMQ. */
  private topic: Topic | undefined;

  constructor(
    private readonly log: CommitLog,
    private readonly reader: RecordReader,
    private readonly extUnits: ExtUnits,
    private readonly unitRepair: UnitRepair,
  ) {}

  get(
    limits: TransferLimits,
    queue: ReadableQueue | undefined,
    topic: Topic | undefined,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    this.limits = limits;
    this.topic = topic;
    this.reader.begin();
    this.count = 0;
    this.bytes = 0;
    this.skippedBytes = 0;
    this.lastPhy = 0;
    this.hasGap = false;
    this.doubtedTagsCode = undefined;
    this.rejectedCount = 0;
    if (queue === undefined) return this.result('NO_MATCHED_LOGIC_QUEUE', 0, 0, 0);
    const { minOffset, maxOffset } = queue;
    if (maxOffset === 0) return this.result('NO_MESSAGE_IN_QUEUE', 0, minOffset, maxOffset);
    if (offset < minOffset) return this.result('OFFSET_TOO_SMALL', minOffset, minOffset, maxOffset);
    if (offset === maxOffset) return this.result('OFFSET_OVERFLOW_ONE', offset, minOffset, maxOffset);
    if (offset > maxOffset) return this.result('OFFSET_OVERFLOW_BADLY', maxOffset, minOffset, maxOffset);
    return this.collect(queue, offset, maxCount, maxBytes, filter);
  }

  private collect(
    queue: ReadableQueue,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    const { minOffset, maxOffset } = queue;
    // A client chooses `maxCount`, and a filter that rejects everything would never reach it.
    const wanted = filter === undefined ? maxCount : Math.min(maxCount, MAX_FILTERED_COUNT);
    const maxUnits = Math.max(Math.ceil(this.limits.maxFilterMessageSize / UNIT_BYTES), wanted);
    const byteLimit = Math.max(LEAST_BYTES, Math.min(maxBytes, MAX_BYTES));

    this.next = offset;
    this.isSpent = filterBudget(filter);
    this.skipped = 'NO_MATCHED_MESSAGE';

    // Without a filter, nearly every unit yields a message.
    let units = queue.view(offset, filter === undefined ? maxCount : maxUnits, this.view);
    if (units === 0 && this.topic === undefined) {
      return this.result('OFFSET_FOUND_NULL', queue.nextFileOffset(offset), minOffset, maxOffset);
    }

    try {
      // A view ends with its queue file, or where the units in memory begin: continue until a limit is reached.
      for (const end = Math.min(maxOffset, offset + maxUnits); this.next < end && this.count < maxCount;) {
        const step = units > 0 ? this.take(queue, units, maxCount, byteLimit, filter) : this.atMissingUnit(queue);
        this.viewTo = 0;
        if (step === 'wait' && this.next === offset) this.skipped = 'DAMAGED';
        if (step === 'wait' || step === 'full') break;
        if (this.count < maxCount) units = queue.view(this.next, end - this.next, this.view);
      }
    } catch (error) {
      if (!(error instanceof NotCached)) throw error;
      const examined = this.next - offset;
      this.addToLoad(error, maxCount, byteLimit, filter);
      const isRepeatable = !error.isThrashing && this.limits.acceptsShortBatches !== true;
      if (examined < (isRepeatable ? MAX_REPEATED_UNITS : 1)) throw error;
    }

    return this.result(this.count > 0 ? 'FOUND' : this.skipped, this.next, minOffset, maxOffset);
  }

  /** Adds to a load the records of the current view that the response can still take, to read them in parallel. */
  private addToLoad(load: NotCached, maxCount: number, byteLimit: number, filter: MessageFilter | undefined): void {
    const { units, at: first } = this.view;
    let { count, bytes } = this;
    // The more records a filter has rejected for their content, the more it is likely to reject.
    let spareCount = 2 * this.rejectedCount;
    let addedCount = 0;
    for (let offset = this.next; offset < this.viewTo && addedCount < MAX_REPEATED_UNITS && !load.isFull; offset++) {
      const at = first + (offset - this.viewFrom) * UNIT_BYTES;
      const phy = unitPhy(units, at);
      const size = unitSize(units, at);
      const isSkipped = offset > this.next && isLikelyRejected(units, at, filter);
      if (size === BLANK_UNIT_SIZE || !this.log.hasFile(phy) || isSkipped) continue;

      if (this.exceedsLimits(count + 1, bytes + size, phy, maxCount, byteLimit)) {
        if (spareCount === 0) return;
        spareCount--;
      }
      this.reader.addToLoad(load, phy, size);
      addedCount++;
      count++;
      bytes += size;
    }
  }

  /** Collects the messages in the current view until a limit is reached, or a unit does not lead to its record. */
  private take(queue: ReadableQueue, count: number, maxCount: number, byteLimit: number, filter?: MessageFilter): Step {
    const { units, at: first } = this.view;
    this.viewFrom = this.next;
    this.viewTo = this.next + count;
    this.reader.expectGap(gapBetween(units, first, Math.min(count, maxCount), filter));

    let spanEnd = 0;
    for (let i = 0; i < count; i++, this.next++) {
      const at = first + i * UNIT_BYTES;
      const phy = unitPhy(units, at);
      const size = unitSize(units, at);
      if (this.exceedsLimits(this.count + 1, this.bytes + size, phy, maxCount, byteLimit)) return 'full';
      if (filter !== undefined && this.isSpent(this.skippedBytes)) return 'full';

      const distance = phy - this.lastPhy;
      this.lastPhy = phy;
      const isUnit = size > 0 && size !== BLANK_UNIT_SIZE;
      if (isUnit && filter !== undefined && this.rejectsUnit(queue, units, at, filter)) {
        this.skipped = 'NO_MATCHED_MESSAGE';
        this.skippedBytes += UNIT_BYTES;
        continue;
      }

      if (isUnit && phy >= spanEnd) spanEnd = this.endOfSpan(at, count - i, maxCount, byteLimit, filter);
      const isRecord = isUnit && this.reader.seekRecord(phy, size, spanEnd);
      const verdict = isRecord && this.isOwn(queue) ? 'serve' : this.unitRepair.judge(queue, this.next);
      if (verdict === 'skip') this.skip();
      else if (verdict === 'serve' && isRecord) this.add(queue, size, distance, filter);
      else return verdict === 'serve' ? this.atStaleCache() : verdict;
    }
    return 'more';
  }

  /**
   * The end of the last record that is worth reading together with that of the unit at `first`. These are the next
   * records that the response can take, as long as each is close to the previous one.
   */
  private endOfSpan(
    first: number,
    unitCount: number,
    maxCount: number,
    byteLimit: number,
    filter?: MessageFilter,
  ): number {
    const { units } = this.view;
    const start = unitPhy(units, first);
    let end = start + unitSize(units, first);
    let count = this.count + 1;
    let bytes = this.bytes + end - start;
    for (let i = 1; i < unitCount; i++) {
      const at = first + i * UNIT_BYTES;
      const phy = unitPhy(units, at);
      const size = unitSize(units, at);
      if (phy < end || phy - end > MAX_SPAN_GAP_BYTES || size <= 0 || phy + size - start > MAX_SPAN_BYTES) break;
      if (this.exceedsLimits(count + 1, bytes + size, phy, maxCount, byteLimit)) break;
      if (isLikelyRejected(units, at, filter)) continue;
      count++;
      bytes += size;
      end = phy + size;
    }
    return end;
  }

  private atMissingUnit(queue: ReadableQueue): Step {
    const verdict = this.unitRepair.judge(queue, this.next);
    if (verdict !== 'skip') return verdict === 'retry' ? verdict : 'wait';
    this.skip();
    this.next++;
    return 'more';
  }

  /** The files are intact, so an earlier read of them was wrong. */
  private atStaleCache(): Step {
    this.view.reset();
    return 'wait';
  }

  private skip(): void {
    this.skipped = 'MESSAGE_WAS_REMOVING';
    this.hasGap = true;
  }

  /**
   * Whether the current record is the next of this queue. Units have no checksum, so one may lead to another record.
   */
  private isOwn({ queueId }: ReadableQueue): boolean {
    const { header, bytes } = this.reader;
    if (!takesQueueOffset(header.sysFlag)) return false;
    if (this.topic === undefined) return true;
    if (header.queueOffset !== this.next || header.queueId !== queueId) return false;
    return sameBytes(this.topic.bytes, bytes, header.topicStart, header.topicEnd);
  }

  /** Whether the filter rejects the unit by a tags code that can be trusted. Otherwise its record decides. */
  private rejectsUnit(queue: ReadableQueue, units: Buffer, at: number, filter: MessageFilter): boolean {
    this.doubtedTagsCode = undefined;
    if (filter.matchesTags === undefined) return false;
    const tagsCode = this.extUnits.tagsCodeOf(queue, units, at);
    if (tagsCode === undefined || filter.matchesTags(tagsCode)) return false;
    // The units of an LMQ have checksums of their own.
    if (this.topic === undefined) return true;
    if (this.topic.tagsCodes.trusts(tagsCode) && this.log.hasFile(unitPhy(units, at))) return true;
    this.doubtedTagsCode = tagsCode;
    return false;
  }

  /** Whether a response is too large with `count` records of `bytes`, the last at `phy`. One record always fits. */
  private exceedsLimits(count: number, bytes: number, phy: number, maxCount: number, byteLimit: number): boolean {
    const { limits } = this;
    if (count === 1) return false;
    if (count > maxCount || bytes > byteLimit) return true;
    if (this.log.writtenEnd - phy <= limits.memoryBytes) {
      return bytes > limits.maxTransferBytesOnMessageInMemory || count > limits.maxTransferCountOnMessageInMemory;
    }
    return bytes > limits.maxTransferBytesOnMessageInDisk || count > limits.maxTransferCountOnMessageInDisk;
  }

  private add(queue: ReadableQueue, size: number, distance: number, filter?: MessageFilter): void {
    const { reader, doubtedTagsCode } = this;
    const tagsCode =
      doubtedTagsCode === undefined ? undefined : this.unitRepair.tagsCodeOf(queue, this.next, reader, doubtedTagsCode);
    if (tagsCode !== undefined) this.topic?.tagsCodes.confirm(tagsCode);
    const isRejected = tagsCode !== undefined && filter?.matchesTags?.(tagsCode) === false;
    if (isRejected || filter?.matchesMessage?.(reader.bytes, reader.start) === false) {
      this.skipped = 'NO_MATCHED_MESSAGE';
      if (!isRejected) this.rejectedCount++;
      this.skippedBytes += skipCost(reader.bytesReadFor(size, distance));
      return;
    }
    reader.take(size);
    this.count++;
    this.bytes += size;
  }

  private result(status: GetStatus, nextBeginOffset: number, minOffset: number, maxOffset: number): GetResult {
    const { count, bytes, skippedBytes, hasGap } = this;
    const chunks = this.reader.finish();
    const release = this.reader.release();
    const suggestPullingFromSlave = this.count > 0 && this.log.writtenEnd - this.lastPhy > this.limits.memoryBytes;
    return {
      status,
      nextBeginOffset,
      minOffset,
      maxOffset,
      chunks,
      release,
      hasGap,
      count,
      bytes,
      skippedBytes,
      suggestPullingFromSlave,
    };
  }
}

/** For planning reads: whether the filter rejects the tags code in a unit. `rejectsUnit` makes the decision. */
function isLikelyRejected(units: Buffer, at: number, filter: MessageFilter | undefined): boolean {
  return (
    filter?.matchesTags !== undefined && unitExtPosition(units, at) < 0 && !filter.matchesTags(unitTagsCode(units, at))
  );
}

/** Average distance in bytes between the records that the filter's tags select; Infinity for fewer than two. */
function gapBetween(units: Buffer, first: number, count: number, filter: MessageFilter | undefined): number {
  const last = first + (count - 1) * UNIT_BYTES;
  let selected = count;
  if (filter?.matchesTags !== undefined) {
    for (let at = first; at <= last; at += UNIT_BYTES) {
      if (isLikelyRejected(units, at, filter)) selected--;
    }
  }
  return selected < 2 ? Infinity : (unitPhy(units, last) - unitPhy(units, first)) / (selected - 1);
}
