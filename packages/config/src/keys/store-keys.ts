import { choice, clamped, flag, int, long, optional, optionalFlag, optionalText, ratio, text } from '../key-spec';
import { asHours } from '../list-keys';
import { haKeys } from './ha-keys';
import {
  noFilterBitmaps,
  noLocks,
  noMmap,
  noRocksDb,
  noThreads,
  notConfigurable,
  notNeeded,
  unsupported,
  unusedInRocketMq,
} from './no-effect';
import { timerKeys } from './timer-keys';

const pathKeys = {
  storePathRootDir: text((machine) => `${machine.homeDir}/store`, {
    fileOnly: true,
    defaultText: '`<home>/store`',
    doc: 'root directory of the store',
  }),
  storePathCommitLog: optionalText({
    fileOnly: true,
    defaultText: '`<storePathRootDir>/commitlog`',
    doc: 'commit log directories, comma-separated',
  }),
};

const sizeKeys = {
  mappedFileSizeCommitLog: optional(
    "that of the store's files, or else the master's; for a new group 1 GiB, or less if that exceeds a sixteenth of the free space",
    int(1024 ** 3, { min: 1, unit: 'B', doc: 'size of a commit log file; fixed once written' }),
  ),
  mappedFileSizeConsumeQueue: int(6000000, {
    min: 20,
    unit: 'B',
    doc: 'size of a consume queue file; rounded up to units of 20',
  }),
  mappedFileSizeConsumeQueueExt: int(48 * 1024 ** 2, {
    min: 1,
    unit: 'B',
    doc: 'size of the consumequeue_ext files that RocketMQ has written',
  }),
  mapperFileSizeBatchConsumeQueue: int(13800000, { min: 46, unit: 'B', doc: 'size of a batch consume queue file' }),
  maxHashSlotNum: int(5000000, { min: 1, unit: 'slots', doc: 'hash slots of an index file' }),
  maxIndexNum: int(20000000, { min: 2, unit: 'entries', doc: 'entries of an index file' }),
  maxMessageSize: int(4 * 1024 ** 2, {
    min: 1,
    unit: 'B',
    live: true,
    doc: 'maximum body size of a message that a client sends',
  }),
  maxTopicLength: int(127, { ...unusedInRocketMq, doc: 'maximum topic name' }),
  autoMessageVersionOnTopicLen: flag(true, {
    ...notConfigurable,
    doc: 'records with a two-byte topic length for long topics',
  }),
  enabledAppendPropCRC: flag(false, { doc: 'puts the CRC of each record into its properties' }),
  forceVerifyPropCRC: flag(false, {
    doc: 'verifies the property CRC of records that have one when the log is re-read',
  }),
  enableConsumeQueueExt: flag(false, { ...noFilterBitmaps, doc: 'writes filter bitmaps to consumequeue_ext' }),
  bitMapLengthConsumeQueueExt: int(64, {
    ...noFilterBitmaps,
    min: 0,
    unit: 'bits',
    doc: 'length of a bit map for filters',
  }),
};

