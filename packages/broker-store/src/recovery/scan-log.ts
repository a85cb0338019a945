import { RecordHeader, FOUND, type RecordCheck } from '@batonmq/message';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';
import type { FileHead } from './start-file';

const WINDOW_BYTES = 4 << 20;

/**
 * Scans the log record by record. A record is valid if its lengths are consistent, its CRC matches, and its stored
 * physical offset equals its position, which excludes stale records.
 *
 * Property values are not interpreted (`poison-property`).
 */
export class LogScanner {
  readonly header = new RecordHeader();
  readonly cursor: LogCursor;
  /** Records from this offset on may be partly written, and are checked for that too. */
  tornFrom = Infinity;

  constructor(
    private readonly log: CommitLog,
    private readonly check: RecordCheck,
    windowBytes = WINDOW_BYTES,
  ) {
    this.cursor = new LogCursor(log, windowBytes, true);
  }

  /** A scanner with the same checks and another read size. */
  withWindow(bytes: number): LogScanner {
    const scanner = new LogScanner(this.log, this.check, bytes);
    scanner.tornFrom = this.tornFrom;
    return scanner;
  }

  /** @returns the size of the valid record at `offset`, or a `FOUND` value */
  at(offset: number, limit: number): number {
    const { cursor, header } = this;
    const found = cursor.record(offset, header, limit);
    if (found <= 0) return found;
    const holds = header.physicalOffset === offset && this.check.crcMatches(header, cursor.buffer, cursor.at);
    return holds && !(offset >= this.tornFrom && this.check.isTorn(header, cursor.buffer, cursor.at))
      ? found
      : FOUND.bad;
  }

  /** Yields the first record of each file, newest file first. */
  *heads(): Generator<FileHead> {
    const { starts } = this.log.series;
    for (let i = starts.length - 1; i >= 0; i--) {
      const start = starts[i] as number;
      const good = this.at(start, this.log.writtenEnd) > 0;
      const { physicalOffset, storeTimestamp } = this.header;
      yield { start, record: good ? { physicalOffset, storeTimestamp } : undefined };
    }
  }

  /**
   * Scans from `offset` to the first invalid or incomplete record.
   * @param visit called for each record, which is available in `cursor.buffer` and `header`
   * @returns the end of the last valid record, or the end of the file after a blank record
   */
  run(offset: number, limit: number, visit: (size: number) => void): number {
    const { log } = this;
    let position = offset;
    while (position < limit) {
      const found = this.at(position, limit);
      if (found > 0) {
        visit(found);
        position += found;
      } else if (found === FOUND.blank) {
        const end = position + log.fileSize - (position % log.fileSize);
        // On a slave, the blank record may be only partly replicated.
        if (end > limit) break;
        position = end;
        if (!log.hasFile(position)) break;
      } else {
        break;
      }
    }
    return position;
  }
}
