import { extTagsCode } from '../format/ext-unit';
import { BLANK_UNIT_SIZE, UNIT_BYTES, unitExtPosition, unitPhy, unitSize, unitTagsCode } from '../format/queue-unit';
import type { CommitLog } from '../log/commit-log';
import type { ReadableQueue } from '../queue/readable-queue';
import type { ExtUnits } from '../queue/ext-units';
import type { GetResult, GetStatus, MessageFilter } from './get-result';
import type { RecordReader } from './record-reader';
import { UnitWindows } from './unit-windows';

export interface TransferLimits {
  readonly maxTransferBytesOnMessageInMemory: number;
  readonly maxTransferCountOnMessageInMemory: number;
  readonly maxTransferBytesOnMessageInDisk: number;
  readonly maxTransferCountOnMessageInDisk: number;
  /** Maximum bytes of queue units scanned per read. */
  readonly maxFilterMessageSize: number;
  /** Records within this distance of the log end are assumed to be in the page cache. */
  readonly memoryBytes: number;
}

/** Leaves only the caller's count and byte limits. */
export const NO_TRANSFER_LIMITS: TransferLimits = {
  maxTransferBytesOnMessageInMemory: Infinity,
  maxTransferCountOnMessageInMemory: Infinity,
  maxTransferBytesOnMessageInDisk: Infinity,
  maxTransferCountOnMessageInDisk: Infinity,
  maxFilterMessageSize: 16_000,
  memoryBytes: Infinity,
};

const MAX_BYTES = 128 << 20;
const LEAST_BYTES = 100;

/**
 * Reads the messages of a consume queue, following the table in store-format.md 10.1.
 * @source DefaultMessageStore.getMessage
 */
export class MessageGetter {
  private readonly view = new UnitWindows();
  // State of the current call. Calls are synchronous and never overlap.
  private count = 0;
  private bytes = 0;
  private next = 0;
  private lastPhy = 0;
  private skipped: GetStatus = 'NO_MATCHED_MESSAGE';
  private hasGap = false;
  private limits = NO_TRANSFER_LIMITS;

  constructor(
    private readonly log: CommitLog,
    private readonly reader: RecordReader,
    private readonly extUnits: ExtUnits,
  ) {}

  get(
    limits: TransferLimits,
    queue: ReadableQueue | undefined,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    this.limits = limits;
    this.reader.begin();
    this.count = this.bytes = this.lastPhy = 0;
    this.hasGap = false;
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
    const maxUnits = Math.max(Math.ceil(this.limits.maxFilterMessageSize / UNIT_BYTES), maxCount);
    const byteLimit = Math.max(LEAST_BYTES, Math.min(maxBytes, MAX_BYTES));
    this.next = offset;
    this.skipped = 'NO_MATCHED_MESSAGE';
    // Without a filter, nearly every unit yields a message.
    let units = queue.view(offset, filter === undefined ? maxCount : maxUnits, this.view);
    if (units === 0) return this.result('OFFSET_FOUND_NULL', queue.nextFileOffset(offset), minOffset, maxOffset);
    // A view ends with its queue file, or where the units in memory begin: continue until a limit is reached.
    while (units > 0) {
      const viewEnd = this.next + units;
      this.take(queue, units, maxCount, byteLimit, filter);
      if (this.next < viewEnd || this.count >= maxCount) break;
      units = queue.view(this.next, maxUnits - (this.next - offset), this.view);
    }
    return this.result(this.count > 0 ? 'FOUND' : this.skipped, this.next, minOffset, maxOffset);
  }

  /** Collects the messages in the current view until a limit is reached. */
  private take(queue: ReadableQueue, count: number, maxCount: number, byteLimit: number, filter?: MessageFilter): void {
    const { units, at: first } = this.view;
    let holeEnd = 0;
    this.reader.expectGap(gapBetween(units, first, Math.min(count, maxCount)));
    for (let i = 0; i < count; i++) {
      const at = first + i * UNIT_BYTES;
      const phy = unitPhy(units, at);
      const size = unitSize(units, at);
      if (this.count > 0 && this.isFull(phy, size, maxCount, byteLimit)) return;
      this.next++;
      this.lastPhy = phy;
      if ((phy === 0 && size === BLANK_UNIT_SIZE) || phy < holeEnd) {
        this.skipped = 'MESSAGE_WAS_REMOVING';
        this.hasGap = true;
      } else if (filter !== undefined && !this.matchesUnit(queue, units, at, filter)) {
        this.skipped = 'NO_MATCHED_MESSAGE';
      } else if (this.add(phy, size, filter)) {
        holeEnd = 0;
      } else if (this.skipped === 'MESSAGE_WAS_REMOVING') {
        // Skip ahead only over expired data. Any other bad unit is corrupt, and the following ones may be valid.
        holeEnd = phy < this.log.min ? this.log.min : 0;
      }
    }
  }

  private matchesUnit(queue: ReadableQueue, units: Buffer, at: number, filter: MessageFilter): boolean {
    const { extUnits } = this;
    if (filter.matchesTags === undefined) return true;
    const position = unitExtPosition(units, at);
    if (position < 0) return filter.matchesTags(unitTagsCode(units, at));
    if (!extUnits.find(queue.topic, queue.queueId, position)) return true;
    return filter.matchesTags(extTagsCode(extUnits.bytes, extUnits.at));
  }

  private isFull(phy: number, size: number, maxCount: number, byteLimit: number): boolean {
    const { limits } = this;
    const bytes = this.bytes + size;
    if (this.count + 1 > maxCount || bytes > byteLimit) return true;
    if (this.log.writtenEnd - phy <= limits.memoryBytes) {
      return bytes > limits.maxTransferBytesOnMessageInMemory || this.count >= limits.maxTransferCountOnMessageInMemory;
    }
    return bytes > limits.maxTransferBytesOnMessageInDisk || this.count >= limits.maxTransferCountOnMessageInDisk;
  }

  private add(phy: number, size: number, filter?: MessageFilter): boolean {
    const { reader } = this;
    if (!reader.seek(phy, size) || !reader.headerMatches(phy, size)) {
      this.skipped = 'MESSAGE_WAS_REMOVING';
      this.hasGap = true;
      return false;
    }
    if (filter?.matchesMessage !== undefined && !filter.matchesMessage(reader.bytes, reader.start)) {
      this.skipped = 'NO_MATCHED_MESSAGE';
      return false;
    }
    reader.take(size);
    this.count++;
    this.bytes += size;
    return true;
  }

  private result(status: GetStatus, nextBeginOffset: number, minOffset: number, maxOffset: number): GetResult {
    const { count, bytes, hasGap } = this;
    const messages = this.reader.finish();
    const release = this.reader.release();
    const suggestPullingFromSlave = this.count > 0 && this.log.writtenEnd - this.lastPhy > this.limits.memoryBytes;
    return {
      status,
      nextBeginOffset,
      minOffset,
      maxOffset,
      messages,
      release,
      hasGap,
      count,
      bytes,
      suggestPullingFromSlave,
    };
  }
}

/** Average distance in bytes between the records; Infinity for fewer than two. */
function gapBetween(units: Buffer, at: number, count: number): number {
  if (count < 2) return Infinity;
  return (unitPhy(units, at + (count - 1) * UNIT_BYTES) - unitPhy(units, at)) / (count - 1);
}
