import type { Checkpoint } from '../checkpoint';
import type { CommitLog } from '../log/commit-log';
import { LogScanner } from './scan-log';

/** More files than this are not written during one sync, so the file after such a gap is a stray one. */
const MAX_UNSYNCED_FILES = 1024;

interface UnsyncedFilesDeps {
  readonly log: CommitLog;
  readonly checkpoint: Checkpoint;
  readonly check: ConstructorParameters<typeof LogScanner>[1];
}

/**
 * Call after a power loss. The directory entry of a log file is synced with its first data, so a file that was never
 * synced can be missing while a later one exists. That is the same loss as that of its content. The file is created
 * again with zeros, and recovery ends the log there. A gap in what the checkpoint knows as synced is left as it is.
 * @throws HostError
 */
export function restoreUnsyncedFiles({ log, checkpoint, check }: UnsyncedFilesDeps): void {
  const { series, fileSize } = log;
  const { first, last, starts } = series;
  if (first === undefined || last === undefined || !series.hasGap) return;
  const gap = first + fileSize * starts.findIndex((start, index) => start !== first + index * fileSize);
  const count = (last - gap) / fileSize;
  if (gap < checkpoint.durableEnd || count > MAX_UNSYNCED_FILES) return;
  // A Java broker leaves no durable end mark, only timestamps.
  log.openAt(last + fileSize);
  for (const { start, record } of new LogScanner(log, check).heads()) {
    if (start < gap) break;
    if (record !== undefined && record.storeTimestamp <= checkpoint.safeTimestamp) return;
  }
  series.fillGaps(Array.from({ length: count }, (_, index) => gap + index * fileSize).filter((at) => !series.has(at)));
}
