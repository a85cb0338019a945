import { RecordHeader, BLANK_BYTES, FOUND, readInt64, type RecordCheck } from '@batonmq/message';
import { StoreError } from '../errors';
import { formatOfMark } from '../format/system-mark';
import type { CommitLog } from '../log/commit-log';
import type { StoreFormat } from '../store/store-format';

/** `preparedTransactionOffset` and the body's length precede the body. */
const MARK_BEFORE_BODY = 12;

/**
 * Validates replicated bytes before a slave appends them. Otherwise the slave could acknowledge a record that was
 * damaged on the master or in transit, or has a newer format, and would count as a copy of a message that it cannot
 * read.
 */
export class AppendCheck {
  private readonly header = new RecordHeader();
  /** Start of the first record that is not validated yet, provided that the log ends at `end`. */
  private next = 0;
  private end = -1;
  /** Reused for joined records. A new buffer for each large message would cause frequent full garbage collections. */
  private scratch = Buffer.alloc(0);

  /** @param endOfWholeRecords finds `next` after the log has changed in another way */
  constructor(
    private readonly log: CommitLog,
    private readonly check: RecordCheck,
    private readonly format: StoreFormat,
    private readonly endOfWholeRecords: () => number,
  ) {}

  /**
   * Validates the records that `bytes` complete.
   * @param offset the end of the log
   * @returns the range of the records that begin in `bytes`; the last one may end beyond them
   * @throws StoreError INVALID_RECORD, FORMAT_UNKNOWN; HostError
   */
  verify(offset: number, bytes: Buffer): { from: number; to: number } {
    const { log, header } = this;
    const end = offset + bytes.length;
    let at = offset === this.end ? this.next : offset === log.min ? offset : this.endOfWholeRecords();
    const begun = { from: end, to: end };

    while (at + BLANK_BYTES <= end) {
      const left = log.fileSize - (at % log.fileSize);
      let [buffer, start] = at < offset ? [this.joined(at, BLANK_BYTES, offset, bytes), 0] : [bytes, at - offset];
      const found = header.read(buffer, start, BLANK_BYTES);
      const size = buffer.readInt32BE(start);
      if (found === FOUND.blank ? size !== left : found === FOUND.bad || size + BLANK_BYTES > left) {
        throw invalid(at, `it has ${size} bytes, and ${left} are left in the file`);
      }

      if (found !== FOUND.blank) {
        if (at >= offset) {
          begun.from = Math.min(begun.from, at);
          begun.to = at + size;
        }

        if (at + size > end) break;
        if (at < offset) {
          buffer = this.joined(at, size, offset, bytes);
          start = 0;
        }

        if (this.check.size(header, buffer, start, size, at) !== size) throw invalid(at, 'its checks fail');
        const format = formatOfMark(readInt64(buffer, header.bodyStart - MARK_BEFORE_BODY));
        if (format > this.format.written) this.format.accept(format, `the replicated record at ${at}`);
      }
      at += size;
    }

    this.next = at;
    this.end = end;
    return begun;
  }

  /** Call after a truncation. */
  reset(): void {
    this.end = -1;
  }

  /** `size` bytes from `at`, which is in the log, on into `bytes`. Valid until the next call. */
  private joined(at: number, size: number, offset: number, bytes: Buffer): Buffer {
    if (this.scratch.length < size) this.scratch = Buffer.allocUnsafeSlow(size);
    const whole = this.scratch.subarray(0, size);
    const inLog = Math.min(size, offset - at);
    for (let done = 0; done < inLog;) {
      const part = this.log.borrow(at + done, inLog - done);
      if (part === undefined) throw invalid(at, 'its start cannot be read back');
      done += part.bytes.copy(whole, done);
      part.release?.();
    }
    bytes.copy(whole, inLog);
    return whole;
  }
}

function invalid(offset: number, reason: string): StoreError {
  return new StoreError('INVALID_RECORD', `the replicated record at ${offset} is invalid: ${reason}`, {
    hint: "the master's log is damaged there, or its mappedFileSizeCommitLog differs",
  });
}
