export { Broker } from './broker';
export {
  capability,
  catalogOf,
  keysOf,
  type CapabilityDeclaration,
  type Capability,
  type LifecycleHooks,
} from './capability';
export { BrokerCore, type BrokerSettings } from './core/core';
export { NotLoaded, readThrough, resume, type Archive, type ArchivedQueue, type KeyQuery } from './core/archive';
export { bodyOf } from './core/replicated-table';
export { type PutMessageHook } from './core/put-hooks';
export type { OffsetReset } from './core/offsets/consumer-offsets';
export { isForeignRetry, narrowFilter, withoutForeignRetries } from './core/retry-owner';
export type { StateHandle } from './state/derived-state';
export { readQueue } from './state/log-reader';
export type { JavaAdapter, Leader, LeaderLog, Now, StateMachine } from './state/state-machine';
export { systemRecord } from './state/system-record';
export { isSystemRecord, originMarkOf, originOf, retryOwnerMark } from './core/record-marks';
export { Countdown, MAX_CLOCK_SKEW_MS, aheadByMs } from './state/countdown';
export type { LongLivedState } from './state/long-lived-state';
export { LockJournal } from './core/locks/lock-journal';
export type { MetadataChange, MetadataTable, TableDefinition } from './core/metadata/metadata-table';
export { BrokerRole } from './core/role';
export { PairCounts } from './core/traffic/pair-counts';
export { ensureTopic } from './core/topics/create-topic';
export { verifyStore } from './core/verify-store';
export { checkpointMetadata, importMetadata } from './core/metadata/checkpoint-metadata';
export { fallbackAccess } from './capabilities/access/fallback-access';
export { BrokerError, type BrokerErrorCode } from './errors';

// The capabilities listed in `@batonmq/capabilities`.
export { coldReads } from './capabilities/cold-reads/cold-reads';
export { compaction } from './capabilities/compaction/compaction';
export { accessControl } from './capabilities/access/access-control';
export { delayLevels } from './capabilities/delay/delay-levels';
export { forwarding } from './capabilities/forwarding/forwarding';
export { FallbackForwarder } from './capabilities/forwarding/fallback-forwarder';
export { operators } from './capabilities/operators/operators';
export { recall } from './capabilities/recall/recall-messages';
export { repair } from './capabilities/repair/repair';
export { replies } from './capabilities/replies/replies';
export { staticTopics } from './capabilities/static-topics/static-topics';
export { priorities } from './capabilities/priority/priorities';
export { traceTopic } from './capabilities/trace-topic/trace-topic';
export { timers } from './capabilities/timer/timers';
export { transactions } from './capabilities/transaction/transactions';
export { Tenants } from './core/tenants';
