import type { Lifecycle } from '@batonmq/host';
import type { RemotingCommand, Response } from '@batonmq/remoting';
import type { ReplicatedCallback, ReplicationOutcome } from './core/replication-waiters';
import type { RoleListener } from './options';
import type { Acceptance } from './role/mastership';

/** A snapshot of a broker's replication state. Offsets are commit log bytes. */
export interface ReplicationState {
  /** The role after the last completed switch. */
  readonly role: 'master' | 'slave' | 'none';
  /** Id of this broker in its group, by its controller or configuration; -1 before the first registration. */
  readonly brokerControllerId: number;
  readonly masterEpoch: number;
  readonly masterAddress: string;
  /** -1 if there is no master. */
  readonly masterBrokerId: number;
  /** On the master: the set last adopted. Empty without a controller. */
  readonly syncStateSet: readonly number[];
  readonly syncStateSetEpoch: number;
  /** The log offset, in bytes, below which records may be shown to readers. */
  readonly confirmOffset: number;
  /** The end of this replica's log, in bytes. */
  readonly maxOffset: number;
  /** On a slave: whether replication is running. */
  readonly transferring: boolean;
  readonly controllerLeader: string | undefined;
  /** Sends that wait for replicas. */
  readonly waiting: number;
}

/**
 * Assigns the broker's role, replicates its log, and decides when a send may be acknowledged. Implemented by
 * `ReplicationService` (controller mode) and `ClassicReplication` (configured roles).
 */
export interface ReplicaGroup extends Lifecycle {
  /** Call before `start`. */
  setRoleListener(listener: RoleListener): void;
  /**
   * Restricts replicas that cannot prove their identity to the matching addresses (`ip:port`). By default all are
   * trusted, as in RocketMQ. Call before `start`.
   */
  trustOnly(isTrusted: (remote: string) => boolean): void;
  /** Allows plaintext replication with matching addresses (`ip:port`); Java's HA has no TLS. Call before `start`. */
  allowPlainText(isAllowed: (address: string) => boolean): void;
  /** Port of the HA server. */
  readonly haPort: number;
  /** The current role, epochs and log offsets. */
  state(): ReplicationState;
  /** Call before appending a message. */
  canAccept(): Acceptance;
  /**
   * Why this master cannot count on its replicas, and what ends that; undefined if it can. It reaches neither a
   * controller nor every member of its SyncStateSet. Administrative changes cannot be confirmed then, even if sends are
   * accepted.
   */
  cutOffReason?(): string | undefined;
  /** Like `cutOffReason`, for the first seconds of that state, in which sends time out. @internal */
  timeoutReason?(): string | undefined;
  /**
   * Whether replicas that have left the SyncStateSet may still be elected. This master then confirms nothing, not even
   * an administrative record, until its set has `minInSyncReplicas` members.
   */
  hasEligibleReplicas?(): boolean;
  /** Calls back when enough replicas have the log up to `endOffset`, on timeout, or on losing the master role. */
  onReplicated(endOffset: number, callback: ReplicatedCallback): void;
  /**
   * Replicates an administrative record; call it in the tick of the append. With a controller, it waits for the whole
   * SyncStateSet, and for as long as replicas are eligible. It has no timeout, and holds the confirm offset at `start`
   * until then. Without a controller, it follows `brokerRole` but does not wait for disconnected slaves.
   */
  replicateToAll(start: number, end: number): Promise<ReplicationOutcome>;
  /**
   * Announces that this broker is stopping. If it is master or has been elected, it hands the role to a replica that
   * stays, for which it waits up to 4.5 s. If no replica stays, it goes on serving. Call it again after a new election.
   * @param limitMs how long sends pause for all members to catch up
   * @returns whether another replica became master
   */
  stepDown?(limitMs: number): Promise<boolean>;
  /** Like `stepDown`, but afterwards this broker accepts no election. Call it last before `stop`. */
  retire?(limitMs: number): Promise<void>;
  /** Sets the master's HA address and client address, as returned by a name server. */
  setHaAddress(haAddress: string, masterAddress?: string): void;
  /** Handles NOTIFY_BROKER_ROLE_CHANGED (1008). */
  handleRoleChanged(request: RemotingCommand): Response;
  /** Handles EXCHANGE_BROKER_HA_INFO (906). */
  exchangeHaInfo(request: RemotingCommand): Response | Promise<Response>;
  /** JSON response body for GET_BROKER_EPOCH_CACHE (1007); undefined in classic mode. */
  epochCache(): Buffer | undefined;
  /** JSON response body for GET_BROKER_HA_STATUS (907). */
  runtimeInfo(): Buffer;
}