const flushKeys = {
  flushDiskType: choice(['ASYNC_FLUSH', 'SYNC_FLUSH'], 'SYNC_FLUSH', {
    doc: 'whether a send waits for the disk; RocketMQ has ASYNC_FLUSH',
  }),
  syncFlushTimeout: int(5000, { min: 1, unit: 'ms', live: true, doc: 'flush timeout of a send with SYNC_FLUSH' }),
  flushIntervalCommitLog: int(500, {
    min: 1,
    unit: 'ms',
    doc: 'interval for commit log syncs with ASYNC_FLUSH; 16 MiB of unsynced data start one earlier',
  }),
  flushCommitLogLeastPages: int(4, {
    ...notNeeded,
    min: 0,
    unit: 'pages',
    doc: 'minimum dirty pages for a commit log flush',
  }),
  flushCommitLogThoroughInterval: int(10000, {
    min: 1,
    unit: 'ms',
    live: true,
    doc: 'interval between unconditional commit log flushes',
  }),
  flushCommitLogTimed: flag(true, { ...noThreads, doc: 'the flush thread sleeps instead of waiting' }),
  wakeFlushWhenPutMessage: flag(false, { ...noThreads, doc: 'a put wakes the flush thread' }),
  wakeCommitWhenPutMessage: flag(true, { ...noThreads, doc: 'a put wakes the commit thread' }),
  flushIntervalConsumeQueue: int(1000, { min: 1, unit: 'ms', doc: 'interval for consume queue syncs' }),
  flushConsumeQueueLeastPages: int(2, {
    ...notNeeded,
    min: 0,
    unit: 'pages',
    doc: 'minimum dirty pages for a consume queue flush',
  }),
  flushConsumeQueueThoroughInterval: int(60000, {
    min: 1,
    unit: 'ms',
    live: true,
    doc: 'interval between unconditional consume queue flushes',
  }),
  transientStorePoolEnable: flag(false, { ...noMmap, doc: 'buffers outside the page cache' }),
  transientStorePoolSize: int(5, { ...noMmap, doc: 'number of transient buffers' }),
  fastFailIfNoBufferInStorePool: flag(false, { ...noMmap, doc: 'rejects a put when no transient buffer is free' }),
  commitIntervalCommitLog: int(200, { ...noMmap, unit: 'ms', doc: 'interval for committing transient buffers' }),
  commitCommitLogLeastPages: int(4, { ...noMmap, unit: 'pages', doc: 'minimum dirty pages for a commit' }),
  commitCommitLogThoroughInterval: int(200, { ...noMmap, unit: 'ms', doc: 'interval between unconditional commits' }),
  writeWithoutMmap: flag(false, { ...noMmap, doc: 'writes files instead of mapping them' }),
  warmMapedFileEnable: flag(false, { ...noMmap, doc: 'touches every page of a new file' }),
  flushLeastPagesWhenWarmMapedFile: int(4096, { ...noMmap, unit: 'pages', doc: 'pages touched between syncs' }),
  enableRunningFlagsInFlush: flag(false, { ...notNeeded, doc: 'a failed sync makes the store unwritable' }),
  dataReadAheadEnable: flag(true, { doc: 'enables read-ahead for cold reads' }),
};

const appendKeys = {
  useReentrantLockWhenPutMessage: flag(true, { ...noLocks, doc: 'kind of lock around a put' }),
  useABSLock: flag(false, { ...noLocks, doc: 'kind of lock around a put' }),
  spinLockCollisionRetreatOptimalDegree: int(1000, { ...noLocks, doc: 'spins before the spin lock backs off' }),
  topicQueueLockNum: int(32, { ...noLocks, doc: 'locks that queues share' }),
  osPageCacheBusyTimeOutMills: long(1000, {
    ...notConfigurable,
    min: 0,
    unit: 'ms',
    doc: 'a put that takes longer counts as a busy page cache',
  }),
  putMessageTimeout: int(8000, { ...unusedInRocketMq, unit: 'ms', doc: 'put timeout' }),
  enableLmq: flag(false, { doc: 'enables light message queues (LMQ)' }),
  enableMultiDispatch: flag(false, { doc: 'dispatches one message to several LMQs' }),
  maxLmqConsumeQueueNum: int(20000, {
    min: 0,
    live: true,
    doc: 'maximum number of lite topics, if enableLmqQuota is set',
  }),
  maxAsyncPutMessageRequests: int(5000, { ...unusedInRocketMq, doc: 'maximum in-flight puts' }),
  debugLockEnable: flag(false, { ...noLocks, doc: 'stack dump of a long lock' }),
};

const dispatchKeys = {
  readUnCommitted: flag(false, { ...unsupported, doc: 'consumers may read beyond the confirm offset' }),
  putConsumeQueueDataByFileChannel: flag(true, { ...noMmap, doc: 'writes consume queues instead of mapping them' }),
  enableBuildConsumeQueueConcurrently: flag(false, { ...noThreads, doc: 'dispatch by several threads' }),
  batchDispatchRequestThreadPoolNums: int(16, { ...noThreads, doc: 'number of dispatch threads' }),
  messageIndexEnable: flag(true, { doc: 'index by key and unique id' }),
  messageIndexSafe: flag(false, { ...notNeeded, doc: 'recovery goes back as far as the index was flushed' }),
  checkCRCOnRecover: flag(true, { ...notConfigurable, doc: 'recovery checks body checksums' }),
  recheckReputOffsetFromCq: flag(false, {
    ...notNeeded,
    doc: 'derives the dispatch offset from the consume queues at startup',
  }),
  enableLogConsumeQueueRepeatedlyBuildWhenRecover: flag(false, {
    ...unusedInRocketMq,
    doc: 'logs units that recovery builds again',
  }),
  maxRecoveryCommitlogFiles: int(30, { ...unusedInRocketMq, doc: 'files that recovery reads' }),
  dispatchCqThreads: int(10, { ...unusedInRocketMq, doc: 'threads of dispatch' }),
  dispatchCqCacheNum: int(4096, { ...unusedInRocketMq, doc: 'cached dispatches' }),
  enableAsyncReput: flag(true, { ...unusedInRocketMq, doc: 'dispatch in the background' }),
  dispatchFromSenderThread: flag(false, { ...unusedInRocketMq, doc: 'dispatch by the sender' }),
  putMsgIndexHightWater: int(600000, { ...unusedInRocketMq, doc: 'index backlog' }),
};

