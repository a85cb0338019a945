import type { FileSeries } from '../file-series';

/** The topic directory, `consumequeue` or `batchconsumequeue`, and the store root. */
const DIRECTORIES_ABOVE_A_QUEUE = 3;
/** Concurrent syncs can share one file system journal commit. */
const MAX_CONCURRENT_SYNCS = 8;

/** Syncs the files of the queues. @returns the directories that must be synced too @throws HostError */
export async function syncQueueFiles(
  queues: readonly { readonly series: FileSeries; sync(): Promise<void> }[],
): Promise<Set<string>> {
  const directories = new Set<string>();
  for (let at = 0; at < queues.length; at += MAX_CONCURRENT_SYNCS) {
    const some = queues.slice(at, at + MAX_CONCURRENT_SYNCS);
    const results = await Promise.allSettled(some.map((queue) => queue.sync()));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    for (const queue of some) queue.series.takeUnsyncedDirs(DIRECTORIES_ABOVE_A_QUEUE, directories);
  }
  return directories;
}
