import { type Clock, codeOf, type Files, type Logger } from '@batonmq/host';
import { RecordHeader, FOUND, LITE_PREFIX } from '@batonmq/message';
import type { LogDamage } from '../damage/log-damage';
import type { Dispatcher } from '../dispatch/dispatcher';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';
import type { ConsumeQueue } from '../queue/consume-queue';
import type { QueueTable } from '../queue/queue-table';
import { ProgressLogger } from '../recovery/progress-logger';
import { importLmq } from './import-lmq';

const STEP_BYTES = 8 << 20;
const WINDOW_BYTES = 4096;

type IndexState = 'loaded' | 'missing' | 'corrupt' | 'from another log';

export interface LmqRecoveryDeps {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly dispatcher: Dispatcher;
  readonly damage: LogDamage;
  /** Whether damage can be repaired from other replicas. */
  readonly hasReplicas: boolean;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly files: Files;
  readonly root: string;
  readonly isLiteTopic: (topic: string) => boolean;
}

/**
 * Brings the LMQ index to the dispatched offset, after the log and the other queues are recovered.
 *
 * | found | the log is dispatched from |
 * |---|---|
 * | an index that matches the log | the end of the index |
 * | no index, but LMQ directories in `consumequeue`, which are imported | the first record that they may lack |
 * | neither | the first LMQ record, if any is known |
 * | an invalid index | its start |
 *
 * In every case, LMQ directories supply the offsets of queues whose records have expired.
 * @param filesCompleteTo the queue files have the LMQ units of all records below this offset
 * @throws HostError
 */
export async function recoverLmqs(deps: LmqRecoveryDeps, filesCompleteTo: number): Promise<void> {
  const { log, queues, logger, clock } = deps;
  const { lmq } = queues;
  const { table } = lmq;
  const { journal, marker } = table;
  const directories = [...queues].filter(({ topic, queueId }) => lmq.owns(topic, queueId));
  marker.load();
  const found = log.series.first === undefined ? 'missing' : await loadIndex(deps);
  if (found !== 'loaded' && log.series.first !== undefined && (found !== 'missing' || marker.offset < Infinity)) {
    logger.warn({ path: journal.directory, found }, 'rebuilding the LMQ index; fully expired LMQs may restart at 0');
  }
  if (hasUnknownStart(deps, found, directories.length > 0)) marker.lowerTo(0);
  lmq.isLoaded = true;
  if (found !== 'loaded') await startIndex(deps, directories, filesCompleteTo);
  catchUp(deps);
  for (const { topic: name, maxOffset, maxPhysic } of found === 'loaded' && log.min > 0 ? directories : []) {
    if (maxPhysic <= log.min) lmq.restoreEnd({ name, maxOffset, lastStoreTimestamp: clock.wallMs() });
  }
  await lmq.sync();
  if (directories.length === 0) return;
  for (const queue of directories) queues.deleteQueue(queue);
  await queues.sync();
}

/** Whether LMQ records may precede the marker. */
function hasUnknownStart(deps: LmqRecoveryDeps, found: IndexState, hasFiles: boolean): boolean {
  const { journal, marker } = deps.queues.lmq.table;
  if (found === 'loaded') return marker.offset === Infinity;
  if (found !== 'missing' || hasRocksDb(deps)) return true;
  // With files, an index directory without a marker is left from an interrupted import or export.
  return marker.offset === Infinity && !hasFiles && deps.files.stat(journal.directory) !== undefined;
}

/** Starts a new index with the contents of `directories`, and sets the offset from which the log completes it. */
async function startIndex(deps: LmqRecoveryDeps, directories: ConsumeQueue[], filesCompleteTo: number): Promise<void> {
  const { log, queues, dispatcher, logger } = deps;
  const { lmq } = queues;
  const { journal, marker } = lmq.table;
  lmq.table.reset();
  const hasFiles = directories.length > 0;
  // A marker means that LMQ records went into an index that is now lost, so the files lack them too.
  const first = hasFiles ? marker.offset : Math.min(marker.offset, lmq.firstSkipped);
  // A truncation may have replaced the record at the marker, but every file starts with one.
  const lostFrom = first < dispatcher.position ? log.series.startOf(first) : Infinity;
  const liteFrom = liteFilesCompleteTo(deps, directories);
  const end = hasFiles ? Math.min(filesCompleteTo, dispatcher.position) : dispatcher.position;
  journal.logEnd = Math.min(lostFrom, liteFrom, end);
  if (!hasFiles && journal.logEnd === dispatcher.position) return;
  logger.info({ queues: directories.length, from: journal.logEnd }, 'building the LMQ index from files and the log');
  for (const queue of directories) importLmq(deps, queue);
  if (!hasFiles && liteFrom === Infinity) return;
  // The marker comes last, so that the files of an interrupted import are still trusted.
  await journal.sync(log.min);
  marker.lowerTo(0);
}

