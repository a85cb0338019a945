export { MessageStore, type QueueRange } from './message-store';
export type { StoreStatus } from './store/status';
export type { DamagedRange, DamageListener } from './damage/log-damage';
export type { DamagedMessages, StoreDamage } from './damage/store-damage';
export type { RecordSource } from './damage/range-repair';
export { ReplicaLog } from './replica-log';
export type { BorrowedBytes } from './log/commit-log';
export { StoreError, type StoreErrorCode } from './errors';
export { resolveOptions, type ResolvedOptions, type StoreOptions } from './options';
export { PutResult, type BatchInput, type MessageInput, type PutStatus } from './put/messages';
export type { GetResult, GetStatus, MessageFilter } from './read/get-result';
export { hasKey, keyPrefixHash, type KeyKind, type KeyQueryResult } from './read/query-by-key';
export type { ArrivalListener } from './dispatch/dispatcher';

export { wasLastUsedByUs } from './store/directory-lock';
export { truncatedMessages } from './inspect/truncated-messages';
export { inspectStore, type InspectOptions } from './inspect/inspect-store';
export { reportText } from './inspect/report-text';
export type { IndexReport, QueueReport, SegmentReport, StoreProblem, StoreReport } from './inspect/report';

export { usedRatio } from './cleaning/clean-policy';
export { ExpiryClock } from './cleaning/expiry-clock';
export { messagesIn } from './format/message-count';
export { deliveryTime, parseDelayLevels } from './format/delay-levels';
export { CLOCK_AT_PUT, CLOCK_TOLERANCE_MS, putTime } from './format/put-time';
export type { LmqCatalog, LmqInfo } from './lmq/lmq-catalog';
export { LMQ_NAMES, LMQ_OFFSETS } from './lmq/lmq-dispatch';
export { isLmqTopic } from './lmq/lmq-name';
export { exportLmqs, type LmqExportHost } from './lmq/export-lmqs';

// For features that keep files of their own in the store's formats.
export { FileSeries } from './file-series';
export { OpenFiles } from './open-files';
export { BATCH_UNIT_BYTES, BatchUnit, writeBatchUnit } from './format/batch-unit';
export { fileName, startOffsetOf } from './format/file-name';

export type { RetentionHold, RetentionHolds } from './cleaning/retention-holds';
export type { QueueEnd } from './queue/queue-ends';
export { DYNAMIC_STORE_OPTIONS } from './options';
export { maskBadSectors } from './damage/bad-sectors';
