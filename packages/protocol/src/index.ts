/** The declarations of all standard requests, for example `Requests.SendMessageV2`. */
export * as Requests from './requests';
export { defineRequest, type ChangeDescription, type RequestDeclaration } from './define-request';
export { requestCatalog, standardRequests, type RequestCatalog } from './catalog';
export {
  onGroup,
  onTopic,
  readCluster,
  updateCluster,
  Action,
  resourceNames,
  onlyForChanges,
  type ActionName,
  type RequiredPermission,
} from './permissions';
export { bytesBody, jsonBody, textBody } from './bodies/codecs';
export type { MessageQueue, TopicRouteData, BrokerData } from './bodies/routes';
export type {
  SubscriptionData,
  ClientConnection,
  ConsumerConnection,
  ConsumerData,
  ConsumerRunningInfo,
  HeartbeatData,
} from './bodies/clients';
export {
  GROUP_KEYS,
  TOPIC_KEYS,
  type GroupConfig,
  type TopicConfig,
  type AclInfo,
  type UserInfo,
} from './bodies/metadata';
export { pullRequests, sendRequests, replyRequests, variantOf } from './families';
export {
  parsePopHandle,
  ORDERED,
  ackKey,
  formatPopHandle,
  hasReceiptKey,
  renewalKey,
  type PopHandle,
} from './pop/handle';
export { withHandles, OffsetInfo, type PoppedMessage } from './pop/offset-info';
export { LITE_POLICY, type LiteOffsetOption, type LiteSubscriptionChange } from './bodies/lite';
export type {
  Damage,
  MissingFiles,
  OwedMessages,
  TopicReader,
  Election,
  ElectionPreview,
  EpochCache,
  HaStatus,
  SyncStateChange,
  UnlistedBroker,
} from './bodies/replication';
export {
  KEPT_FILES,
  KEPT_FILES_KEY,
  RESERVE_TIME,
  reserveHoursOf,
  type KeptFilesState,
  type QueueFloorsPage,
  type Retention,
} from './bodies/retention';
export { controllerMembers } from './controller-members';
export { RESEND_FLAG, HOP, SEND_ID, SEND_ID_PROPERTY, SendIds, ForwardingHeader } from './forwarding';
export { internalAddressFallback, internalAddressOf } from './internal-address';
export { outlivesCaller, pollTimeOf, remainingPollTime } from './long-poll';
export { batchAcksOf, encodeBatchAcks, type BatchAck } from './pop/batch-ack';
export { liteGroupOf, type LiteGroup } from './pop/lite-group';
export { poppedLiteMessages } from './pop/lite-messages';
export { releasePopped } from './pop/release';
export { markedTopic, originalTopic, ownAttempts, popRetryTopic, retryMark, type RetryMark } from './pop/retry-topic';
export { StaticTopicHeader } from './shared-fields';
export { NO_TOPICS, TOPICS_MORE, TOPICS_SINCE, TOPICS_UP_TO } from './topic-delta';
export { MAX_EXPRESSION_LENGTH } from './filter-limits';
export { DEFAULT_QUOTA, QUOTA_RATES, type Quota } from './bodies/quota';
export { canonicalFilter } from './canonical-filter';
export { auditChanges } from './audit-changes';
export { isReplicatedChange } from './is-replicated-change';
export { isFromApplication } from './is-from-application';
export { PAGE_ROWS, type LagSum, type QueueBacklog, type QueueTrend } from './bodies/stats';
export { whyNeverMatches, type ExistingNames } from './never-matches';
export { MAX_LETTERS_PER_REQUEST } from './requests/dead-letters';
export { TOOLS_GROUP, isInternalGroup } from './internal-groups';
export { diagnosticsField, readDiagnostics } from './diagnostics-field';
export { readSymptoms, symptomsField, type RedeliveryReport, type SlowSendsReport } from './symptom-fields';
export { validNames, watchRejections } from './watch-rejections';
export {
  DELETED_OWED_PREFIX,
  RELEASE_COMMANDS,
  SPACE_HOLDER_KEY,
  decodeSpaceHolder,
  encodeSpaceHolder,
  releaseValuesOf,
  type SpaceHolder,
} from './space-holder';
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
