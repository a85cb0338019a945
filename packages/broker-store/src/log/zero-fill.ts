import { codeOf } from '@batonmq/host';
import type { CommitLog } from './commit-log';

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

  constructor(private readonly log: Pick<CommitLog, 'series' | 'writtenEnd'>) {}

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
}
