import { firstIndex } from '@batonmq/host/internals';
import { readInt64, storeTimestampPosition } from '@batonmq/message';

const QUEUE_OFFSET_AT = 20;
const LOG_OFFSET_AT = 28;
const SYS_FLAG_AT = 36;

export const logOffsetOf = (record: Buffer): number => readInt64(record, LOG_OFFSET_AT);

export const storeTimestampOf = (record: Buffer): number =>
  readInt64(record, storeTimestampPosition(record.readInt32BE(SYS_FLAG_AT)));

/** The records of one queue in one chunk, unchanged and in log order. */
export class Block {
  /** The position of each record in `bytes`, followed by the end of the last. */
  readonly starts: Uint32Array;

  /** @param bytes a verified frame's payload */
  constructor(readonly bytes: Buffer) {
    const starts = [0];
    for (let at = 0; at < bytes.length;) {
      at += bytes.readInt32BE(at);
      starts.push(at);
    }
    this.starts = Uint32Array.from(starts);
  }

  get length(): number {
    return this.starts.length - 1;
  }

  record(index: number): Buffer {
    return this.range(index, index + 1);
  }

  /** The records from index `from` up to `to`, as one buffer. */
  range(from: number, to: number): Buffer {
    return this.bytes.subarray(this.starts[from], this.starts[to]);
  }

  sizeOf(index: number): number {
    return (this.starts[index + 1] as number) - (this.starts[index] as number);
  }

  records(): Buffer[] {
    return Array.from({ length: this.length }, (_, index) => this.record(index));
  }

  /** The index of the record that contains a queue offset. */
  indexOfQueueOffset(queueOffset: number): number {
    return this.lastAtMost(QUEUE_OFFSET_AT, queueOffset);
  }

  /** The index of the last record that starts at or before a commit log offset; 0 if there is none. */
  indexOfLogOffset(logOffset: number): number {
    return this.lastAtMost(LOG_OFFSET_AT, logOffset);
  }

  queueOffsetOf(index: number): number {
    return readInt64(this.bytes, (this.starts[index] as number) + QUEUE_OFFSET_AT);
  }

  private lastAtMost(field: number, value: number): number {
    const isAbove = (index: number): boolean => readInt64(this.bytes, (this.starts[index] as number) + field) > value;
    return Math.max(0, firstIndex(this.length, isAbove) - 1);
  }
}
