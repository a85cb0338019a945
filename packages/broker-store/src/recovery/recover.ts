/**
 * Recovery at the start of a store. `loadStore` opens the files and calls `recover`.
 *
 * The commit log is the source of all data. Dispatch derives the consume queues and the key index from it; a queue's
 * entry for one record is called a unit. These files are written and synced at different times, so after a crash they
 * disagree: the log may end in a partly written record, and a queue may lack units or point past the end of the log.
 * Recovery has four steps:
 *
 * 1. Recreate missing log files as zeros, so that they can be repaired from another replica.
 * 2. Choose an offset below which the queues can be trusted. That depends on how the last process ended
 *    (`ShutdownKind`).
 * 3. Replay the log from there, and truncate the log after its last valid record. What is cut is backed up first.
 * 4. Rebuild from the whole log the queues that have lost files.
 *
 * The main danger is to mistake a damaged record for the end of the log, which would cut all acknowledged messages
 * after it. The other is to trust a queue that lacks units, which would hide messages and reuse their queue offsets.
 * Four pieces of evidence from the last process prevent both:
 *
 * - The durable end mark, in `checkpoint`: the log below it was synced and confirmed. An invalid record there is
 *   damage, which is kept for a repair (../damage).
 * - The timestamps in `checkpoint`, which RocketMQ writes too: the log and the queues were synced up to that time.
 * - The written mark, in `abort`: the units below it had reached the page cache. It is valid only until the machine
 *   restarts.
 * - `manifest.json`: where each queue began and ended at the last sync.
 *
 * Recovery itself can be interrupted. So it durably withdraws a piece of evidence before it changes the data that the
 * evidence describes.
 */
import type { Clock, Files, Logger } from '@batonmq/host';
import type { RecordCheck } from '@batonmq/message';
import type { Checkpoint } from '../checkpoint';
import type { LogDamage } from '../damage/log-damage';
import { isMissingFile } from '../damage/missing-file';
import type { Dispatcher } from '../dispatch/dispatcher';
import type { IndexService } from '../index-file/index-service';
import type { CommitLog } from '../log/commit-log';
import { queueEndsBelow } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import { type ExpectedQueue, incompleteQueues } from './incomplete-queues';
import type { Contents, QueueRow } from './manifest';
import { missingSegments } from './missing-segments';
import { backUpTail } from './tail-backup';
import { ProgressLogger } from './progress-logger';
import { allRecords, rebuildQueues } from './rebuild-queues';
import { LogScanner } from './scan-log';
import { chooseStartFile } from './start-file';
import type { UnreachedEnds } from './unreached-ends';
import { unsyncedFiles } from './unsynced-files';
import { verifyWrittenMark } from './verify-written-mark';

/** Initial read size for the first record of each log file. */
const HEAD_BYTES = 64 << 10;
/** Dispatched log bytes verified after a clean shutdown. Earlier corruption is detected when it is read. */
const CLEAN_START_SCAN_BYTES = 64 << 20;

export interface RecoveryDeps {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly dispatcher: Dispatcher;
  readonly checkpoint: Checkpoint;
  readonly check: RecordCheck;
  /** Verifies only the body. */
  readonly bodyCheck: RecordCheck;
  readonly damage: LogDamage;
  readonly files: Files;
  readonly root: string;
  readonly logger: Logger;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** The manifest that the previous process left. */
  readonly listed: Contents | undefined;
  readonly unreachedEnds: UnreachedEnds;
  readonly index: IndexService | undefined;
  /** See `Inheritance.isAllConfirmed`. */
  readonly isAllConfirmed: boolean;
  /** Whether the machine has restarted under a store that acknowledged messages before it synced them. */
  readonly mayLackUnsyncedTail: boolean;
  /** Invalidates the written mark, so that the next start does not trust it. @throws HostError */
  readonly invalidateMark: () => void;
  /** Records that possibly acknowledged data is about to be truncated. @throws HostError */
  readonly markLostTail: () => void;
}

export interface Recovered {
  /** End of the log. */
  readonly end: number;
  /** The higher of the checkpointed confirm offset and the dispatched offset, capped at the log end. */
  readonly confirmOffset: number;
  readonly lastTimestamp: number;
  /** The units of all records below this offset are synced. */
  readonly queuesSyncedTo: number;
  /** Queue files that the previous process wrote for LMQs have the units of all records below this offset. */
  readonly lmqFilesCompleteTo: number;
  /** The key index was rebuilt from this offset on; Infinity if it was kept. */
  readonly reindexedFrom: number;
}

