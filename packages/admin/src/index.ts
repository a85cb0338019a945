export { Admin, type AdminOptions } from './admin';
export { allocateAveragely } from '@batonmq/client/internal';
export { ClientError, responseCodeOf, type ClientErrorCode } from '@batonmq/cluster-client';
export { isDenied, isUnsupported } from './errors';
export { incidentsOf, type History, type Incident, type Loss } from './incidents';
export { readDeliveries, type Delivery } from '@batonmq/client/internal';

export type { ClientOptions } from '@batonmq/client/internal';
export type { MessageQueue } from '@batonmq/client/internal';
export type { Acl, PolicyEntry, User } from './access';
export type { Rate } from './brokers';
export type { BrokerLocation, ClusterInfo, BrokerSelector } from './cluster';
export type { Candidate, ControllerMetadata, Inventory, Replica, ReplicaGroup } from './controller-admin';
export type { ConsumeProgress, ConsumerState, QueueProgress } from './groups';
export type { RedriveOptions } from './dead-letters';
export type { KeySearch, QueueRange, RoutedQueue } from './messages';
export type { StaticTopicPlan } from './static-topics/static-topics';
export type { StopRisk } from './stop-risks';
export type { QueueStatus, TopicStatus } from './topics';
export type { BrokerRoute, QueueRoute, TopicRoute } from '@batonmq/cluster-client';
export type {
  ClientConnection,
  ConsumerConnection,
  ConsumerRunningInfo,
  Election,
  ElectionPreview,
  Damage,
  EpochCache,
  GroupConfig,
  HaStatus,
  SyncStateChange,
  TopicConfig,
} from '@batonmq/protocol';
export type { BrokerOverview, BrokerSummary, BrokerTraffic } from './broker-status';
export type { DoctorOptions, DoctorReport } from './doctor/doctor';
export type { Finding } from './doctor/finding';
export type { ElectionImpact } from './election-impact';
export type { GroupLag, QueueLag } from './lag';
export type { MetadataExport, MetadataExportOptions } from './metadata-export';
export type { QueueReset, ResetPlan } from './offsets';
export type { MasterSwitch, PlacedReplica, SwitchPlan } from './placement/plan-switches';
export type { SwitchGoal } from './placement/switch-plan';
export type { Trace } from './traces';
export type { TopicTraffic } from './traffic';
export type { GroupEntry, TopicEntry, TopicKind } from './views/catalog';
export type { GroupDetail, GroupMember, QueueDetail } from './views/group-detail';
export type { TailPosition } from './views/message-search';
export type { NodeState, PartialList } from './views/reachability';
export type { StuckReason } from './views/stuck-reasons';
export type { TopicDetail, TopicSize } from './views/topic-detail';
export type { ControllerView, ReplicaGroupView, ReplicaView, Topology } from './views/topology';
export type { LearnerStatus } from './doctor/checks/replicas';
