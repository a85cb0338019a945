import type { Checkpoint } from '../checkpoint';
import type { CommitLog } from '../log/commit-log';
import { LogScanner } from './scan-log';

/**
 * No broker writes this many files during one sync. A larger gap has another cause, such as a stray file in the
 * directory.
 */
const MAX_UNSYNCED_FILES = 1024;

interface UnsyncedFilesDeps {
  readonly log: CommitLog;
  readonly checkpoint: Pick<Checkpoint, 'durableEnd' | 'safeTimestamp'>;
  readonly check: ConstructorParameters<typeof LogScanner>[1];
}

/**
 * The start offsets of the log files that a power loss has removed before their first sync. Call it after a power loss.
 *
 * A file's directory entry is synced together with its first data, so an unsynced file can be missing while a later one
 * exists. Recovery would take that gap for damage, and might refuse to start, although only unsynced data is lost. So
 * recovery creates the file again with zeros, and ends the log there. A gap in data that the checkpoint knows as
 * synced is real damage, and is left as it is.
 * @throws HostError
 */
export function unsyncedFiles({ log, checkpoint, check }: UnsyncedFilesDeps): number[] {
  const { series, fileSize } = log;
  const { first, last, starts } = series;
  if (first === undefined || last === undefined || !series.hasGap) return [];
  const gap = first + fileSize * starts.findIndex((start, index) => start !== first + index * fileSize);
  const count = (last - gap) / fileSize;
  if (gap < checkpoint.durableEnd || count > MAX_UNSYNCED_FILES) return [];
  // A Java broker writes no durable end mark, so also check the checkpoint's timestamps. If a file after the gap was
  // synced, the missing file had been synced too.
  log.openAt(last + fileSize);
  for (const { start, record } of new LogScanner(log, check).heads()) {
    if (start < gap) break;
    if (record !== undefined && record.storeTimestamp <= checkpoint.safeTimestamp) return [];
  }
  return Array.from({ length: count }, (_, index) => gap + index * fileSize).filter((at) => !series.has(at));
}