/**
 * How the previous process ended.
 *
 * | kind | queues contain | log scan starts at |
 * |---|---|---|
 * | stopped | everything dispatched | shortly before the last dispatched record |
 * | killed | everything below the written mark, possibly unsynced | the mark |
 * | lost | synced data, and arbitrary sectors of the rest | a file covered by the checkpoint |
 */
type ShutdownKind = 'stopped' | 'killed' | 'lost';

interface Start {
  readonly way: ShutdownKind;
  /** Start of a log file, or of a record in a missing one. Everything below it is known to be dispatched and synced. */
  readonly from: number;
  /** Records that end at or below this offset may be made visible. */
  readonly confirmed: number;
}

interface ReplayPlan {
  /** Start offset of the scan. */
  readonly readFrom: number;
  /** Records that start below this offset already have units. */
  readonly dispatchFrom: number;
  /** The dispatched offset before the replay. */
  readonly dispatched: number;
  /** Call after the replay. */
  readonly settle: () => void;
}

/**
 * Finds the end of the log, truncates there, and brings the queues up to date.
 *
 * - The log ends after its last valid record. The rest is zeroed and synced (`cut-comes-back`).
 * - An invalid record below the durable end mark is damage, and is kept. If its queue offset is unknown, dispatch waits
 *   there.
 * - Dispatch resumes at the last dispatched record, inclusive (`dispatch-off-by-one`).
 * - Queues that lack what the manifest lists are rebuilt from the entire log.
 * - After a process crash the page cache is intact, so records below `mark` are not replayed.
 * - In controller mode, dispatch stops at the confirm offset or the previously dispatched offset, whichever is higher.
 *
 * @param clean whether the last shutdown was clean
 * @param mark the `WrittenMark` offset; -1 if unknown
 * @source CommitLog.recoverNormally, recoverAbnormally; departures: store-format 19 A1, A3, A4, B1, B3
 */
