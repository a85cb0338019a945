import type { DiagnosticsReport } from '@batonmq/host';
import type { GroupConfig, TopicConfig, ElectionPreview, EpochCache, HaStatus } from '@batonmq/protocol';
import type { BrokerLocation, ClusterInfo } from '../cluster';
import type { StateComparison } from '../compare-controllers';
import type { ControllerMetadata, ReplicaGroup } from '../controller-admin';
import type { QueueProgress } from '../groups';
import type { GroupDetail, GroupMember } from '../views/group-detail';
import type { Finding } from './finding';

export type Values = ReadonlyMap<string, string>;

/** A node's reported state, or the error from querying it. */
export interface NodeSnapshot {
  readonly address: string;
  readonly problem?: string;
  /** Set instead of `problem` if the node denied access. */
  readonly denial?: string;
}
export interface NameServerSnapshot extends NodeSnapshot {
  readonly info?: ClusterInfo;
}
export interface ControllerSnapshot extends NodeSnapshot {
  readonly metadata?: ControllerMetadata;
  readonly config?: Values;
}
export interface BrokerSnapshot extends BrokerLocation {
  readonly problem?: string;
  /** Set instead of `problem` if the node denied access. */
  readonly denial?: string;
  /** Set instead of `problem` if it responded with another error. */
  readonly rejection?: string;
  readonly status?: Values;
  readonly config?: Values;
  readonly topics?: readonly TopicConfig[];
  /** Only in controller mode. */
  readonly epochs?: EpochCache;
  readonly ha?: HaStatus;
  /** How far its clock is ahead of ours. */
  readonly clockAheadMs?: number;
}
/** A running broker that is in no replica group. `brokerId` is the id that it claims, or -1. */
export interface UnlistedSnapshot extends BrokerSnapshot {
  readonly reason: string;
}
/** A running master that is not in the routes. It has a `config` only if it could be asked. */
export interface DisplacedMaster extends BrokerSnapshot {
  /** The address of the master that has its route. */
  readonly routed: string;
}
export interface ProxySnapshot extends NodeSnapshot {
  /** The error with which it responded, such as a denial. */
  readonly rejection?: string;
  readonly info?: ClusterInfo;
}
export interface GroupSnapshot {
  readonly group: string;
  readonly cluster: string;
  /** Undefined if no member is online. */
  readonly connection: GroupDetail['connection'];
  /** The connections at the master that has the most. */
  readonly clients?: readonly { readonly clientId: string; readonly clientAddr: string }[] | undefined;
  /** What the members report about themselves, if they were asked. */
  readonly members?: readonly GroupMember[];
  readonly isDisabled: boolean;
  readonly queues: readonly QueueProgress[];
  /** Only of a lite group. */
  readonly lite?: GroupDetail['lite'];
  /** Its settings at each master that has it. */
  readonly copies?: readonly { readonly cluster: string; readonly brokerName: string; readonly config: GroupConfig }[];
  /** The masters that lack the group and do not create it on demand. */
  readonly missingAt?: readonly BrokerLocation[];
}

/** The users whose accounts at `brokerNames` differ from those at the replica group `reference`. */
export interface UserDifference {
  /** `users`: in their existence, type or status. */
  readonly aspect: 'users' | 'passwords' | 'policies';
  readonly cluster: string;
  readonly reference: string;
  readonly brokerNames: readonly string[];
  readonly usernames: readonly string[];
}

/** The transactions that a replica group has given up and still stores. `lastMs` is the store time of the last. */
export interface DiscardedTransactions {
  readonly brokerName: string;
  readonly count: number;
  readonly lastMs: number;
}

/** The outcome of connecting to `haAddress`, the replication port of the replica at `address`. */
export interface ReplicationPort extends NodeSnapshot {
  readonly brokerName: string;
  readonly haAddress: string;
}

/** A replica that lacks unexpired or held commit log files which the replica at `source` has. */
export interface IncompleteReplica {
  readonly address: string;
  readonly brokerName: string;
  readonly source: string;
  readonly neededFiles: number;
  /** Whether some of those are kept files. */
  readonly lacksKeptFiles?: boolean;
}

/** What a server of any kind says about itself, or why it could not be asked. */
export interface ServerReport extends NodeSnapshot, DiagnosticsReport {}

/** The state of all reachable nodes at one time. */
export interface Snapshot {
  readonly atMs: number;
  /** `host:port;host:port`, for suggested commands. */
  readonly nameServerList: string;
  readonly controllerList: string;
  readonly nameServers: readonly NameServerSnapshot[];
  readonly controllers: readonly ControllerSnapshot[];
  /** Undefined with RocketMQ's controllers. */
  readonly stateComparison?: StateComparison | undefined;
  /** By broker name; undefined if there is no active controller. */
  readonly replicaGroups: ReadonlyMap<string, ReplicaGroup> | undefined;
  /** Cluster by broker name; undefined if the controllers did not list their groups. */
  readonly clusters?: ReadonlyMap<string, string> | undefined;
  /** Replica groups known to the controllers, the name servers or the caller. */
  readonly brokerNames: readonly string[];
  /** What could not be read, with the error. */
  readonly unchecked: ReadonlyMap<string, string>;
  /** The brokers that are registered with the name servers. */
  readonly brokers: readonly BrokerSnapshot[];
  readonly unlisted: readonly UnlistedSnapshot[];
  /** The addresses of the replicas that respond, although the controllers count them as dead. */
  readonly cutOff: ReadonlySet<string>;
  /** For the groups without a live master, by broker name. RocketMQ's controllers have none. */
  readonly previews: ReadonlyMap<string, ElectionPreview>;
  /** The proxies that the caller has listed. */
  readonly proxies: readonly ProxySnapshot[];
  /** By broker name, the name servers whose routes deny writes that the master allows. */
  readonly revokedWrites: ReadonlyMap<string, readonly string[]>;
  readonly groups: readonly GroupSnapshot[];
  readonly ineffectivePolicies?: readonly IneffectivePolicy[] | undefined;
  readonly userDifferences?: readonly UserDifference[] | undefined;
  readonly discardedTransactions?: readonly DiscardedTransactions[] | undefined;
  readonly displacedMasters?: readonly DisplacedMaster[];
  /** About slaves that lack their master's users. */
  readonly replicaUserFindings?: readonly Finding[];
  readonly replicationPorts?: readonly ReplicationPort[];
  readonly incompleteReplicas?: readonly IncompleteReplica[] | undefined;
  readonly serverReports?: readonly ServerReport[];
  /** Dead-letter message count, by group. */
  readonly deadLetters: ReadonlyMap<string, number>;
}

/** A stored policy entry that no request can match. */
export interface IneffectivePolicy {
  readonly brokerName: string;
  readonly subject: string;
  readonly resource: string;
  readonly reason: string;
}
