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
    const end = offset + bytes.length;
    const begun = { from: end, to: end };
    let at = this.firstUnverified(offset);

    while (at + BLANK_BYTES <= end) {
      const size = this.verifySize(at, offset, bytes);
      if (size === FOUND.blank) {
        at += this.leftInFile(at);
        continue;
      }

      if (at >= offset) {
        begun.from = Math.min(begun.from, at);
        begun.to = at + size;
      }
      // A later call completes this record.
      if (at + size > end) break;

      this.verifyRecord(at, size, offset, bytes);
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

  /** Where the first record starts that has not been validated, in a log that ends at `logEnd`. */
  private firstUnverified(logEnd: number): number {
    if (logEnd === this.end) return this.next;
    const isEmpty = logEnd === this.log.min;
    return isEmpty ? logEnd : this.endOfWholeRecords();
  }

  private leftInFile(at: number): number {
    return this.log.fileSize - (at % this.log.fileSize);
  }

  /**
   * Validates the first bytes of the record at `at`, which hold its size and its magic code.
   * @returns the size, or `FOUND.blank` for the blank record that ends a file
   */
  private verifySize(at: number, offset: number, bytes: Buffer): number {
    const beginsInLog = at < offset;
    const buffer = beginsInLog ? this.joined(at, BLANK_BYTES, offset, bytes) : bytes;
    const start = beginsInLog ? 0 : at - offset;
    const found = this.header.read(buffer, start, BLANK_BYTES);
    const size = buffer.readInt32BE(start);
    const left = this.leftInFile(at);

    // A blank record fills the rest of its file, and every message leaves room for one.
    if (found === FOUND.blank && size === left) return FOUND.blank;
    const isMessage = found !== FOUND.blank && found !== FOUND.bad;
    if (isMessage && size + BLANK_BYTES <= left) return size;
    throw invalid(at, `it has ${size} bytes, and ${left} are left in the file`);
  }

  /** Validates a message that ends within `bytes`, and its format. */
  private verifyRecord(at: number, size: number, offset: number, bytes: Buffer): void {
    const beginsInLog = at < offset;
    const buffer = beginsInLog ? this.joined(at, size, offset, bytes) : bytes;
    const start = beginsInLog ? 0 : at - offset;
    if (this.check.size(this.header, buffer, start, size, at) !== size) throw invalid(at, 'its checks fail');

    const format = formatOfMark(readInt64(buffer, this.header.bodyStart - MARK_BEFORE_BODY));
    if (format > this.format.written) this.format.accept(format, `the replicated record at ${at}`);
  }

  /** `size` bytes from `at`, which is in the log, on into `bytes`. Valid until the next call. */
  private joined(at: number, size: number, offset: number, bytes: Buffer): Buffer {
    if (this.scratch.length < size) this.scratch = Buffer.allocUnsafeSlow(size);
    const whole = this.scratch.subarray(0, size);
    const inLog = Math.min(size, offset - at);
    for (let done = 0; done < inLog;) {
      const count = this.log.copyAppended(whole, done, at + done, inLog - done);
      if (count === 0) throw invalid(at, 'its start cannot be read back');
      done += count;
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