export async function recover(
  deps: RecoveryDeps,
  clean: boolean,
  controllerMode: boolean,
  mark: number,
): Promise<Recovered> {
  const { log, queues, dispatcher, checkpoint } = deps;
  if (!clean && mark < 0) log.series.fillGaps(unsyncedFiles(deps));
  queues.recover(clean || mark >= 0);
  if (log.series.first !== undefined || queues.lastDispatched().end >= 0) closeGaps(deps, controllerMode);
  replaceOldest(deps, controllerMode);
  if (log.series.first === undefined) return recoverNothing(deps);

  const limit = (log.series.last as number) + log.fileSize;
  log.openAt(limit);
  const scanner = new LogScanner(log, deps.check);
  scanner.tornFrom = Math.max(checkpoint.durableEnd, clean ? queues.lastDispatched().end : 0);
  const present = controllerMode ? (log.series.starts.find((one) => !isMissingFile(log, one)) ?? log.min) : log.min;
  if (present > log.min) await keepEndsBelow(deps, present);

  const start = chooseStart(deps, scanner, clean, controllerMode, mark, earliestStart(deps, present));
  const { way, from } = start;
  const syncedTimestamp = checkpoint.safeTimestamp;
  // Lower the checkpoint before any unit is rebuilt. Rebuilt units are not durable until they are synced, so after a
  // power loss during this recovery, the next one would otherwise trust units that are gone.
  if (way !== 'stopped' && checkpoint.lowerTimestamps(trustedTimestamp(deps, start))) await checkpoint.save();

  const known = knownEnd(deps, way, mark);
  const unitsEnd = queues.lastDispatched().end;
  // The replay removes the units above the written mark, and they are the only evidence of how far the log was
  // confirmed. If this recovery is interrupted, the next one stops dispatch earlier, and removed units that a power
  // loss brings back would lie beyond that point. Without the mark, the next recovery syncs their removal.
  if (way === 'killed' && controllerMode && unitsEnd > Math.max(mark, checkpoint.confirmOffset)) deps.invalidateMark();

  const replay = prepareReplay(deps, scanner, start, mark);
  if (way === 'lost') rewindIndex(deps, scanner, from);
  else completeIndex(deps, scanner, replay.readFrom);
  const intactEnd = Math.min(durableEnd(deps, scanner, way), limit);
  const { end, dispatched, lastTimestamp, isWaiting } = readPastDamage(deps, scanner, start, replay, intactEnd);
  replay.settle();
  deps.logger.info({ way, from: replay.readFrom, end, dispatched }, 'commit log recovered');

  const isBelowKnown = end < known && !(way === 'lost' && isInsideRecord(log, end, known));
  if (isBelowKnown || (way === 'stopped' && !isZeroAt(log, end))) {
    // With ASYNC_FLUSH, the confirm offset is normally ahead of the syncs. A Java broker writes no durable end mark, so
    // the time in the checkpoint must agree that everything synced is still there.
    const hasAllSynced = end >= checkpoint.durableEnd && lastTimestamp >= syncedTimestamp;
    if (way === 'lost' && deps.mayLackUnsyncedTail && hasAllSynced) {
      deps.logger.warn({ end, known }, 'the machine stopped before the end of the commit log was synced (ASYNC_FLUSH)');
    } else {
      deps.logger.error({ end, known }, 'commit log is corrupt; the rest must be restored from another replica');
    }
    deps.markLostTail();
  }
  await truncateAfterRecovery(deps, start, end);

  const seen = Math.min(end, Math.max(dispatched, checkpoint.confirmOffset));
  // `dispatched` starts at the written mark, and damage can have ended the log below that mark.
  dispatcher.position = controllerMode || isWaiting ? Math.min(dispatched, end) : end;

  const { listed } = deps;
  const damaged = listed
    ? incompleteQueues(deps, scanner, listed, dispatcher.position)
    : new Map<string, ExpectedQueue>();
  if (damaged.size > 0) {
    const fields = { queues: damaged.size, first: [...damaged.keys()][0] };
    deps.logger.warn(fields, 'queues are missing or incomplete; rebuilding from the log');
    rebuildQueues(deps, scanner, damaged, allRecords(deps, scanner, dispatcher.position));
  }

  // Rebuilt units are still in memory, where a sync does not reach them.
  queues.flushAll();
  // After a kill, the queues are intact in the page cache. Their sync can be left to the periodic task, which advances
  // the checkpoint only afterwards. But sync now if units above the dispatch position were removed. A later truncation
  // of the log assumes that the disk has no such units, and after a power loss they would point at other records.
  if (way !== 'killed' || isWaiting || dispatcher.position < unitsEnd) await queues.sync();

  const queuesSyncedTo = way === 'killed' ? from : dispatcher.position;
  const lmqFilesCompleteTo = damaged.size > 0 ? 0 : way === 'stopped' ? Math.max(0, replay.dispatchFrom) : from;
  const reindexedFrom = way === 'lost' ? from : Infinity;
  const confirmOffset = controllerMode ? seen : end;
  return { end, confirmOffset, lastTimestamp, queuesSyncedTo, lmqFilesCompleteTo, reindexedFrom };
}

/** Saves the ends of the queues before a replay drops the units of the missing files below `present`. */
function keepEndsBelow({ unreachedEnds, queues, listed }: RecoveryDeps, present: number): Promise<void> {
  unreachedEnds.add(queueEndsBelow(queues, present), present);
  if (listed !== undefined && listed.position <= present) unreachedEnds.addListed(listed);
  return unreachedEnds.save();
}

/**
 * The offset below which an invalid record is damage, not the end of the log. A Java broker writes no durable end mark.
 * But a clean stop syncs everything, so the log is then known to reach the last valid record that a queue points to.
 */
function durableEnd({ log, queues, checkpoint }: RecoveryDeps, scanner: LogScanner, way: ShutdownKind): number {
  const { start } = queues.lastDispatched();
  const size = way === 'stopped' && start >= 0 && start < log.writtenEnd ? scanner.at(start, log.writtenEnd) : 0;
  return Math.max(checkpoint.durableEnd, size > 0 ? start + size : 0);
}

