import { inspectStore, type StoreProblem } from '@batonmq/broker-store';
import { lockStore, requireKnownFormat, wasLastUsedByUs } from '@batonmq/broker-store/internals';
import { storePaths, type StoreConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { LOST_TABLES_HINT, hasLostTables } from '../metadata/lost-tables';
import { changedFiles } from '../metadata/sealed-file';
import { requireStore } from './require-store';

/**
 * Checks every record, queue unit and sealed metadata file of a stopped store. Changes nothing.
 * @param onProgress called after each commit log file, with the numbers of checked and of all files
 * @returns the problems; at most one per file or queue
 * @throws HostError FILE_LOCKED while a broker uses the store; BrokerError STORE_NOT_FOUND; StoreError
 * STORE_CORRUPT if there is no commit log
 */
export async function verifyStore(
  host: Pick<Host, 'files' | 'checksums' | 'log'>,
  config: StoreConfig,
  onProgress: (done: number, total: number) => void,
): Promise<StoreProblem[]> {
  const paths = storePaths(config);
  requireKnownFormat(host.files, paths.root);
  requireStore(host.files, paths);
  const wasOurs = wasLastUsedByUs(host.files, paths.root);
  const lock = host.files.stat(paths.lock) === undefined ? undefined : await lockStore(host.files, paths.lock);
  try {
    const { problems } = inspectStore(host, paths.root, { logDirectories: paths.commitLogs, wasOurs, onProgress });
    if (wasOurs && hasLostTables(host.files, paths)) {
      return [
        ...problems,
        { file: 'config/topics.json', what: 'it and its copy are missing', advice: LOST_TABLES_HINT },
      ];
    }
    const changed = (wasOurs ? changedFiles(host, paths.config) : []).map((name) => ({
      file: `config/${name}`,
      what: 'it is not as the broker wrote it',
      advice: 'the next start restores it from its copy; to keep an edit, run mqbroker importMetadata',
    }));
    return [...problems, ...changed];
  } finally {
    await lock?.release();
  }
}