const cleaningKeys = {
  cleanResourceInterval: int(10000, { min: 1, unit: 'ms', doc: 'interval between retention checks' }),
  deleteWhen: asHours(
    text('04', {
      unit: 'hours of the day',
      live: true,
      doc: 'hours at which expired files are deleted, separated by ;',
    }),
  ),
  fileReservedTime: optional(
    '72, but owed messages stay until the disk needs their space',
    int(72, { min: 0, unit: 'h', live: true, doc: 'how long commit log files are kept, read or not' }),
  ),
  deleteFileBatchMax: int(10, { min: 1, unit: 'files', live: true, doc: 'maximum files deleted per run' }),
  deleteCommitLogFilesInterval: int(100, { ...notNeeded, min: 0, unit: 'ms', doc: 'pause between commit log files' }),
  deleteConsumeQueueFilesInterval: int(100, {
    ...notNeeded,
    min: 0,
    unit: 'ms',
    doc: 'pause between consume queue files',
  }),
  destroyMapedFileIntervalForcibly: int(120000, {
    ...noMmap,
    unit: 'ms',
    doc: 'grace period for readers of a file being deleted',
  }),
  redeleteHangedFileInterval: int(120000, { ...noMmap, unit: 'ms', doc: 'retry interval for failed deletions' }),
  diskMaxUsedSpaceRatio: clamped(
    int(75, { unit: '%', live: true, doc: 'disk usage above which expired files are deleted at any hour' }),
    10,
    95,
  ),
  diskSpaceCleanForciblyRatio: optional(
    '85',
    clamped(
      int(85, {
        unit: '%',
        live: true,
        doc: 'disk usage above which unexpired files are deleted; see cleanFileForciblyEnable',
      }),
      30,
      100,
    ),
  ),
  diskSpaceWarningLevelRatio: optional(
    '90, and less than 4 GiB free',
    clamped(int(90, { unit: '%', live: true, doc: 'disk usage above which sends are rejected' }), 35, 100),
  ),
  diskSpaceSufficientBytes: long(0, {
    min: 0,
    unit: 'B',
    live: true,
    doc: 'free space above which the three disk ratios do not apply, for disks with other data; 0: none',
  }),
  cleanFileForciblyEnable: optionalFlag('only files that are owed to nobody', {
    live: true,
    doc: 'whether a filling disk deletes unexpired files; true deletes unread messages too, as RocketMQ does by default',
  }),
  keepFilesInNewGroup: flag(true, {
    doc: 'whether a new replica group saves needed messages beside its log; mqadmin keepFiles changes that later',
  }),
  replicasPerDiskPartition: int(1, { ...unsupported, min: 1, unit: 'brokers', doc: 'brokers that share the disk' }),
  logicalDiskSpaceCleanForciblyThreshold: ratio(0.8, {
    ...notConfigurable,
    doc: 'threshold for brokers that share a disk',
  }),
  correctLogicMinOffsetForceInterval: int(300000, {
    ...notNeeded,
    min: 1,
    unit: 'ms',
    doc: 'interval for correcting the start of batch queues',
  }),
  correctLogicMinOffsetSleepInterval: int(1, {
    ...notNeeded,
    min: 0,
    unit: 'ms',
    doc: 'pause between minimum offset corrections',
  }),
  maxBatchDeleteFilesNum: int(50, { ...unusedInRocketMq, doc: 'maximum files deleted per run' }),
  enableCleanExpiredOffset: flag(false, { ...unusedInRocketMq, doc: 'cleaning of offsets' }),
  mappedFileSwapEnable: flag(true, { ...unusedInRocketMq, doc: 'unmaps cold files' }),
  commitLogForceSwapMapInterval: long(43200000, { ...unusedInRocketMq, unit: 'ms', doc: 'swapping' }),
  commitLogSwapMapInterval: long(3600000, { ...unusedInRocketMq, unit: 'ms', doc: 'swapping' }),
  commitLogSwapMapReserveFileNum: int(100, { ...unusedInRocketMq, unit: 'files', doc: 'swapping' }),
  logicQueueForceSwapMapInterval: long(43200000, { ...unusedInRocketMq, unit: 'ms', doc: 'swapping' }),
  logicQueueSwapMapInterval: long(3600000, { ...unusedInRocketMq, unit: 'ms', doc: 'swapping' }),
  logicQueueSwapMapReserveFileNum: int(20, { ...unusedInRocketMq, unit: 'files', doc: 'swapping' }),
  cleanSwapedMapInterval: long(300000, { ...unusedInRocketMq, unit: 'ms', doc: 'swapping' }),
};