/**
 * Like `readLog`, but reports invalid records below `intactEnd` as damage, and continues after them.
 *
 * If a damaged record has no unit yet, its queue and queue offset are unknown. Dispatching later records could leave a
 * gap in that queue, or let a new message take the same offset. So dispatch stops at such a record until it is
 * repaired, which `isWaiting` reports. The scan still continues, to find the end of the log.
 */
function readPastDamage(
  deps: RecoveryDeps,
  scanner: LogScanner,
  start: Start,
  replay: ReplayPlan,
  intactEnd: number,
): ReturnType<typeof readLog> & { readonly isWaiting: boolean } {
  const { log, queues, damage } = deps;
  const unitsEnd = start.way === 'lost' ? start.from : queues.lastDispatched().end;
  let { confirmed } = start;
  let read = readLog(deps, scanner, start, replay, log.writtenEnd);
  while (read.end < intactEnd) {
    const readFrom = damage.finder.next(read.end, intactEnd);
    damage.report({ from: read.end, to: readFrom });
    if (readFrom > unitsEnd && !(readFrom <= confirmed && addUnitsByHeader(deps, scanner, read.end, readFrom))) {
      confirmed = Math.min(confirmed, read.end);
    }
    const dispatched = readFrom <= confirmed ? Math.max(read.dispatched, readFrom) : read.dispatched;
    const rest = readLog(deps, scanner, { ...start, confirmed }, { ...replay, readFrom, dispatched }, log.writtenEnd);
    read = { ...rest, lastTimestamp: Math.max(read.lastTimestamp, rest.lastTimestamp) };
  }
  return { ...read, isWaiting: confirmed < start.confirmed };
}

/**
 * Adds the units of a damaged record from its header, so that dispatch need not wait for the repair. This requires the
 * range to be exactly one record whose body fails its CRC. The damage is then in the body. If the body is intact, the
 * damage is somewhere else, possibly in the topic or the queue offset.
 * @returns whether the units were added
 */
function addUnitsByHeader(
  { dispatcher, bodyCheck }: RecoveryDeps,
  scanner: LogScanner,
  from: number,
  to: number,
): boolean {
  const { cursor, header } = scanner;
  if (cursor.record(from, header, to) !== to - from || header.physicalOffset !== from) return false;
  if (bodyCheck.crcMatches(header, cursor.buffer, cursor.at)) return false;
  dispatcher.index(cursor.buffer, header);
  return true;
}

function recoverNothing({ log, queues, dispatcher }: RecoveryDeps): Recovered {
  queues.deleteAll();
  log.openAt(0);
  dispatcher.position = 0;
  return { end: 0, confirmOffset: 0, lastTimestamp: 0, queuesSyncedTo: 0, lmqFilesCompleteTo: 0, reindexedFrom: 0 };
}

function chooseStart(
  deps: RecoveryDeps,
  scanner: LogScanner,
  clean: boolean,
  controllerMode: boolean,
  mark: number,
  earliest: number,
): Start {
  const { log, queues, checkpoint, logger } = deps;
  const last = queues.lastDispatched();
  // The manifest can reveal incomplete queues only if dispatch reaches the manifest's position. If the checkpoint is
  // lost or the oldest files are missing, the confirm offset may be lower, so that position counts as confirmed too.
  const needsManifest = earliest > log.min || (clean && checkpoint.confirmOffset === 0);
  const saved = Math.max(checkpoint.confirmOffset, needsManifest ? (deps.listed?.position ?? 0) : 0);
  const confirmed = controllerMode && !deps.isAllConfirmed ? Math.max(saved, last.end) : Infinity;
  const from = chooseStartFile(
    new LogScanner(log, deps.check, HEAD_BYTES).heads(),
    earliest,
    clean
      ? { clean, lastDispatched: last.start }
      : { clean, safeTimestamp: checkpoint.safeTimestamp, atMost: confirmed },
  );
  if (clean) return { way: 'stopped', from, confirmed };
  if (mark >= 0 && verifyWrittenMark(deps, scanner, mark, from)) return { way: 'killed', from, confirmed };
  if (mark >= 0) {
    logger.warn({ mark, from }, 'queues do not match the written mark; rebuilding from an earlier offset');
    deps.invalidateMark();
    queues.recover(false);
  }
  return { way: 'lost', from: Math.max(earliest, withKeys(deps, from)), confirmed };
}

