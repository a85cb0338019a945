export { MessageStore } from './message-store';
export { ReplicaLog } from './replica-log';
export { StoreError, type StoreErrorCode } from './errors';
export type { StoreOptions } from './options';
export { PutResult, type BatchInput, type MessageInput, type PutStatus } from './put/messages';
export type { GetResult, GetStatus, MessageFilter } from './read/get-result';

export { truncatedMessages } from './inspect/truncated-messages';
export { inspectStore } from './inspect/inspect-store';
export { reportText } from './inspect/report-text';
export type { StoreReport } from './inspect/report';

export { exportLmqs } from './lmq/export-lmqs';
