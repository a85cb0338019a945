import type { Host } from '@batonmq/host';
import { Checkpoint } from '../checkpoint';
import { StoreError } from '../errors';
import { logDirectories, type ResolvedOptions } from '../options';

/**
 * Tells a missing disk from a new store, without writing. Starting without the log would delete the queues and reset the
 * consumer offsets. Retention never deletes the last segment, and truncating the whole log resets the checkpoint.
 * @throws StoreError STORE_CORRUPT
 */
export function rejectMissingLog(
  host: Pick<Host, 'files' | 'checksums'>,
  { storePathRootDir: root, storePathCommitLog }: Pick<ResolvedOptions, 'storePathRootDir' | 'storePathCommitLog'>,
): void {
  const { files } = host;
  const hasSegments = (directory: string): boolean => files.list(directory).some((name) => /^\d{20}$/.test(name));
  if (logDirectories(storePathCommitLog).some(hasSegments) || files.list(`${root}/consumequeue`).length === 0) return;
  const checkpoint = new Checkpoint(host, `${root}/checkpoint`);
  checkpoint.load();
  if (checkpoint.logTimestamp === 0) return;
  throw new StoreError('STORE_CORRUPT', `${storePathCommitLog} has no commit log, but ${root} has its queues`, {
    hint: `mount its disk or correct storePathCommitLog; to start without the messages, delete ${root}/checkpoint`,
  });
}
