export { Broker, type BrokerOptions } from './broker';
export type { BrokerRole } from './core/role/role';
export type { RoleChange } from './core/role/role-events';
export type {
  ClientContext,
  ConsumeMessageContext,
  ConsumeMessageHook,
  MessageHooks,
  SendMessageContext,
  SendMessageHook,
  SendMessageResult,
  SentMessage,
} from './core/hooks/message-hooks';
export {
  capability,
  catalogOf,
  keysOf,
  type CapabilityDeclaration,
  type Capability,
  type LifecycleHooks,
} from './capability';
export type { CapabilityContext, CapabilityTable } from './capability-context';
export type { BrokerSettings } from './core/settings';
export { type PutMessageHook } from './core/write/put-hooks';
export type { StateHandle } from './state/derived-state';
export { readQueue } from './state/log-reader';
export type { Leader, LeaderLog, Now, StateMachine } from './state/state-machine';
export { originMarkOf, originOf } from './core/records/record-marks';
export type { MetadataChange } from './core/metadata/metadata-table';
export { BrokerError, type BrokerErrorCode } from './errors';
export { brokerFallback, type BrokerFallback } from './fallback';
export { StoppedStore } from './stopped-store';

export { capabilities } from './capabilities/standard-list';
export { accessControl } from './capabilities/access/access-control';
export { coldReads } from './capabilities/cold-reads/cold-reads';
export { compaction } from './capabilities/compaction/compaction';
export { delayLevels } from './capabilities/delay/delay-levels';
export { forwarding } from './capabilities/forwarding/forwarding';
export { liteTopics } from './capabilities/lite-topics/lite-topics';
export { operators } from './capabilities/operators/operators';
export { pop } from './capabilities/pop/pop';
export { priorities } from './capabilities/priority/priorities';
export { quotas } from './capabilities/quotas/quotas';
export { recall } from './capabilities/recall/recall-messages';
export { repair } from './capabilities/repair/repair';
export { replies } from './capabilities/replies/replies';
export { SqlError, type SqlErrorCode } from './capabilities/sql/errors';
export { SqlFilter } from './capabilities/sql/sql-filter';
export { sqlFilters } from './capabilities/sql/sql-filters';
export { staticTopics } from './capabilities/static-topics/static-topics';
export { timers } from './capabilities/timer/timers';
export { traceTopic } from './capabilities/trace-topic/trace-topic';
export { transactions } from './capabilities/transaction/transactions';
