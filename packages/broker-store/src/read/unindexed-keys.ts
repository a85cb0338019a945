import type { Checksums } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import { PROPERTY, propertyOf, RecordHeader, FOUND } from '@batonmq/message';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';

const WINDOW_BYTES = 64 << 10;
/** V8 hashes a string of over 16,383 characters by its length alone, so longer keys are replaced by a digest. */
const MAX_KEY_LENGTH = 1024;

/**
 * Finds records by UNIQ_KEY at the end of the log, which the key index does not cover.
 * It reads that part on demand, each record once, so appends cost nothing extra.
 */
export class UnindexedKeys {
  /** Physical offsets by topic and UNIQ_KEY, oldest first. */
  private readonly offsets = new ChurnMap<string, number[]>();
  private readonly header = new RecordHeader();
  private readonly cursor: LogCursor;
  private scannedTo = 0;

  constructor(
    private readonly log: CommitLog,
    private readonly checksums: Pick<Checksums, 'md5'>,
  ) {
    this.cursor = new LogCursor(log, WINDOW_BYTES, true);
  }

  /** @returns the physical offsets of the written records, from the one at `from` on, that have this key */
  find(topic: string, key: string, from: number): number[] {
    this.forgetBelow(from);
    this.scanFrom(Math.max(this.scannedTo, from));
    return this.offsets.get(this.keyOf(topic, key))?.filter((offset) => offset >= from) ?? [];
  }

  /** Called after the log is truncated. */
  reset(): void {
    this.offsets.clear();
    this.cursor.reset();
    this.scannedTo = 0;
  }

  private keyOf(topic: string, key: string): string {
    if (key.length <= MAX_KEY_LENGTH) return `${topic}#${key}`;
    return `${topic}\x02${this.checksums.md5(Buffer.from(key)).toString('hex')}`;
  }

  private forgetBelow(from: number): void {
    for (const [key, offsets] of this.offsets) {
      if ((offsets[0] as number) >= from) return;
      // Not moved for each record: deleting and setting one key of a large Map many times takes quadratic time.
      this.offsets.delete(key);
      const rest = offsets.filter((offset) => offset >= from);
      if (rest.length > 0) this.offsets.set(key, rest);
    }
  }

  private scanFrom(start: number): void {
    const { log, cursor, header, offsets } = this;
    for (this.scannedTo = start; this.scannedTo < log.writtenEnd;) {
      const at = this.scannedTo;
      const found = cursor.record(at, header, log.writtenEnd);
      if (found === FOUND.blank) {
        this.scannedTo += log.fileSize - (at % log.fileSize);
        continue;
      }
      if (found <= 0) return;
      this.scannedTo += found;
      const properties = cursor.buffer.toString('utf8', header.propertiesStart, header.propertiesEnd);
      const uniqueKey = propertyOf(properties, PROPERTY.uniqueKey);
      if (uniqueKey === undefined) continue;
      const key = this.keyOf(cursor.buffer.toString('utf8', header.topicStart, header.topicEnd), uniqueKey);
      const earlier = offsets.get(key) ?? [];
      earlier.push(at);
      offsets.set(key, earlier);
    }
  }
}
