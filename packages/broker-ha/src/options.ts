import type { Scope } from '@batonmq/host';
import type { RemotingServer } from '@batonmq/remoting';

/** RocketMQ's keys that concern HA and the broker's role. Times in ms, sizes in bytes. */
export interface HaOptions {
  /**
   * A send is acknowledged when all of the SyncStateSet has it. Default: true, unless `inSyncReplicas` or
   * `haContinueWhenCutOff: true` is given.
   */
  readonly allAckInSyncStateSet: boolean;
  /** Replicas, master included, that must have a send when `allAckInSyncStateSet` is off. */
  readonly inSyncReplicas: number;
  /** Smallest SyncStateSet that accepts sends. */
  readonly minInSyncReplicas: number;
  /** Bind address of the port for slaves. */
  readonly haBindAddress: string;
  /** Port for slaves; 0 takes a free one (see `ReplicationService.haPort`). */
  readonly haListenPort: number;
  readonly haTransferBatchSize: number;
  /** Limits how fast a slave that sends do not depend on receives its backlog. */
  readonly haFlowControlEnable: boolean;
  /** That limit, for each slave. New writes are not counted. */
  readonly maxHaTransferByteInSecond: number;
  readonly haSendHeartbeatInterval: number;
  readonly haHousekeepingInterval: number;
  /** Default 15,000; see also `hasDefaultAcks`. */
  readonly haMaxTimeSlaveNotCatchup: number | undefined;
  /**
   * Whether `allAckInSyncStateSet` is on only because no key has chosen a rule. Unless `haMaxTimeSlaveNotCatchup` is
   * set, even the last slave then leaves the SyncStateSet once a send has waited 2 s for it.
   * @internal
   */
  readonly hasDefaultAcks?: boolean | undefined;
  /** How long a send waits for replicas. */
  readonly slaveTimeout: number;
  readonly syncFromLastFile: boolean;
  readonly asyncLearner: boolean;
  readonly checkSyncStateSetPeriod: number;
  readonly syncBrokerMetadataPeriod: number;
  readonly syncControllerMetadataPeriod: number;
  readonly brokerHeartbeatInterval: number;
  readonly controllerHeartBeatTimeoutMills: number;
  readonly brokerElectionPriority: number;
  /** `;` separated. */
  readonly controllerAddr: string;
  /** Also looks for the leader at every IP address of the name in `controllerAddr`. Default false. */
  readonly fetchControllerAddrByDnsLookup?: boolean;
  readonly brokerClusterName: string;
  readonly brokerName: string;
  /** `ip:port` that clients, controllers and slaves reach this broker at. */
  readonly brokerAddr: string;
  /** `ip:port` advertised to slaves (brokerIP2:haListenPort). */
  readonly haServerAddr: string;
  readonly storePathEpochFile: string;
  readonly storePathBrokerIdentity: string;
  /** BatonMQ extension: the settings that give the log its meaning, as text. A slave follows no master with another. */
  readonly sharedSettings?: string;
  /** BatonMQ extension: allows truncating below the confirm offset. Default false. */
  readonly haTruncateBelowConfirm?: boolean;
  /**
   * BatonMQ extension: evicts a member without ack progress for this long, if two members and those that sends need
   * remain. Default 600; grows up to 4 × for a slave that was only slow.
   */
  readonly haStalledSlaveMs?: number;
  /**
   * BatonMQ extension: with `allAckInSyncStateSet`, evicts a member whose acks are persistently this much later than
   * those of the other members, if two copies and `minInSyncReplicas` remain. Default 150; 0 disables it.
   */
  readonly haLateSlaveMs?: number;
  /**
   * BatonMQ extension: whether a master that reaches neither the controllers nor some member goes on acknowledging
   * sends, as in RocketMQ. If it has been replaced meanwhile, those are lost. Applies only with `allAckInSyncStateSet`
   * off and `inSyncReplicas` and `minInSyncReplicas` at 1. Default: true if the controller has said that it is the only
   * voter.
   */
  readonly haContinueWhenCutOff?: boolean | undefined;
  /**
   * BatonMQ extension: enables the watchdog heartbeat, so that a hung master is replaced within 1.5 s. The file is
   * written and synced to probe the disk. If undefined, replacement takes `controllerHeartBeatTimeoutMills`.
   */
  readonly watchdogProbeFile?: string | undefined;
}

/** Callbacks for role changes. A failed call is retried. A newer role does not wait for a pending `becomeMaster`. */
export interface RoleListener {
  /**
   * Controller mode: says why this replica, which has no id yet, must not be the first master of its group, and what
   * the operator should do. It then waits until the group has had a master. Asked again every second meanwhile.
   * @internal
   */
  objectionToFounding?(): Promise<string | undefined>;
  /**
   * The port of `brokerAddr`. A master whose port has input from other machines is not replaced as unreachable.
   * @internal
   */
  readonly port?: Pick<RemotingServer, 'hasInputSince'>;
  /** Called with this replica's id before the first role, and after registering again. */
  identified?(brokerControllerId: number): void;
  /**
   * Called once the tail is truncated, the epoch durable and dispatch complete. Enable writes and register as id 0, but
   * only as the last step: until this resolves, the broker may give up the election as one that acknowledged nothing.
   * Called again if the master is re-elected.
   * @param scope ends when the broker stops being master, or fails to become it
   */
  becomeMaster(epoch: number, scope: Scope): Promise<void>;
  /**
   * Must stop accepting writes. Called first when leaving the master role, and for every new master or epoch.
   * `masterId` is -1 and the address empty while there is no master.
   */
  becomeSlave(masterId: number, masterAddress: string, epoch: number): Promise<void>;
  /**
   * Whether this slave has all state that the log cannot give it. While false it replicates as a learner, which no
   * master adds to the SyncStateSet. Called before every acknowledgement. Default: true.
   * @param uncopiedBytes how much of the master's confirmed log this slave is known to lack
   * @internal
   */
  isComplete?(uncopiedBytes: number): boolean;
  /**
   * Controller mode: called on a slave for each HA connection, after truncation. The slave neither receives nor
   * acknowledges anything until it resolves.
   * @param epoch the last epoch of the master's log
   * @param accepted lasts while the process at that address is known to be the one whose log this slave has accepted.
   *   Copy state from it only during that scope. If the same connection proves that again later, this is called again.
   * @internal
   */
  beforeTransfer?(masterAddress: string, epoch: number, accepted: Scope): Promise<void>;
  /**
   * A random id that the group chose when its log began, and that every replica has copied. Equal epochs prove a common
   * history only together with it. Undefined if it is unknown, or if this master still needs data from its slaves'
   * stores.
   * @internal
   */
  historyId?(): string | undefined;
  /**
   * The master has deleted all of this slave's log and more. Must stop the replication service in this tick, discard
   * the log and the epochs, and start a new service. Without this method the slave stays out of the SyncStateSet.
   * @param fileSize the size in bytes that the files of the new log must have; only with `isFileSizeFree`
   */
  startOver?(fileSize?: number): void;
  /** Whether a slave with an empty log starts over to take its master's size of log files. */
  readonly isFileSizeFree?: boolean;
  /**
   * Called with true when this master has rejected all sends for 5 s because it is cut off, and with false when that
   * ends. Meanwhile clients should not be routed to it as master.
   */
  withdrawnChanged?(isWithdrawn: boolean): void;
  /** Called with the initial set right before `becomeMaster`, and after every change. */
  syncStateSetChanged?(ids: readonly number[], epoch: number): void;
}