/**
 * Skips the missing oldest files as far as the manifest covers them. If a queue lacks units that the manifest lists,
 * dispatch must wait at the missing files instead, because they may still be repaired.
 * @param present start of the oldest file that is not missing
 */
function earliestStart({ log, queues, listed, checkpoint }: RecoveryDeps, present: number): number {
  const position = listed?.position ?? 0;
  // The log may end before a position that was never synced, and then the manifest is not used.
  if (position <= log.min || position > checkpoint.durableEnd) return log.min;
  const isComplete = ([topic, queueId, min, max]: QueueRow): boolean => {
    const { minOffset = 0, maxOffset = 0 } = queues.bounds(topic, queueId) ?? {};
    return minOffset <= min && maxOffset >= max;
  };
  return present > log.min && listed?.queues.every(isComplete) === true ? Math.min(position, present) : log.min;
}

/**
 * Starts one file earlier if the index ends there: a Java broker syncs it less often than the queues, so a power loss
 * may drop keys before `from`. An index that ends even earlier may only mean that later messages have no keys.
 */
function withKeys({ log, index }: RecoveryDeps, from: number): number {
  const indexedTo = index?.lastPhyOffset ?? Infinity;
  const before = from - log.fileSize;
  return indexedTo < from && indexedTo >= before && log.hasFile(before) ? before : from;
}

/**
 * Removes the index entries from `from` on, which a power loss may have left incomplete. The replay adds them again.
 * Below `from`, the index was synced together with the queues.
 */
function rewindIndex({ log, index, dispatcher }: RecoveryDeps, scanner: LogScanner, from: number): void {
  const dropped = index?.droppedPhy ?? Infinity;
  index?.truncateAbove(from);
  if (dropped < from && scanner.at(dropped, log.writtenEnd) > 0) {
    dispatcher.reindex(scanner.cursor.buffer, scanner.header);
  }
}

/**
 * Indexes the records between the manifest's position and `end` that the key index lacks. The manifest cannot reveal a
 * loss of those newest entries, and the replay does not read their records. Normally nothing is missing.
 */
function completeIndex({ log, index, dispatcher, listed }: RecoveryDeps, scanner: LogScanner, end: number): void {
  if (index === undefined || listed === undefined || listed.position < log.min) return;
  const from = Math.max(listed.position, index.lastPhyOffset);
  scanner.run(from, end, () => dispatcher.reindex(scanner.cursor.buffer, scanner.header));
}

/**
 * The latest time up to which the checkpoint may claim that the queues are synced, while recovery runs.
 *
 * After a power loss, the units from `from` on are deleted and rebuilt. If that is interrupted, the next recovery
 * chooses its first file by this time. The time must therefore be earlier than the first record of every later file, or
 * that recovery would skip the deleted units.
 */
function trustedTimestamp({ log, check, checkpoint }: RecoveryDeps, { way, from }: Start): number {
  let timestamp = checkpoint.safeTimestamp;
  if (way !== 'lost') return timestamp;
  for (const { start, record } of new LogScanner(log, check, HEAD_BYTES).heads()) {
    if (start <= from) break;
    if (record !== undefined) timestamp = Math.min(timestamp, Math.max(0, record.storeTimestamp - 1));
  }
  return timestamp;
}

/** The offset up to which the log was once valid. Missing data below it is corruption, not a torn write. */
function knownEnd({ queues, checkpoint }: RecoveryDeps, way: ShutdownKind, mark: number): number {
  if (way === 'killed') return mark;
  return way === 'stopped' ? Math.max(queues.lastDispatched().end, checkpoint.confirmOffset) : checkpoint.confirmOffset;
}

/** Plans the replay and removes untrusted units: a power loss can keep any subset of unsynced sectors. */
function prepareReplay(
  { log, queues }: RecoveryDeps,
  scanner: LogScanner,
  { way, from }: Start,
  mark: number,
): ReplayPlan {
  if (way === 'lost') {
    return { readFrom: from, dispatchFrom: -1, dispatched: from, settle: queues.truncateForRebuild(from, false) };
  }
  if (way === 'stopped') {
    const { start } = queues.lastDispatched();
    const near = queues.recordNear(Math.max(from, start - CLEAN_START_SCAN_BYTES));
    // A corrupt unit may not point to a record.
    const isRecord = near >= from && near <= start && scanner.at(near, log.writtenEnd) > 0;
    const readFrom = isRecord ? near : from;
    return { readFrom, dispatchFrom: start, dispatched: from, settle: () => {} };
  }
  queues.markUnsynced(from);
  const settle = queues.truncateForRebuild(mark, true);
  // Reread the last dispatched record to restore the last timestamp.
  const { start } = queues.lastDispatched();
  return { readFrom: Math.max(from, start), dispatchFrom: start, dispatched: mark, settle };
}

