/** The declarations of all standard requests, for example `Requests.SendMessageV2`. */
export * as Requests from './requests';
export { defineRequest, type RequestDeclaration, type RetryRule, type ServedBy } from './define-request';
export { requestCatalog, standardRequests, type RequestCatalog } from './catalog';
export {
  Action,
  ifNamed,
  onGroup,
  onTopic,
  readAllGroups,
  readAllTopics,
  readCluster,
  resourceNames,
  updateCluster,
  type ActionName,
  type RequiredPermission,
  type RequiredPermissions,
} from './permissions';

export { bytesBody, jsonBody, textBody } from './bodies/codecs';
export type { BrokerData, MessageQueue, QueueData, TopicRouteData } from './bodies/routes';
export type {
  ClientConnection,
  ConsumerConnection,
  ConsumerData,
  ConsumerRunningInfo,
  HeartbeatData,
  SubscriptionData,
} from './bodies/clients';
export type { AclInfo, GroupConfig, TopicConfig, UserInfo } from './bodies/metadata';
export type { Damage, Election, ElectionPreview, EpochCache, HaStatus, SyncStateChange } from './bodies/replication';

export { NO_TOPICS, TOPICS_MORE, TOPICS_SINCE, TOPICS_UP_TO } from './topic-delta';
export { RESEND_FLAG, HOP, SEND_ID, SEND_ID_PROPERTY, SendIds, ForwardingHeader, NOT_MASTER } from './forwarding';
export { pullRequests, replyRequests, sendRequests, variantOf } from './families';
export { outlivesCaller, pollTimeOf, remainingPollTime } from './long-poll';
export { poppedLiteMessages, type PoppedLiteMessage } from './pop/lite-messages';
export { LITE_POLICY, type LiteOffsetOption, type LiteSubscriptionChange } from './bodies/lite';
export { liteGroupOf, type LiteGroup } from './pop/lite-group';
export { releasePopped } from './pop/release';
export {
  markedTopic,
  originalTopic,
  popRetryTopic,
  retryMark,
  type RetryMark,
  type RetryVersion,
} from './pop/retry-topic';
export {
  ORDERED,
  ackKey,
  formatPopHandle,
  hasReceiptKey,
  renewalKey,
  parsePopHandle,
  type PopHandle,
} from './pop/handle';
export { OffsetInfo, withHandles, type PopResponse, type PoppedMessage } from './pop/offset-info';
export { batchAcksOf, decodeBatchAcks, encodeBatchAcks, type BatchAck, type BatchAckBody } from './pop/batch-ack';
export { StaticTopicHeader } from './shared-fields';
export { internalAddressFallback, internalAddressOf } from './internal-address';
export { controllerMembers, type ControllerMember } from './controller-members';
