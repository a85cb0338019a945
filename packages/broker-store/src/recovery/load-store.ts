import { RecordCheck } from '@batonmq/message/internals';
import { recoverLmqs } from '../lmq/recover-lmqs';
import { adoptProvisionalFiles } from '../log/provisional-files';
import { logDirectories } from '../options';
import { queueDirectories } from '../queue/topic-directories';
import type { DirectoryLock } from '../store/directory-lock';
import type { StoreComponents } from '../store/store-components';
import type { StoreServices } from '../store/store-services';
import { rejectUnsupportedStores } from '../unsupported-stores';
import { rejectMissingLog } from './missing-log';
import { recover } from './recover';

/**
 * Loads the files of a locked store and recovers it.
 * @param applyDeletions called when the queues are loaded, before anything is dispatched
 * @throws StoreError STORE_CORRUPT, STORE_UNSUPPORTED, FORMAT_UNKNOWN; HostError
 */
export async function loadStore(services: StoreServices, applyDeletions: () => void): Promise<void> {
  const { deps } = services;
  const { host, options, commitLog, table, checkpoint, index } = deps;
  const { directoryLock, failureRecovery } = services;
  rejectUnsupportedStores(host.files, options.storePathRootDir, host.log);
  rejectMissingLog(host, options);
  checkDirectoriesWritable(deps);
  deps.format.load();
  const clean = directoryLock.wasCleanShutdown;
  directoryLock.markRunning();
  if (failureRecovery.unsyncedFrom() !== undefined) directoryLock.setWrittenMark(-1);
  adoptProvisionalFiles(host.files, logDirectories(options.storePathCommitLog));
  commitLog.series.load(clean, host.log, options.enableControllerMode);
  table.load(clean);
  applyDeletions();
  checkpoint.load();
  resetFutureCheckpoint(deps);
  if (!directoryLock.wasOurs) await takeOver(deps, directoryLock);
  index?.load(clean, checkpoint.indexTimestamp);
  await recoverAll(deps, services, clean);
}

/** A message may be the first to need a file in these directories. The log and each queue check their own. */
function checkDirectoriesWritable({ host, options }: StoreComponents): void {
  const root = options.storePathRootDir;
  const directories = [...queueDirectories(root), `${root}/checksums`, `${root}/lmqindex`];
  if (options.messageIndexEnable) directories.push(`${root}/index`);
  for (const directory of directories) host.files.checkWritable?.(directory);
}

/**
 * Discards BatonMQ's checksums and durable end mark if another program may have used the store. A Java broker can
 * truncate the log and write other records without updating either, and those intact records would then look damaged.
 */
async function takeOver(
  { checksums, checkpoint, manifest }: StoreComponents,
  directoryLock: DirectoryLock,
): Promise<void> {
  // Keep the manifest unless the lock file shows that a Java broker has run. An operator who deletes `lock` often
  // deletes queues too, and only the manifest reveals that those queues must be rebuilt.
  if (directoryLock.wasJavas) manifest.discard();
  await checksums.truncate(0);
  if (checkpoint.lowerDurableEnd(0)) await checkpoint.save();
  directoryLock.markOurs();
}

/**
 * Resets the checkpoint's timestamps if they are in the future, as after the clock has stepped back. Records that are
 * written from now on could have earlier times, so a crash recovery would wrongly take them for synced and skip them.
 */
function resetFutureCheckpoint({ checkpoint, host }: StoreComponents): void {
  const now = host.clock.wallMs();
  if (!checkpoint.lowerTimestamps(now)) return;
  host.log.warn({ now }, 'checkpoint timestamp is in the future; crash recovery will scan the entire log');
  checkpoint.lowerTimestamps(0);
}

/**
 * Makes idle queues continue at the offsets that they had reached in missing log files; see `UnreachedEnds`. The
 * previous process may have ended after those files expired but before it did this, and the queues would reuse offsets.
 */
async function restoreEnds({ unreachedEnds, table }: StoreComponents): Promise<void> {
  if (unreachedEnds.isEmpty) return;
  unreachedEnds.restore();
  table.flushAll();
  await table.sync();
  unreachedEnds.clear();
}

async function recoverAll(deps: StoreComponents, services: StoreServices, clean: boolean): Promise<void> {
  const { commitLog: log, table, dispatcher, checkpoint, checksums, damage, index, appender, options } = deps;
  const { directoryLock, dispatchService, putService, housekeeping } = services;
  const { files, log: logger, clock } = deps.host;
  const { storePathRootDir: root, enableControllerMode: hasReplicas, isLiteTopic } = options;

  const check = checksums;
  const bodyCheck = new RecordCheck(deps.host.checksums, false);
  const invalidateMark = (): void => directoryLock.setWrittenMark(-1);
  const markLostTail = (): void => directoryLock.markLostTail();
  const listed = deps.manifest.read();
  const { unreachedEnds } = deps;
  unreachedEnds.load();

  const common = { log, queues: table, dispatcher, checkpoint, check, files, root, logger, clock };
  const pieces = { ...common, bodyCheck, damage, listed, unreachedEnds, index, invalidateMark, markLostTail };
  const recovered = await recover(pieces, clean, hasReplicas, directoryLock.writtenTo);
  const { end, confirmOffset, lastTimestamp } = recovered;

  await checksums.truncate(end);
  for (const hole of log.series.holes) if (hole.to <= end) damage.report(hole);
  // Called for its side effect: it reports as damage the files of zeros with which an earlier start replaced missing
  // files. Otherwise a read would scan each of those files in full, looking for the next record.
  if (hasReplicas) damage.firstPresentOffset();
  await recoverLmqs({ ...common, damage, hasReplicas, isLiteTopic }, recovered.lmqFilesCompleteTo);
  index?.truncateAbove(end);

  dispatchService.beginAt(confirmOffset);
  await dispatchService.lowerCheckpoint(confirmOffset, Infinity);
  putService.flusher.flushed = end;
  putService.notifiedEnd = end;
  appender.lastTimestamp = Math.max(lastTimestamp, dispatcher.lastTimestamp);
  await services.failureRecovery.afterRecovery();

  table.flushAll();
  table.correctMin(Math.max(0, log.min));
  services.log.rebuildQueueOffsets();

  const isListed = listed !== undefined && listed.position <= dispatcher.position;
  if (!damage.hidesQueueOffsets) {
    await restoreEnds(deps);
  } else if (!isListed && listed !== undefined && listed.position <= end) {
    unreachedEnds.addListed(listed);
    await unreachedEnds.save();
  }
  if (listed !== undefined && !isListed) await deps.manifest.discardDurably();

  index?.compareWith(isListed ? listed.index : [], log.min, recovered.reindexedFrom);
  index?.tick();
  // Retention assumes that the index is synced as far as the queues are. It could otherwise delete log files whose keys
  // a power loss then removes from the index.
  if (!clean) await index?.sync();
  // The refilled index files no longer match the checksums in the old manifest, so the next start would take them for
  // damaged.
  if (recovered.reindexedFrom !== Infinity) await housekeeping.saveManifest();

  housekeeping.beginAt(Math.min(recovered.queuesSyncedTo, dispatcher.position));
  housekeeping.advanceWrittenMark(dispatcher.position);
}
