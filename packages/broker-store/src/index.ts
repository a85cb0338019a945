export { MessageStore, type QueueRange } from './message-store';
export { ReplicaLog, type StorageCondition } from './replica-log';
export { StoreError, type StoreErrorCode } from './errors';
export { DYNAMIC_STORE_OPTIONS, type StoreOptions, type ResolvedOptions } from './options';
export type { ArrivalListener } from './dispatch/dispatcher';
export type { AcceptedPut, BatchInput, MessageInput, PutResult, PutStatus, RejectedPut } from './put/messages';
export type { GetStatus, MessageFilter, ReadOptions, ReadResult } from './read/get-result';
export type { StoreReader } from './store-reader';
export type { StoreStatus } from './store/status';
export type { BorrowedBytes } from './log/commit-log';
export type { KeyKind, KeyQueryResult } from './read/query-by-key';

export type { CleaningResult } from './cleaning/cleaner';
export type { RetentionHold, RetentionHolds } from './cleaning/retention-holds';
export type { DamagedRange, DamageListener } from './damage/log-damage';
export type { RecordSource } from './damage/range-repair';
export type { DamagedMessages, StoreDamage } from './damage/store-damage';
export type { LmqCatalog, LmqInfo } from './lmq/lmq-catalog';

export { truncatedMessages } from './inspect/truncated-messages';
export { inspectStore, type InspectOptions, type InspectHost } from './inspect/inspect-store';
export { reportText } from './inspect/report-text';
export type { IndexReport, QueueReport, SegmentReport, StoreProblem, StoreReport } from './inspect/report';

export { exportLmqs, type LmqExportHost } from './lmq/export-lmqs';
