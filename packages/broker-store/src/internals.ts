/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { cleaningModeOf, reservedHoursOf, type CleaningMode, type Verdict } from './cleaning/clean-policy';
export { NOTHING_KEPT, keptDirectoryOf, type DueLog, type KeptLog, type LogSaver } from './cleaning/log-saver';
export { DISCARDED } from './cleaning/discarded-files';
export { Fullness, fullnessOf, usedRatio } from './cleaning/fullness';
export { UNKNOWN_NEEDS, type NeededLog, type OwedLog } from './cleaning/owed-log';
export { maskBadSectors } from './damage/bad-sectors';
export { FileSeries } from './file-series';
export { BATCH_UNIT_BYTES, BatchUnit, writeBatchUnit } from './format/batch-unit';
export { parseDelayLevels } from './format/delay-levels';
export { fileName, startOffsetOf } from './format/file-name';
export { messagesIn } from './format/message-count';
export { CLOCK_AT_PUT, CLOCK_TOLERANCE_MS, putTime } from './format/put-time';
export { systemMarkOf } from './format/system-mark';
export type { InheritedDeletion } from './inherited/inheritance';
export { isImplicitLmq, isLmqName, isLmqTopic } from './lmq/lmq-name';
export { USUAL_LOG_FILE_BYTES } from './log/log-file-size';
export { OpenFiles } from './open-files';
export type { QueueEnd } from './queue/queue-ends';
export { TopicDirectories } from './queue/topic-directories';
export type { GetResult } from './read/get-result';
export { KeyQueryBudget, hasKey, keyPrefixHash } from './read/query-by-key';
export { wasLastUsedByJava, wasLastUsedByUs } from './store/directory-lock';
export { lockStore } from './store/lock-store';
export { MAX_SKIPPED_BYTES, filterBudget, skipCost } from './read/filter-budget';
export { requireKnownFormat } from './store/store-format';
export { Trash } from './store/trash';
export { dispatchTicks } from './dispatch/dispatch-cost';
export { BackgroundReads } from './loading/background-reads';
export { NotCached, NotLoaded } from './loading/not-loaded';
export { ProgressGuard } from './loading/progress-guard';
export { Block, logOffsetOf, storeTimestampOf } from './segments/block';
export { ChunkBuilder, type EncodedChunk } from './segments/chunk-builder';
export { FRAME_HEADER_BYTES, damageOfFrames, encodeFrame, payloadOf, sealFrame } from './segments/frame';
export { IndexBuilder } from './segments/index-builder';
export { lmqPlacesOf } from './segments/lmq-places';
export { chunkName, type Extent, type Segment, type SegmentQueue } from './segments/segment';
export {
  Paging,
  blocksWithKey,
  decodeRunPage,
  endOf,
  queueName,
  runPageOf,
  type BlockLocation,
  type IndexHeader,
  type Run,
  type RunPage,
} from './segments/segment-index';
export { extendTrail, type Trail } from './segments/trail';