const readKeys = {
  maxTransferBytesOnMessageInMemory: int(262144, {
    min: 1,
    unit: 'B',
    live: true,
    doc: 'maximum bytes per pull of recent messages',
  }),
  maxTransferCountOnMessageInMemory: int(32, {
    min: 1,
    unit: 'messages',
    live: true,
    doc: 'maximum messages per pull of recent messages',
  }),
  maxTransferBytesOnMessageInDisk: int(65536, {
    min: 1,
    unit: 'B',
    live: true,
    doc: 'maximum bytes per pull of old messages',
  }),
  maxTransferCountOnMessageInDisk: int(32, {
    min: 1,
    unit: 'messages',
    live: true,
    doc: 'maximum messages per pull of old messages',
  }),
  accessMessageInMemoryMaxRatio: int(40, {
    unit: '% of memory',
    live: true,
    doc: 'how much of the log counts as recent',
  }),
  accessMessageInMemoryHotRatio: int(26, {
    ...notNeeded,
    unit: '% of memory',
    doc: 'how much of the log counts as hot',
  }),
  maxFilterMessageSize: int(16000, {
    min: 20,
    unit: 'B',
    live: true,
    doc: 'consume queue bytes scanned per filtered pull',
  }),
  travelCqFileNumWhenGetMessage: int(1, {
    ...notNeeded,
    min: 1,
    unit: 'files',
    doc: 'consume queue files scanned per pull',
  }),
  maxMsgsNumBatch: int(64, { min: 1, unit: 'messages', live: true, doc: 'maximum messages per query by key' }),
  defaultQueryMaxNum: int(32, { min: 1, unit: 'messages', live: true, doc: 'default result limit of a query' }),
  maxConsumeQueueScan: int(20000, {
    ...notNeeded,
    min: 1,
    unit: 'units',
    doc: 'consume queue units scanned to estimate lag',
  }),
  sampleCountThreshold: int(5000, {
    ...notNeeded,
    min: 1,
    unit: 'units',
    doc: 'matches after which a lag estimate stops',
  }),
  offsetCheckInSlave: flag(false, { ...notConfigurable, doc: 'a slave corrects offsets beyond its queues' }),
  diskFallRecorded: flag(true, { ...notNeeded, doc: 'counts how far consumers read behind' }),
  searchBcqByCacheEnable: flag(true, { ...notNeeded, doc: 'caches the search in batch queues' }),
  coldDataFlowControlEnable: flag(false, { live: true, doc: 'limits the cold read rate per group' }),
  coldDataScanEnable: flag(false, { ...noMmap, doc: 'scans page cache residency' }),
  timerColdDataCheckIntervalMs: int(60000, { ...noMmap, unit: 'ms', doc: 'interval between page cache scans' }),
  sampleSteps: int(32, { ...noMmap, unit: 'pages', doc: 'sampling step of page cache scans' }),
  pullBatchMaxMessageCount: int(160, { ...unusedInRocketMq, unit: 'messages', doc: 'maximum messages per batch pull' }),
};

