import type { MessageFilter } from '@batonmq/broker-store';
import { filterBudget, skipCost, type Block, endOf, type Run } from '@batonmq/broker-store/internals';
import { RecordHeader, PropertyOffsets } from '@batonmq/message';

/** Records examined per read, as in the local store. */
const MAX_EXAMINED = 800;

const header = new RecordHeader();
const properties = new PropertyOffsets();

/** Collects the messages of one read from consecutive runs. */
export class BlockRead {
  readonly messages: Buffer[] = [];
  count = 0;
  bytes = 0;
  skippedBytes = 0;
  private examined = 0;
  private readonly isSpent: (skippedBytes: number) => boolean;

  /** @param next the queue offset to continue at */
  constructor(
    public next: number,
    private readonly maxCount: number,
    private readonly maxBytes: number,
    private readonly filter: MessageFilter | undefined,
  ) {
    this.isSpent = filterBudget(filter);
  }

  /**
   * Takes messages from the run that contains `next`. Inner batches are returned whole.
   * @returns whether it reached the end of the run and has room for more
   */
  take(run: Run, block: Block, isLmq: boolean): boolean {
    const first = isLmq ? block.indexOfLogOffset(run.logOffset) : block.indexOfQueueOffset(this.next);
    const last = isLmq ? first : block.length - 1;

    // Adjacent matches share a buffer, because each buffer is a write to the socket.
    let from = first;
    let index = first;
    for (; index <= last && !this.isSpent(this.skippedBytes); index++) {
      const size = block.sizeOf(index);
      const end = index === last ? endOf(run) : block.queueOffsetOf(index + 1);
      const count = isLmq ? 1 : end - block.queueOffsetOf(index);
      const isFull = this.count + count > this.maxCount || this.bytes + size > this.maxBytes;
      if ((this.count > 0 && isFull) || this.examined++ >= Math.max(MAX_EXAMINED, this.maxCount)) break;

      this.next = end;
      if (this.filter === undefined || this.matches(block.record(index))) {
        this.count += count;
        this.bytes += size;
      } else {
        if (from < index) this.messages.push(block.range(from, index));
        from = index + 1;
        this.skippedBytes += skipCost(size);
      }
    }

    if (from < index) this.messages.push(block.range(from, index));
    return index > last && this.count < this.maxCount;
  }

  private matches(record: Buffer): boolean {
    const { filter } = this;
    if (filter?.matchesTags !== undefined) {
      header.read(record, 0, record.length);
      properties.scan(record, header.propertiesStart, header.propertiesEnd);
      if (!filter.matchesTags(properties.tagsCode(record))) return false;
    }
    return filter?.matchesMessage?.(record, 0) !== false;
  }
}
