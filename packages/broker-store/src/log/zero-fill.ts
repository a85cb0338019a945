import { codeOf } from '@batonmq/host';
import type { FileSeries } from '../file-series';
import { PAGE_BYTES } from '../loading/not-loaded';

/** Keep the zeros ahead of the log below `SLACK_BYTES` of tail-backup.ts, or each recovery reads the whole file. */
const STEP_BYTES = 256 << 10;
/** For a larger sync, writing each block twice costs more than allocating it. */
const MAX_SYNC_BYTES = 32 << 10;

/**
 * Writes zeros ahead of the log's end. The files are sparse, so a sync of new blocks must also commit their allocation,
 * which takes further disk writes, one after the other. Here, one sync allocates the blocks for many later ones. The
 * content does not change, because the rest of a file is always zero.
 */
export class ZeroFill {
  private zeros: Buffer | undefined;
  private filledEnd = 0;
  private removals = 0;

  constructor(private readonly log: { readonly series: FileSeries; readonly writtenEnd: number }) {}

  /** Call before a sync of `unsyncedBytes`, which then includes the zeros. @throws HostError */
  extend(unsyncedBytes: number): void {
    const { series, writtenEnd } = this.log;
    // A truncation frees the blocks.
    if (this.removals !== series.removals) this.filledEnd = 0;
    this.removals = series.removals;

    const from = Math.max(this.filledEnd, writtenEnd);
    const fileEnd = Math.ceil(writtenEnd / series.fileSize) * series.fileSize;
    if (unsyncedBytes > MAX_SYNC_BYTES || from - writtenEnd >= MAX_SYNC_BYTES || from >= fileEnd) return;

    this.filledEnd = Math.min(from + STEP_BYTES, fileEnd);
    this.zeros ??= Buffer.alloc(STEP_BYTES);
    try {
      series.write(this.zeros, 0, this.filledEnd - from, from);
    } catch (error) {
      // The remaining space may still be enough for the records.
      if (codeOf(error) !== 'DISK_FULL') throw error;
    }
  }

  /**
   * Call before a write that ends at `end`. The kernel may have evicted the zeros, and would then read a page back
   * before it changes a part of it, while the event loop waits. It does not read a page that is written whole.
   * @throws HostError
   */
  cacheLastPage(end: number): void {
    const { series, writtenEnd } = this.log;
    const page = end - ((end % series.fileSize) % PAGE_BYTES);
    if (this.zeros === undefined || page === end || page < writtenEnd || page >= this.filledEnd) return;
    series.write(this.zeros, 0, Math.min(PAGE_BYTES, series.startOf(page) + series.fileSize - page), page);
  }
}
