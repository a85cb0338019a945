import type { Files } from '@batonmq/host';
import type { RecordCheck } from '@batonmq/message';
import { StoreError } from '../errors';
import { LogScanner } from '../recovery/scan-log';
import type { CommitLog } from './commit-log';

const PAGE_BYTES = 4096;
const CHUNK_BYTES = 1 << 20;
/** Step size when searching for the start of the tail cache. */
const STEP_BYTES = 1024;
/** Free space required after the log end before writes resume. */
const PROBE_BYTES = 256 << 10;

/**
 * Recovers from a failed write or sync without a restart. After a failed sync the kernel may mark pages clean without
 * writing them, so neither the page cache nor a later sync can be trusted (`sync-error-swallowed`). Every byte since
 * the last successful sync is therefore rewritten, from the tail cache or from validated records in the file, and
 * synced through new handles.
 */
export class LogRepair {
  private readonly scanner: LogScanner;

  constructor(
    private readonly files: Files,
    private readonly log: CommitLog,
    check: RecordCheck,
  ) {
    this.scanner = new LogScanner(log, check);
  }

  /**
   * Rewrites [from, writtenEnd), zeroes the rest of the file, and syncs.
   * @param from the end of the last successful sync
   * @throws HostError if the disk still fails
   * @throws StoreError STORE_CORRUPT if data was lost, which requires a restart
   */
  async run(from: number): Promise<void> {
    const { log } = this;
    const { series, writtenEnd: end } = log;
    if (series.first === undefined) return;
    this.check(from, end);
    const touched = new Set<number>();
    for (let at = from - (from % PAGE_BYTES); at < end;) at += this.rewrite(Math.max(at, series.first), end, touched);
    this.zeroTail(end, touched);
    for (const start of touched) await series.syncFile(start);
    if (this.files.stat(series.directory) !== undefined) await series.syncDirectories();
  }

  /** Verifies that the data no longer in the tail cache consists of valid records. */
  private check(from: number, end: number): void {
    const { log, scanner } = this;
    let at = from;
    for (let segment = log.cached(at); at < end && segment === undefined; segment = log.cached(at)) {
      at = Math.min(end, at + STEP_BYTES);
    }
    if (at === from) return;
    scanner.cursor.reset();
    const start = this.recordStart(from);
    scanner.tornFrom = start;
    const good = scanner.run(start, end, () => {});
    scanner.tornFrom = Infinity;
    if (good < at) {
      throw new StoreError('STORE_CORRUPT', `written bytes from ${good} on cannot be read back after the failed sync`);
    }
  }

  /** Start of the record that contains `offset`. On a slave, a sync can end inside a record. */
  private recordStart(offset: number): number {
    const { log, scanner } = this;
    const begin = Math.max(log.series.startOf(offset), log.min);
    let start = begin;
    for (let at = begin; at <= offset && at < log.writtenEnd;) {
      start = at;
      const found = scanner.at(at, log.writtenEnd);
      if (found <= 0) break;
      at += found;
    }
    return start;
  }

  /** @returns bytes written again */
  private rewrite(at: number, end: number, touched: Set<number>): number {
    const { log } = this;
    const bytes = log.read(at, Math.min(CHUNK_BYTES, end - at));
    if (bytes === undefined) throw new StoreError('STORE_CORRUPT', `written bytes at ${at} cannot be read back`);
    log.series.write(bytes, 0, bytes.length, at);
    touched.add(log.series.startOf(at));
    return bytes.length;
  }

  /** Clears any partial write. Writing the zeros also verifies that the disk has free space. */
  private zeroTail(end: number, touched: Set<number>): void {
    const { series } = this.log;
    // At most one file lies beyond the written end, so the deletions need no order.
    series.truncate(end, end === series.first);
    if (series.last === undefined || series.last + series.fileSize <= end) return;
    const probe = Buffer.alloc(Math.min(PROBE_BYTES, series.last + series.fileSize - end));
    series.write(probe, 0, probe.length, end);
    touched.add(series.last);
  }
}
