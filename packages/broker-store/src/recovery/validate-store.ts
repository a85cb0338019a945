import { silentLog } from '@batonmq/host';
import { requireFileSize } from '../listed-files';
import { queueDirectories } from '../queue/topic-directories';
import type { FileSizes } from '../store/directory-lock';
import type { StoreComponents } from '../store/store-components';
import type { StoreServices } from '../store/store-services';
import { rejectUnsupportedStores } from '../unsupported-stores';
import { rejectMissingLog } from './missing-log';
import { missingSegments } from './missing-segments';
import { unsyncedFiles } from './unsynced-files';

/**
 * Lists the files of a locked store, and makes every check that can refuse it. Nothing is written before these have
 * passed, so a refused store still works with the settings and the broker that it had.
 * @throws StoreError STORE_CORRUPT, STORE_UNSUPPORTED; HostError
 */
export function validateStore(services: StoreServices): void {
  const { deps, directoryLock } = services;
  const { host, options, commitLog, table, checkpoint } = deps;
  rejectUnsupportedStores(host.files, options.storePathRootDir, host.log);
  rejectMissingLog(host, options);
  checkDirectoriesWritable(deps);

  // The log is listed again when its provisional files have their names, and unrecognized files are reported then.
  commitLog.series.list(silentLog, options.enableControllerMode);
  table.list();
  checkpoint.load();

  const clean = directoryLock.wasCleanShutdown;
  const hasQueues = [...table.all()].some(({ series }) => series.first !== undefined);
  const sizes = fileSizesOf(deps);
  const seriesByKey = {
    mappedFileSizeCommitLog: [commitLog.series],
    mappedFileSizeConsumeQueue: Array.from(table, ({ series }) => series),
    mapperFileSizeBatchConsumeQueue: Array.from(table.batch, ({ series }) => series),
  };
  for (const key of Object.keys(seriesByKey) as (keyof FileSizes)[]) {
    const files = seriesByKey[key].flatMap(({ listed }) => listed);
    // If the previous process ran with this size, a crash or damage has shortened the files.
    const isKnown = directoryLock.formerFileSizes?.[key] === sizes[key];
    // A single log file without the rest of a store may be a copy that ends with its data.
    const isBareCopy = files.length === 1 && !directoryLock.wasJavas && !directoryLock.wasOurs && !hasQueues;
    if (!isKnown && !isBareCopy) requireFileSize(files, key, sizes[key]);
    for (const series of seriesByKey[key]) series.validate(clean);
  }

  if (hasQueues || commitLog.series.first !== undefined) rejectGaps(services);
}

/** Fails where recovery would, at segments that neither a power loss explains nor a replica can supply. */
function rejectGaps({ deps, directoryLock, failureRecovery }: StoreServices): void {
  const { commitLog: log, checkpoint, check, options } = deps;
  const { safeTimestamp } = checkpoint;
  // A Java broker leaves our marks in the checkpoint out of date.
  const { logStart, durableEnd } = directoryLock.wasOurs ? checkpoint : { logStart: 0, durableEnd: 0 };
  const isIntact =
    directoryLock.wasCleanShutdown || (directoryLock.hasWrittenMark && failureRecovery.unsyncedFrom() === undefined);
  const unsynced = isIntact ? [] : unsyncedFiles({ log, checkpoint: { durableEnd, safeTimestamp }, check });

  const { fileSize, directory } = log.series;
  const starts = [...log.series.starts, ...unsynced].sort((a, b) => a - b);
  missingSegments({ fileSize, directory, starts }, { logStart, durableEnd }, options.enableControllerMode);
}

export function fileSizesOf({ commitLog, table }: StoreComponents): FileSizes {
  return {
    mappedFileSizeCommitLog: commitLog.fileSize,
    mappedFileSizeConsumeQueue: table.fileSize,
    mapperFileSizeBatchConsumeQueue: table.batch.fileSize,
  };
}

/** A message may be the first to need a file in these directories. The log and each queue check their own. */
function checkDirectoriesWritable({ host, options }: StoreComponents): void {
  const root = options.storePathRootDir;
  const directories = [...queueDirectories(root), `${root}/checksums`, `${root}/lmqindex`];
  if (options.messageIndexEnable) directories.push(`${root}/index`);
  for (const directory of directories) host.files.checkWritable?.(directory);
}
