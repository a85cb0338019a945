/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { allocateAveragely, readDeliveries, type ClientOptions } from '@batonmq/client/internals';
export { responseCodeOf } from '@batonmq/cluster-client';
export { isSystemTopic } from '@batonmq/message';
export { ResponseCode } from '@batonmq/remoting';
export type {
  ClientConnection,
  ConsumerConnection,
  ConsumerRunningInfo,
  Election,
  Damage,
  HaStatus,
  SyncStateChange,
} from '@batonmq/protocol';
export { GROUP_KEYS, KEPT_FILES, RESERVE_TIME, TOPIC_KEYS, reserveHoursOf } from '@batonmq/protocol';
export type { BrokerOverview, BrokerTraffic } from './broker-status';
export { BROKER_WAIT_MS, type BrokerWait } from './broker-wait';
export { changeEach } from './change-each';
export { mergeCoverages } from './cluster-coverage';
export { mapLimited } from './concurrency';
export type { Candidate } from './controller-admin';
export { FINDING_KINDS } from './doctor/finding-kinds';
export type { LearnerStatus } from './doctor/checks/replicas';
export { REMEDY_COMMANDS, commandLine } from './doctor/remedy-commands';
export { isDenied, isRejection, isUnsupported } from './errors';
export type { TopicExpansion } from './expansion/topic-expansion';
export { isHeldFor } from './held-messages';
export { incidentsOf } from './incidents';
export { UnmatchedIds, hasCondition, identityOf } from './dead-letters/selection';
export { exactText, formatMessageLine, messageJson, parseMessageLine } from './message-files/message-line';
export type { ImportedMessage, TopicImporter } from './message-files/topic-importer';
export type { Scope } from './own-rights';
export type { Owed } from './owed-messages';
export type { RoutedQueue } from './messages';
export { queueCountsOf } from './queue-counts/queue-counts';
export type { QueueChange } from './queue-counts/queue-resize';
export { DLQ_PREFIX, LMQ_PREFIX, TRANS_CHECK_MAX_TIME_TOPIC } from '@batonmq/message';
export { USUAL_RESERVED_HOURS, attributeChangesOf, reserveHoursAfter } from './retention/reserve-time';
export type { ResetSelector } from './offsets';
export type { QueueReset, ResetTarget } from './reset-preview';
export type { MasterSwitch, PlacedReplica } from './placement/plan-switches';
export type { QueueStatus } from './topics';
export type { Trace } from './traces';
export type { GroupEntry, TopicEntry, TopicKind } from './views/catalog';
export type { GroupDetail, GroupMember, QueueDetail } from './views/group-detail';
export type { ScanCursor } from './views/message-scan';
export type { NodeState, PartialList } from './views/reachability';
export type { TopicSize } from './views/topic-detail';
export { sumOfKnown } from './views/group-lags';
export type { ReplicaGroupView, ReplicaRole, ReplicaView, Sends } from './views/replica-group';
export type { ControllerView, ServerView } from './views/topology';
export type { TopicGroup } from './views/topic-groups';
export { lagOf } from './lag';
export { isSecretKey } from './secret-keys';
export { exportUsers, importUsers, type UserExport } from './user-tables/move-users';
export { withoutIneffectiveEntries } from './user-tables/ineffective-policies';
export { mayHave } from './may-have';
export { hasKeyedQueue } from './queue-of-key';
export { clustersThatMayHave, unreadGroups } from './reading/unread-groups';
export { locatedCommand, suggestedCommand } from './doctor/with-name-servers';
