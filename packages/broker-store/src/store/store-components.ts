import type { Host } from '@batonmq/host';
import { RecordCheck } from '@batonmq/message';
import { Checkpoint } from '../checkpoint';
import { Cleaner } from '../cleaning/cleaner';
import { LogDamage } from '../damage/log-damage';
import { RecordChecksums } from '../damage/record-checksums';
import { type ArrivalListener, Dispatcher, Listeners } from '../dispatch/dispatcher';
import { parseDelayLevels } from '../format/delay-levels';
import { IndexService } from '../index-file/index-service';
import { Inheritance } from '../inherited/inheritance';
import { LmqDispatch } from '../lmq/lmq-dispatch';
import { LmqIndex } from '../lmq/lmq-index';
import { LmqTable } from '../lmq/lmq-table';
import { BackgroundReads } from '../loading/background-reads';
import { CommitLog } from '../log/commit-log';
import { logDirectories, type ResolvedOptions } from '../options';
import { Appender } from '../put/appender';
import { BatchTable } from '../queue/batch-table';
import { ExtUnits } from '../queue/ext-units';
import { QueueTable } from '../queue/queue-table';
import { TopicDirectories, queueDirectories } from '../queue/topic-directories';
import { Manifest } from '../recovery/manifest';
import { UnreachedEnds } from '../recovery/unreached-ends';
import { StoreFormat } from './store-format';
import { Trash } from './trash';

/** Files of the LMQ journal have 64 MiB by default. */
const LMQ_FILES_PER_LOG_FILE = 16;

/** The components shared by the services of a `MessageStore`. Constructing them does no I/O. */
export interface StoreComponents {
  readonly host: Host;
  readonly options: ResolvedOptions;
  readonly format: StoreFormat;
  readonly reads: BackgroundReads;
  readonly commitLog: CommitLog;
  /** RocketMQ's checks, for records from another replica. */
  readonly check: RecordCheck;
  /** Validates records read from disk. */
  readonly checksums: RecordChecksums;
  readonly damage: LogDamage;
  readonly table: QueueTable;
  readonly topicDirectories: TopicDirectories;
  readonly trash: Trash;
  readonly extUnits: ExtUnits;
  readonly checkpoint: Checkpoint;
  readonly index: IndexService | undefined;
  readonly arrivals: Listeners<Parameters<ArrivalListener>>;
  readonly dispatcher: Dispatcher;
  readonly appender: Appender;
  readonly cleaner: Cleaner;
  readonly manifest: Manifest;
  readonly unreachedEnds: UnreachedEnds;
  readonly inheritance: Inheritance;
}

export function createComponents(given: Host, options: ResolvedOptions): StoreComponents {
  const o = options;
  const root = o.storePathRootDir;
  const reads = new BackgroundReads(given);
  const topicDirectories = new TopicDirectories({ ...given, files: reads.files }, root, queueDirectories(root));
  const host = { ...given, files: topicDirectories.files };
  const { files, log: logger, clock } = host;

  const commitLog = new CommitLog(files, logger, reads, {
    directories: logDirectories(o.storePathCommitLog),
    fileSize: o.mappedFileSizeCommitLog,
    tailCacheBytes: o.tailCacheBytes,
  });

  const trash = new Trash(host, `${root}/trash`);
  const batches = new BatchTable(files, logger, trash, `${root}/batchconsumequeue`, o.mapperFileSizeBatchConsumeQueue);
  const queueSize = o.mappedFileSizeConsumeQueue;
  const extUnits = new ExtUnits(files, trash, `${root}/consumequeue_ext`, o.mappedFileSizeConsumeQueueExt);
  const lmqs = new LmqIndex(new LmqTable(host, root, o.mappedFileSizeCommitLog / LMQ_FILES_PER_LOG_FILE), commitLog);
  const queues = `${root}/consumequeue`;
  const table = new QueueTable(files, logger, trash, queues, queueSize, batches, o.isBatchTopic, extUnits, lmqs);

  const checkpoint = new Checkpoint(host, `${root}/checkpoint`);
  const index = o.messageIndexEnable
    ? new IndexService(host, `${root}/index`, o.maxHashSlotNum, o.maxIndexNum)
    : undefined;

  const arrivals = new Listeners<Parameters<ArrivalListener>>(logger);
  const levels = parseDelayLevels(o.messageDelayLevel);
  const lmq = new LmqDispatch(lmqs, o.enableLmq && o.enableMultiDispatch);
  const checksums = new RecordChecksums(host, `${root}/checksums`, commitLog.fileSize, o.forceVerifyPropCRC);
  const damage = new LogDamage(commitLog, checksums, logger);
  const dispatcher = new Dispatcher(commitLog, checksums, damage, table, lmq, levels, index, arrivals, logger);

  const appender = new Appender(clock, host.checksums, commitLog, table, lmq, o);
  const check = new RecordCheck(host.checksums, o.forceVerifyPropCRC);
  const cleaner = new Cleaner(host, o, commitLog, table, index, checkpoint, reads);

  const manifest = new Manifest(host, root, () => ({
    logStart: Math.max(0, commitLog.min),
    position: dispatcher.position,
    queues: Array.from(table.all(), (queue) => [queue.topic, queue.queueId, queue.minOffset, queue.maxOffset]),
    index: index?.rows() ?? [],
  }));

  return {
    host,
    options,
    format: new StoreFormat(files, root),
    reads,
    commitLog,
    check,
    checksums,
    damage,
    table,
    topicDirectories,
    trash,
    extUnits,
    checkpoint,
    index,
    arrivals,
    dispatcher,
    appender,
    cleaner,
    manifest,
    unreachedEnds: new UnreachedEnds(host, root, table, commitLog),
    inheritance: new Inheritance({ host, root, commitLog, table, checkpoint }),
  };
}

/** storeTimestamp of the newest record, put here or dispatched. */
export function lastTimestamp({ appender, dispatcher }: StoreComponents): number {
  return Math.max(appender.lastTimestamp, dispatcher.lastTimestamp);
}
