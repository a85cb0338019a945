import { RecordCheck } from '@batonmq/message';
import { checkInheritedQueues } from '../inherited/check-queues';
import { recoverLmqs } from '../lmq/recover-lmqs';
import { adoptProvisionalFiles } from '../log/provisional-files';
import { logDirectories } from '../options';
import type { DirectoryLock } from '../store/directory-lock';
import type { StoreComponents } from '../store/store-components';
import type { StoreServices } from '../store/store-services';
import { recover } from './recover';
import { fileSizesOf } from './validate-store';

/**
 * Recovers a locked store that has passed `validateStore`.
 * @param applyDeletions called when the queues are loaded, before anything is dispatched
 * @throws HostError
 */
export async function loadStore(services: StoreServices, applyDeletions: () => void): Promise<void> {
  const { deps } = services;
  const { host, options, commitLog, table, checkpoint, index, format, inheritance } = deps;
  const { directoryLock, failureRecovery } = services;
  const clean = directoryLock.wasCleanShutdown;
  // This comes first, because the later steps remove the signs that RocketMQ was the last to use the store.
  inheritance.load(directoryLock.isInherited, clean);
  format.load();
  directoryLock.markRunning();
  if (failureRecovery.unsyncedFrom() !== undefined) directoryLock.setWrittenMark(-1);

  adoptProvisionalFiles(host.files, logDirectories(options.storePathCommitLog));
  commitLog.series.load(clean, host.log, options.enableControllerMode);
  for (const { series } of table.all()) series.repair(clean, host.log);
  applyDeletions();
  resetFutureCheckpoint(deps);
  if (!directoryLock.wasOurs) await takeOver(deps, directoryLock);
  directoryLock.markOurs(fileSizesOf(deps));
  index?.load(clean, checkpoint.indexTimestamp);
  await recoverAll(deps, services, clean);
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
  const { isAllConfirmed } = deps.inheritance;
  const evidence = { isAllConfirmed, mayLackUnsyncedTail: directoryLock.unsyncedTailLost };
  const recovered = await recover({ ...pieces, ...evidence }, clean, hasReplicas, directoryLock.writtenTo);
  const { end, confirmOffset, lastTimestamp } = recovered;

  await checksums.truncate(end);
  for (const hole of log.series.holes) if (hole.to <= end) damage.report(hole);
  // Called for its side effect: it reports as damage the files of zeros with which an earlier start replaced missing
  // files. Otherwise a read would scan each of those files in full, looking for the next record.
  if (hasReplicas) damage.firstPresentOffset();
  const inherited = checkInheritedQueues({ ...common, damage }, deps.inheritance);
  const lmqFilesCompleteTo = inherited?.hasStaleLmqs === true ? 0 : recovered.lmqFilesCompleteTo;
  await recoverLmqs({ ...common, damage, hasReplicas, isLiteTopic }, lmqFilesCompleteTo);
  await deps.inheritance.afterRecovery(inherited?.deletions, end);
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