/** Scans the log to its end and dispatches the records missing from the queues. */
function readLog(
  { dispatcher, clock, logger }: RecoveryDeps,
  scanner: LogScanner,
  { confirmed }: Start,
  { readFrom, dispatchFrom, dispatched: from }: ReplayPlan,
  limit: number,
): { end: number; dispatched: number; lastTimestamp: number } {
  let dispatched = from;
  let lastTimestamp = 0;
  const progress = new ProgressLogger(clock, logger, 'recovering the commit log', readFrom, limit);
  const end = scanner.run(readFrom, limit, (size) => {
    const { header } = scanner;
    progress.at(header.physicalOffset);
    lastTimestamp = header.storeTimestamp;
    if (header.physicalOffset + size > confirmed) return;
    if (header.physicalOffset >= dispatchFrom) dispatcher.dispatch(scanner.cursor.buffer, header);
    dispatched = Math.max(dispatched, header.physicalOffset + size);
  });
  return { end, dispatched, lastTimestamp };
}

/** Recreates missing segments as holes to be repaired from another replica. @throws as `missingSegments` */
function closeGaps({ log: { series }, checkpoint, logger }: RecoveryDeps, hasReplicas: boolean): void {
  const missing = missingSegments(series, checkpoint, hasReplicas);
  if (missing.length === 0) return;
  logger.error({ missing }, 'commit log segments are missing and must be restored from another replica');
  series.fillGaps(missing);
}

/**
 * Handles oldest segments that retention has not deleted, but that are missing. They become holes, which are repaired
 * from another replica, or expire if the others lack them too. Without replicas they are expired at once, as in
 * RocketMQ.
 */
function replaceOldest({ log: { series }, checkpoint, logger }: RecoveryDeps, hasReplicas: boolean): void {
  const { fileSize, first: to = 0 } = series;
  const { logStart: from, durableEnd: markedEnd } = checkpoint;
  if (markedEnd <= from || to <= from) return;
  if (!hasReplicas) {
    return logger.warn({ from, to }, 'the oldest commit log files are missing; treating them as expired');
  }
  logger.warn({ from, to }, 'the oldest commit log files are missing; asking the other replicas for them');
  const count = Math.floor((to - from) / fileSize);
  // Create the newest file first. An interruption then leaves no gap in the log, which the next start might reject.
  series.fillGaps(Array.from({ length: count }, (_, i) => to - (i + 1) * fileSize));
  series.holes.sort((a, b) => a.from - b.from);
}

/** Truncates the log and queues to `end`, and syncs recovered log data that may exist only in the page cache. */
async function truncateAfterRecovery(deps: RecoveryDeps, { way, from }: Start, end: number): Promise<void> {
  const { log, queues } = deps;
  const untouched = way !== 'lost' && end >= (log.series.last as number) && isZeroAt(log, end);
  if (untouched) {
    log.openAt(end);
  } else {
    backUpTail(deps.files, deps.logger, deps.root, log, end);
    await log.truncate(end);
  }
  if (way !== 'stopped') for (const start of log.series.starts) if (start >= from) await log.series.syncFile(start);
  // The previous process may not have synced the directory entry of its newest file.
  await log.series.syncDirectories();
  queues.truncateAbove(end);
}

/** Whether `offset` is inside the record that begins at `start`, as the confirm offset of a slave can be. */
function isInsideRecord(log: CommitLog, start: number, offset: number): boolean {
  const size = Buffer.alloc(4);
  log.readInto(size, 0, size.length, start);
  return offset - start < Math.max(size.length, size.readInt32BE(0));
}

function isZeroAt(log: CommitLog, offset: number): boolean {
  const head = Buffer.alloc(8);
  log.readInto(head, 0, 8, offset);
  return head.every((byte) => byte === 0);
}