/** BatonMQ extensions; RocketMQ does not have these keys. */
const ownKeys = {
  tailCacheBytes: int(32 * 1024 ** 2, {
    min: 1024 ** 2,
    unit: 'B',
    doc: 'memory for the newest part of the commit log',
  }),
  scrubBytesPerSecond: int(4 * 1024 ** 2, {
    min: 0,
    unit: 'B/s',
    doc: 'read rate of the background commit log scrub (CRC check); 0 disables it',
  }),
  scrubInterval: long(24 * 3600000, { min: 1, unit: 'ms', doc: 'interval between the starts of two scrubs' }),
  haStalledSlaveMs: int(600, {
    min: 100,
    unit: 'ms',
    doc: 'time without ack progress after which a slave is removed from the SyncStateSet, if two members and those that sends need remain',
  }),
  haLateSlaveMs: int(150, {
    min: 0,
    unit: 'ms',
    doc: 'with allAckInSyncStateSet, a slave that is persistently this much later than the others leaves the SyncStateSet, if enough replicas remain; 0 disables it',
  }),
  haContinueWhenCutOff: optionalFlag('true if there is only one controller, with Raft', {
    live: true,
    doc: 'a master that reaches neither a controller nor some member goes on acknowledging sends, which are lost if it has been replaced; only with allAckInSyncStateSet off, which true implies at a start, and with inSyncReplicas and minInSyncReplicas at 1',
  }),
  haTruncateBelowConfirm: flag(false, {
    doc: 'allows truncating confirmed messages that the master lacks after a forced election or a restore',
  }),
};

const compactionKeys = {
  enableCompaction: flag(true, { doc: 'topics that keep the last message of each key' }),
  compactionMappedFileSize: int(100 * 1024 ** 2, { min: 1, unit: 'B', doc: 'size of a compacted log file' }),
  compactionCqMappedFileSize: int(10 * 1024 ** 2, { min: 1, unit: 'B', doc: 'size of a compacted queue file' }),
  maxOffsetMapSize: int(100 * 1024 ** 2, { min: 1, unit: 'B', live: true, doc: 'memory of one compaction' }),
  compactionScheduleInternal: int(900000, { min: 1, unit: 'ms', doc: 'interval for compaction' }),
  compactionThreadNum: int(6, { ...noThreads, doc: 'threads of compaction' }),
};

const rocksDbKeys = {
  rocksdbCQDoubleWriteEnable: flag(false, { ...noRocksDb, doc: 'writes both kinds of queues' }),
  combineCQLoadingCQTypes: text('default;defaultRocksDB', { ...noRocksDb, doc: 'kinds of queues loaded' }),
  combineCQPreferCQType: text('default', { ...noRocksDb, doc: 'kind that is read' }),
  combineAssignOffsetCQType: text('default', { ...noRocksDb, doc: 'kind that assigns offsets' }),
  combineCQEnableCheckSelf: flag(false, { ...noRocksDb, doc: 'compares both kinds' }),
  combineCQMaxExtraSearchCommitLogFiles: int(3, {
    ...noRocksDb,
    unit: 'files',
    doc: 'files searched when they differ',
  }),
  cleanRocksDBDirtyCQIntervalMin: long(60, { ...noRocksDb, unit: 'min', doc: 'interval for cleaning' }),
  statRocksDBCQIntervalSec: long(10, { ...noRocksDb, unit: 's', doc: 'interval for statistics' }),
  memTableFlushIntervalMs: long(3600000, { ...noRocksDb, unit: 'ms', doc: 'interval for flushes' }),
  realTimePersistRocksDBConfig: flag(true, { ...noRocksDb, doc: 'writes metadata at once' }),
  enableRocksDBLog: flag(false, { ...noRocksDb, doc: 'log of RocksDB' }),
  enableAcceleratedRecovery: flag(false, { ...noRocksDb, doc: 'faster recovery' }),
  bottomMostCompressionTypeForConsumeQueueStore: text('zstd', { ...noRocksDb, doc: 'compression of the last level' }),
  rocksdbCompressionType: text('lz4', { ...noRocksDb, doc: 'compression' }),
  rocksdbFlushWalFrequency: int(1024, { ...noRocksDb, doc: 'writes between log flushes' }),
  rocksdbWalFileRollingThreshold: long(1024 ** 3, { ...noRocksDb, unit: 'B', doc: 'size of a log file' }),
};

/** Keys of the message store, replication included. @source MessageStoreConfig */
export const storeKeys = {
  ...pathKeys,
  ...sizeKeys,
  ...flushKeys,
  ...appendKeys,
  ...dispatchKeys,
  ...cleaningKeys,
  ...readKeys,
  ...ownKeys,
  ...timerKeys,
  ...compactionKeys,
  ...haKeys,
  ...rocksDbKeys,
};
