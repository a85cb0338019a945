import type { Lifecycle } from '@batonmq/host';
import type { Metric } from '@batonmq/metrics';
import type { ProtocolDetector, RequestType, RequestHeader, Sign } from '@batonmq/remoting';
import type { Outcome } from './core/decision';

/** This node's role in the consensus group. */
export interface ConsensusStatus {
  /** `leader` on the active controller. The other values depend on the engine. */
  readonly role: string;
  readonly term: number;
  /** Undefined while this member knows no leader. */
  readonly leaderId: string | undefined;
  /** A leader that has committed an entry of its own term, so that its state is complete. */
  readonly ready: boolean;
  /** Index of the last log entry; 0 or undefined if the log is empty. */
  readonly lastIndex?: number;
  /** Index of the last entry that the state reflects. Without it, the controllers' states cannot be compared. */
  readonly appliedIndex?: number;
  /** The random identity of a Raft group; undefined until it is founded. */
  readonly historyId?: string | undefined;
  /** Why this node cannot use its store; undefined if it can. */
  readonly problem?: string | undefined;
  /** Whether `problem` is a committed command that this release does not know. */
  readonly needsNewerRelease?: boolean;
}

/** A controller of the group, as brokers and tools reach it. */
export interface ControllerMember {
  readonly id: string;
  /** `host:port` of its remoting port. */
  readonly address: string;
  /** Receives the log but does not vote yet. */
  readonly learner: boolean;
}

/**
 * The consensus engine that a controller depends on. `raftConsensus` is the built-in implementation.
 * `@batonmq/controller/conformance` tests others.
 */
export interface Consensus extends Lifecycle {
  /** Names the service that holds the state, if the controllers do not. They then need no quorum of their own. */
  readonly externalStore?: string;
  /**
   * Resolves with the state machine's result once the command is applied locally. Rejects with code NOT_LEADER or
   * DROPPED if it will never be applied; any other error leaves the outcome unknown.
   */
  propose(data: Buffer, timeoutMs?: number): Promise<Buffer>;
  /** Resolves when this node's state holds everything that was accepted before the call. */
  readIndex(timeoutMs?: number): Promise<void>;
  /** This member's current view, without contacting the others. */
  status(): ConsensusStatus;
  /** @returns an unsubscribe function */
  onRoleChange(listener: (status: ConsensusStatus) => void): () => void;
  /** The current members; undefined means the configured peers. */
  members?(): readonly ControllerMember[] | undefined;
  /** Resolves when the member is a learner; it is promoted after catching up. Omit for fixed membership. */
  addMember?(member: Pick<ControllerMember, 'id' | 'address'>): Promise<void>;
  /** Resolves when the removal is committed. */
  removeMember?(id: string): Promise<void>;
  /** Metrics of the engine. */
  metrics?(): readonly Metric[];
  /** Claims the engine's connections on the shared controller port. */
  readonly protocolDetector?: ProtocolDetector | undefined;
  /** Requests among controllers, by code. */
  readonly requests?: readonly ConsensusRequest[] | undefined;
}

/** A request handler of the consensus engine. `name` is its `request_type` metric label. */
export interface ConsensusRequest<T extends RequestType = RequestType> {
  readonly type: T;
  handle(header: RequestHeader<T>): Outcome | Promise<Outcome>;
}

/**
 * Creates the consensus engine that replicates `state`.
 * @param sign the controller's own; signs the engine's requests to other controllers
 */
export type ConsensusFactory = (state: ReplicatedState, sign?: Sign) => Consensus;

/** The replicated state as consensus sees it. */
export interface ReplicatedState {
  /** @throws ControllerError COMMAND_UNSUPPORTED; the engine must then apply no later command, and must not lead */
  apply(data: Buffer, index: number): Buffer;
  /** Serializes the state after the last applied command. */
  snapshot(): Buffer;
  /** Replaces the whole state by a result of `snapshot`. */
  restore(snapshot: Buffer): void;
}

export function isReadyLeader(status: ConsensusStatus): boolean {
  return status.role === 'leader' && status.ready;
}