/**
 * Without `enableLmq`, RocketMQ replicates the messages of lite topics but writes no LMQ files for
 * them. The files are therefore known to be complete only up to their last unit.
 * @returns Infinity if no topic of type LITE has had a message
 */
function liteFilesCompleteTo({ queues, isLiteTopic }: LmqRecoveryDeps, directories: ConsumeQueue[]): number {
  if (![...queues].some(({ topic, maxOffset }) => maxOffset > 0 && isLiteTopic(topic))) return Infinity;
  return directories.reduce(
    (end, each) => (each.topic.startsWith(LITE_PREFIX) ? Math.max(end, each.maxPhysic) : end),
    0,
  );
}

/** RocketMQ keeps its LMQs there with `combineCQUseRocksdbForLmq` and `useSeparateStorePathForRocksdbCQ`. */
function hasRocksDb({ files, root }: LmqRecoveryDeps): boolean {
  return files.stat(`${root}/consumequeue_rocksdb`) !== undefined;
}

async function loadIndex(deps: LmqRecoveryDeps): Promise<IndexState> {
  const { log, queues, dispatcher } = deps;
  const { table } = queues.lmq;
  const found = table.load();
  if (found !== 'loaded') return found;
  // Stale blocks after the end must be gone for good before new ones are written.
  await table.journal.sync(log.min);
  try {
    queues.lmq.rewindTo(Math.min(table.journal.logEnd, dispatcher.position));
  } catch (error) {
    if (codeOf(error) === 'STORE_CORRUPT') return 'corrupt';
    throw error;
  }
  return matchesLog(deps) ? 'loaded' : 'from another log';
}

/** A broker that does not know the index, such as RocketMQ, may have truncated the log and written other records. */
function matchesLog({ log, queues, dispatcher, damage }: LmqRecoveryDeps): boolean {
  const { heads, journal } = queues.lmq.table;
  const cursor = new LogCursor(log, WINDOW_BYTES, true);
  const header = new RecordHeader();
  const isRecord = (phy: number): boolean => cursor.record(phy, header, log.end) > 0 && header.physicalOffset === phy;
  const isDamaged = (phy: number): boolean => damage.checkAround(phy) !== undefined;
  const { logEnd } = journal;
  const isBehind = logEnd > log.min && logEnd < dispatcher.position;
  if (isBehind && !isRecord(logEnd) && cursor.record(logEnd, header, log.end) !== FOUND.blank && !isDamaged(logEnd)) {
    return false;
  }
  let newest: number | undefined;
  for (const id of heads.reaching(log.min)) {
    if (newest === undefined || heads.get(id).lastPhy > heads.get(newest).lastPhy) newest = id;
  }
  if (newest === undefined) return true;
  const { lastPhy, lastStoreTimestamp } = heads.get(newest);
  return (isRecord(lastPhy) && header.storeTimestamp <= lastStoreTimestamp) || isDamaged(lastPhy);
}

function catchUp({ log, queues, dispatcher, hasReplicas, clock, logger, files }: LmqRecoveryDeps): void {
  const { journal } = queues.lmq.table;
  const end = dispatcher.position;
  dispatcher.position = Math.max(journal.logEnd, log.min);
  const progress = new ProgressLogger(clock, logger, 'indexing LMQs', dispatcher.position, end);
  while (dispatcher.position < end) {
    const isPaused = dispatcher.runForLmqs(end, STEP_BYTES);
    progress.at(dispatcher.position);
    if (isPaused || dispatcher.position >= end) continue;
    // Dispatch continues here after the repair, and skips what the other queues have.
    if (hasReplicas) return;
    journal.invalidate(`the commit log is unreadable at ${dispatcher.position} and must be repaired first`);
    // The blocks that follow claim to cover the skipped records.
    if (files.stat(journal.directory) !== undefined) files.syncDir(journal.directory);
    dispatcher.position = log.series.startOf(dispatcher.position) + log.fileSize;
  }
  dispatcher.position = end;
}
