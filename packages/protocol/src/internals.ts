/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type {
  ClientConnection,
  ConsumerConnection,
  ConsumerData,
  ConsumerRunningInfo,
  HeartbeatData,
} from './bodies/clients';
export { LITE_POLICY, type LiteOffsetOption, type LiteSubscriptionChange } from './bodies/lite';
export type { AclInfo, UserInfo } from './bodies/metadata';
export type {
  Damage,
  MissingFiles,
  Election,
  ElectionPreview,
  EpochCache,
  HaStatus,
  SyncStateChange,
  UnlistedBroker,
} from './bodies/replication';
export type { BrokerData } from './bodies/routes';
export { controllerMembers } from './controller-members';
export { replyRequests, variantOf } from './families';
export { RESEND_FLAG, HOP, SEND_ID, SEND_ID_PROPERTY, SendIds, ForwardingHeader } from './forwarding';
export { internalAddressFallback, internalAddressOf } from './internal-address';
export { outlivesCaller, pollTimeOf, remainingPollTime } from './long-poll';
export { Action, resourceNames, type ActionName, type RequiredPermission } from './permissions';
export { batchAcksOf, encodeBatchAcks, type BatchAck } from './pop/batch-ack';
export { ORDERED, ackKey, formatPopHandle, hasReceiptKey, renewalKey } from './pop/handle';
export { liteGroupOf, type LiteGroup } from './pop/lite-group';
export { poppedLiteMessages } from './pop/lite-messages';
export { OffsetInfo } from './pop/offset-info';
export { releasePopped } from './pop/release';
export { markedTopic, originalTopic, ownAttempts, popRetryTopic, retryMark, type RetryMark } from './pop/retry-topic';
export { StaticTopicHeader } from './shared-fields';
export { NO_TOPICS, TOPICS_MORE, TOPICS_SINCE, TOPICS_UP_TO } from './topic-delta';
export { MAX_EXPRESSION_LENGTH } from './filter-limits';
export { DEFAULT_QUOTA, QUOTA_RATES, type Quota } from './bodies/quota';
export { canonicalFilter } from './canonical-filter';
export { auditChanges } from './audit-changes';
export { isReplicatedChange } from './is-replicated-change';
export { onlyForChanges } from './permissions';
export { isFromApplication } from './is-from-application';
export type { QueueBacklog, QueueTrend } from './bodies/stats';
export { isInternalGroup } from './internal-groups';
export { diagnosticsField, readDiagnostics } from './diagnostics-field';
export { readSymptoms, symptomsField, type RedeliveryReport, type SlowSendsReport } from './symptom-fields';
export { validNames, watchRejections } from './watch-rejections';
export { durabilityAdvice } from './durability-advice';
export { OWN_RELEASE } from './own-release';
export {
  USER_FIELDS,
  differingEntries,
  entriesOf,
  javaUserStores,
  listedAccounts,
  policiesOf,
  type AccountEntries,
  type ListedAccount,
} from './user-entries';
