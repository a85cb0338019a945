import { FOUND } from '@batonmq/message';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { BorrowedBytes, CommitLog } from '../log/commit-log';
import type { LogDamage } from './log-damage';

/**
 * The number of sequential readers, such as slaves that catch up, whose position is remembered. Beyond that, a reader
 * only loses time, because its next read must search for the start of a record again.
 */
const MAX_READERS = 32;

/**
 * Reads byte ranges of the log for replication and uploads. Records that come from disk are verified, and a read ends
 * before a damaged one. Otherwise the damage would spread to slaves and to the archive.
 */
export class VerifiedReads {
  /** For the offset at which a read ended: the end of the record that contains it. */
  private readonly verifiedTo = new LRUCache<number, number>({ max: MAX_READERS });

  constructor(
    private readonly log: CommitLog,
    private readonly damage: LogDamage,
  ) {}

  /** See `CommitLog.borrow`. @returns undefined also at a damaged record @throws HostError */
  borrow(offset: number, maxBytes: number): BorrowedBytes | undefined {
    const { log, verifiedTo } = this;
    const isOnDisk = offset < log.writtenEnd && log.hasFile(offset) && log.cached(offset) === undefined;
    if (!isOnDisk) return log.borrow(offset, maxBytes);
    const end = Math.min(offset + maxBytes, log.writtenEnd, log.series.startOf(offset) + log.fileSize);
    const valid = this.verify(offset, end);
    verifiedTo.delete(offset);
    if (valid >= end) verifiedTo.set(end, valid);
    return log.borrow(offset, Math.min(end, valid) - offset);
  }

  /** Call after the log has changed. */
  reset(): void {
    this.verifiedTo.clear();
  }

  /** @returns the end of the valid records from `offset` on, as soon as it reaches `end` */
  private verify(offset: number, end: number): number {
    const { log, damage } = this;
    const { finder } = damage;
    finder.cursor.reset();
    let at = this.verifiedTo.get(offset) ?? finder.startBefore(offset);
    while (at < end) {
      // Stop where the tail cache begins. The finder would verify the cached copy of these records, while this read
      // returns the bytes from the file, which might be damaged.
      if (at > offset && log.cached(at) !== undefined) return at;
      const size = finder.sizeAt(at);
      if (size === FOUND.blank) return log.series.startOf(at) + log.fileSize;
      const range = size > 0 ? undefined : damage.checkRecord(at);
      if (size <= 0 && (range === undefined || range.to > offset)) return at;
      at = range?.to ?? at + size;
    }
    return at;
  }
}
