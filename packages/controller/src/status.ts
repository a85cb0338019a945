import type { ConsensusStatus } from './consensus';

/** What the controllers know about one replica group. */
export interface ReplicaGroupStatus {
  readonly clusterName: string;
  readonly brokerName: string;
  /**
   * The registered brokers by id, running or not. Each `address` is the `host:port` at which clients reach the broker.
   */
  readonly replicas: ReadonlyMap<number, { readonly brokerId: number; readonly address: string }>;
  /** The last elected broker, which may have failed since. Undefined if there is no master. */
  readonly masterBrokerId: number | undefined;
  readonly masterEpoch: number;
  /** The ids of the master and of the slaves that are caught up with it. */
  readonly syncStateSet: readonly number[];
  readonly syncStateSetEpoch: number;
}

/** One controller's local view. It may be stale on a follower. */
export interface ControllerStatus extends ConsensusStatus {
  readonly selfId: string;
  /** The replica groups by broker name. */
  readonly groups: ReadonlyMap<string, ReplicaGroupStatus>;
  readonly liveBrokerCount: number;
}
