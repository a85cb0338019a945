import { RecordHeader, SYS_FLAG, BLANK_BYTES, FOUND, MAGIC_V1, MAGIC_V2 } from '@batonmq/message';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';
import type { RecordChecksums } from './record-checksums';

const WINDOW_BYTES = 64 << 10;
/** How far a search for the start of a record goes back: twice the default size limit of a message. */
const MAX_BACK_BYTES = 8 << 20;
/** The first bytes of both magic codes, and their position in a record. */
const MAGIC_PREFIX = Buffer.from([0xda, 0xa3, 0x20]);
const MAGIC_AT = 4;
/** Work per event-loop tick. */
const STEP_BYTES = 1 << 20;

/**
 * Verifies records of the written log, and finds their boundaries where damage hides them. All methods throw HostError.
 */
export class RecordFinder {
  /** Describe the record that `sizeAt` found last. */
  readonly header = new RecordHeader();
  readonly cursor: LogCursor;

  constructor(
    private readonly log: CommitLog,
    private readonly checksums: RecordChecksums,
  ) {
    this.cursor = new LogCursor(log, WINDOW_BYTES, true);
  }

  /** @returns the size of the valid record at `offset`, or a `FOUND` value */
  sizeAt(offset: number): number {
    const { cursor, header } = this;
    const found = cursor.record(offset, header, this.log.writtenEnd);
    if (found <= 0) return found;
    const isValid = header.physicalOffset === offset && this.checksums.crcMatches(header, cursor.buffer, cursor.at);
    return isValid ? found : FOUND.bad;
  }

  /** Visits about 1 MiB of records below `limit`, and stops at an invalid one. @returns the offset after them */
  run(from: number, limit: number, visit: (bytes: Buffer, header: RecordHeader) => void): number {
    const { log } = this;
    let at = from;
    while (at < Math.min(limit, from + STEP_BYTES)) {
      const size = this.sizeAt(at);
      if (size > 0) visit(this.cursor.buffer, this.header);
      else if (size !== FOUND.blank) break;
      at = size > 0 ? at + size : log.series.startOf(at) + log.fileSize;
    }
    return at;
  }

  /**
   * Whether the log ends inside the record at `offset`, which is normal on a slave that has received only a part of it.
   * A damaged size field can also point past the end of the log. To tell the two apart, the size is compared with the
   * lengths of the record's parts, as far as the log has them.
   */
  isPartial(offset: number): boolean {
    const { log, cursor } = this;
    if (log.writtenEnd - offset < BLANK_BYTES) return true;
    const numberAt = (position: number, bytes: number): number =>
      cursor.seek(offset + position, bytes) ? cursor.buffer.readUIntBE(cursor.at, bytes) : NaN;
    const size = numberAt(0, 4);
    const magic = numberAt(MAGIC_AT, 4) | 0;
    if ((magic !== MAGIC_V1 && magic !== MAGIC_V2) || offset + size <= log.writtenEnd) return false;
    if ((offset % log.fileSize) + size > log.fileSize) return false;
    const sysFlag = numberAt(36, 4);
    let end = 84 + (sysFlag & SYS_FLAG.bornHostV6 ? 12 : 0) + (sysFlag & SYS_FLAG.storeHostV6 ? 12 : 0);
    // The lengths of the body, the topic and the properties.
    for (const bytes of [4, magic === MAGIC_V1 ? 1 : 2, 2]) {
      if (offset + end + bytes > log.writtenEnd) return true;
      end += bytes + numberAt(end, bytes);
    }
    return end === size;
  }

  /** Start of the first valid record after the invalid one at `offset`; otherwise `limit`, or the end of the file. */
  next(offset: number, limit: number): number {
    const { log, cursor } = this;
    const end = Math.min(limit, log.series.startOf(offset) + log.fileSize);
    // Try the damaged record's own size first. A search for the magic code could stop inside the record's body, where a
    // producer can put bytes that look like a record.
    const claimed = offset + (cursor.seek(offset, 4) ? cursor.buffer.readInt32BE(cursor.at) : 0);
    if (claimed > offset && claimed < end && (this.sizeAt(claimed) > 0 || this.isPartial(claimed))) return claimed;
    for (let from = offset + 1; from < end; from += WINDOW_BYTES) {
      const found = this.candidates(from, Math.min(end, from + WINDOW_BYTES)).find((at) => this.sizeAt(at) > 0);
      if (found !== undefined) return found;
    }
    return end;
  }

  /**
   * The start of a record at or before `offset`, in the same file. A message body can contain bytes that look like a
   * record, so the search prefers a record that has a stored checksum, which a producer cannot forge.
   */
  startBefore(offset: number): number {
    const start = this.log.series.startOf(offset);
    const floor = Math.max(start, offset - MAX_BACK_BYTES);
    const last = (isWanted: (at: number) => boolean): number | undefined => {
      for (let to = offset + 1; to > floor; to -= WINDOW_BYTES) {
        const found = this.candidates(Math.max(floor, to - WINDOW_BYTES), to).findLast(isWanted);
        if (found !== undefined) return found;
      }
      return undefined;
    };
    const certain = last((at) => this.checksums.has(at) && this.sizeAt(at) > 0);
    return certain ?? (floor > start ? last((at) => this.sizeAt(at) > 0) : undefined) ?? start;
  }

  /** Finds the last record that starts before `offset`. @returns its bytes until the next call, unless it is invalid */
  recordBefore(offset: number): Buffer | undefined {
    const { log, cursor } = this;
    if (offset > log.writtenEnd || !log.hasFile(offset - 1)) return undefined;
    cursor.reset();
    let at = this.startBefore(offset - 1);
    for (let size = this.sizeAt(at); size > 0; at += size, size = this.sizeAt(at)) {
      if (at + size < offset && this.sizeAt(at + size) !== FOUND.blank) continue;
      return cursor.seek(at, size) ? cursor.buffer.subarray(cursor.at, cursor.at + size) : undefined;
    }
    return undefined;
  }

  /** The offsets in `[from, to)` that have a magic code where a record would. */
  private candidates(from: number, to: number): number[] {
    const buffer = Buffer.allocUnsafeSlow(to - from + MAGIC_AT + MAGIC_PREFIX.length - 1);
    const bytes = buffer.subarray(0, this.log.readInto(buffer, 0, buffer.length, from));
    const found: number[] = [];
    for (let at = bytes.indexOf(MAGIC_PREFIX, MAGIC_AT); at >= 0; at = bytes.indexOf(MAGIC_PREFIX, at + 1)) {
      found.push(from + at - MAGIC_AT);
    }
    return found;
  }
}
