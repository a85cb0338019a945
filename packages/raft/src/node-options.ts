import type { Host } from '@batonmq/host';
import { initialConfiguration, isVoter } from './core/configuration';
import { isFounded } from './core/founding';
import type { CoreOptions, RaftState, Role } from './core/state';
import type { Configuration } from './core/types';
import type { RaftStorage } from './storage/storage';
import type { StateMachine } from './state-machine';
import type { Peer, RaftTransport } from './transport/transport';
import { RaftError } from './errors';

/** The identity, dependencies and tuning of a `RaftNode`. */
export interface RaftNodeOptions {
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'log' | 'keepAlive'>;
  /** This node's id, which must be among `peers`. */
  readonly id: string;
  /** Name of the group; members reject peers of another one. */
  readonly group: string;
  /**
   * The initial voters, including this node; identical on all members. The first leader stores them with their
   * addresses. From then on the log defines the members, and a change of this list does not change them.
   */
  readonly peers: readonly Peer[];
  /** Current addresses. They override the stored ones, and verify members that were added while this node was down. */
  readonly contacts?: readonly Peer[];
  /** Wait to be added to the running group in `peers`, instead of being an initial voter. Default false. */
  readonly join?: boolean;
  /** The node opens and closes it. */
  readonly storage: RaftStorage;
  /** The node starts and stops it. */
  readonly transport: RaftTransport;
  readonly machine: StateMachine;
  /** Default 1000. Must exceed the longest event-loop pause plus a round trip. */
  readonly electionTimeoutMs?: number;
  /** At most half of `electionTimeoutMs`. Default: a quarter of it, up to 150. */
  readonly heartbeatMs?: number;
  /** Applied entries between snapshots; 0 disables them. Default 10,000. */
  readonly snapshotEveryEntries?: number;
  /** Maximum pending proposals; more fail with DROPPED. Default 20,000. */
  readonly maxPending?: number;
  /** Maximum committed entries that a learner may lack when promoted. Default 1000. */
  readonly maxPromotionLag?: number;
  /** Maximum relative clock drift for `leaseRead`, in [0, 1). Must be equal on all members. Default 0.1. */
  readonly maxClockDrift?: number;
  /** A leader transfers leadership if one write takes longer. Default 10,000. */
  readonly diskTimeoutMs?: number;
  /** Timeout of proposals, reads, membership changes and leadership transfers. Default 10,000. */
  readonly timeoutMs?: number;
}

/** An entry must fit into one frame of 16 MiB. */
export const MAX_PROPOSAL_BYTES = 8 << 20;

/** @throws RaftError CONFIG */
export function coreOptionsOf(options: RaftNodeOptions): CoreOptions {
  const ids = options.peers.map((peer) => peer.id);
  if (!ids.includes(options.id)) {
    throw new RaftError('CONFIG', `node ${options.id} is not among the peers (${ids.join(', ')})`);
  }
  if (new Set(ids).size !== ids.length) throw new RaftError('CONFIG', `duplicate peer ids: ${ids.join(', ')}`);

  const maxClockDrift = options.maxClockDrift ?? 0.1;
  if (!(maxClockDrift >= 0 && maxClockDrift < 1)) {
    throw new RaftError('CONFIG', `maxClockDrift ${maxClockDrift} must be in [0, 1)`);
  }

  const electionTimeoutMs = options.electionTimeoutMs ?? 1000;
  const heartbeatMs = options.heartbeatMs ?? Math.min(150, electionTimeoutMs / 4);
  if (!(heartbeatMs > 0) || heartbeatMs * 2 > electionTimeoutMs) {
    throw new RaftError(
      'CONFIG',
      `heartbeatMs ${heartbeatMs} must be at most half of electionTimeoutMs ${electionTimeoutMs}`,
    );
  }

  return {
    id: options.id,
    initialVoters: options.join === true ? options.peers.filter(({ id }) => id !== options.id) : options.peers,
    electionTimeoutMs,
    heartbeatMs,
    maxAppendBytes: 1 << 20,
    maxInFlight: 64,
    snapshotChunkBytes: 1 << 20,
    keepEntries: Math.floor((options.snapshotEveryEntries ?? 10_000) / 2),
    maxPromotionLag: options.maxPromotionLag ?? 1000,
    maxClockDrift,
  };
}

/** A node's local view. Indexes start at 1; 0 means none. */
export interface RaftStatus {
  readonly role: Role | 'stopped';
  readonly term: number;
  /** Undefined while this node knows no leader. */
  readonly leaderId: string | undefined;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  /**
   * True on a leader that has committed an entry of its own term, and with it all entries of earlier leaders. Always
   * false on a follower.
   */
  readonly ready: boolean;
  /** True on the group's first leader. */
  readonly isFounding: boolean;
  /** The group's random identity; undefined until this node knows that the group is founded. */
  readonly historyId: string | undefined;
  /** The disk, state machine or invariant failure after which the node stopped itself. */
  readonly failure?: unknown;
  /** Replication progress of the other members; empty unless leader. */
  readonly followers: readonly FollowerStatus[];
  /** The newest configuration in the local log; empty before `start`. */
  readonly configuration: Configuration;
}

/** A follower's replication progress. `lag` is in entries. */
export interface FollowerStatus {
  readonly id: string;
  /** The index up to which its log is known to equal the leader's. */
  readonly matchIndex: number;
  /** The number of the leader's entries after `matchIndex`. */
  readonly lag: number;
  readonly learner: boolean;
}

export function statusOf(state: RaftState, ready: boolean, stopped: boolean): RaftStatus {
  const { lastIndex } = state.log;
  const followers = stopped ? [] : [...state.progress];
  return {
    role: stopped ? 'stopped' : state.role,
    term: state.term,
    leaderId: stopped ? undefined : state.leaderId,
    commitIndex: state.commitIndex,
    appliedIndex: state.appliedIndex,
    lastIndex,
    snapshotIndex: state.snapshot?.index ?? 0,
    ready: ready && !stopped,
    isFounding: !stopped && state.role === 'leader' && state.termStartIndex === 1,
    historyId: isFounded(state.history) ? state.history?.id : undefined,
    followers: followers.map(([id, { matchIndex }]) => {
      return { id, matchIndex, lag: lastIndex - matchIndex, learner: !isVoter(state.configuration, id) };
    }),
    configuration: state.configuration,
  };
}

/** The status before `start`. */
export function noStatus(stopped: boolean): RaftStatus {
  return {
    role: stopped ? 'stopped' : 'follower',
    term: 0,
    leaderId: undefined,
    commitIndex: 0,
    appliedIndex: 0,
    lastIndex: 0,
    snapshotIndex: 0,
    ready: false,
    isFounding: false,
    historyId: undefined,
    followers: [],
    configuration: initialConfiguration([]),
  };
}
