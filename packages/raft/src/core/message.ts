import type { Configuration, Entry, History } from './types';

/** Any message but a response. */
export interface RaftRequest {
  /** The sender's history, if it has one. */
  readonly history?: History;
}

/** Requests a vote. With `pre` (PreVote, Raft thesis 9.6), `term` is the term that the sender would start. */
export interface VoteRequest extends RaftRequest {
  readonly kind: 'vote';
  readonly term: number;
  readonly pre: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The election is part of a leadership transfer and overrides leases. */
  readonly transfer: boolean;
}

/** `term` is the one asked for when granted, else the voter's own. */
export interface VoteResponse {
  readonly kind: 'vote-response';
  readonly term: number;
  readonly pre: boolean;
  readonly granted: boolean;
}

/** Replicates the entries after `prevIndex`, if the follower's entry there has `prevTerm` (Raft 5.3). */
export interface AppendRequest extends RaftRequest {
  readonly kind: 'append';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

/**
 * Accepted: `index` is the last durable entry that matches the leader's log. Rejected: `index` is the mismatched
 * `prevIndex`, and (hintIndex, hintTerm) is the follower's last entry that could match.
 */
export interface AppendResponse {
  readonly kind: 'append-response';
  readonly term: number;
  readonly accepted: boolean;
  readonly index: number;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** Leader heartbeat. `round` identifies it for ReadIndex (Raft thesis 6.4). */
export interface Heartbeat extends RaftRequest {
  readonly kind: 'heartbeat';
  readonly term: number;
  /** Never above what the receiver is known to hold. */
  readonly commitIndex: number;
  readonly round: number;
}

/** Confirms the leadership for the heartbeat's `round`. */
export interface HeartbeatResponse {
  readonly kind: 'heartbeat-response';
  readonly term: number;
  readonly round: number;
}

/** One piece of the snapshot at (index, snapshotTerm): bytes from `offset` of `totalBytes`. */
export interface SnapshotChunk extends RaftRequest {
  readonly kind: 'snapshot';
  readonly term: number;
  readonly index: number;
  readonly snapshotTerm: number;
  readonly offset: number;
  readonly totalBytes: number;
  readonly data: Buffer;
  /** The configuration at `index`. Absent in a restored snapshot, to which the initial one applies. */
  readonly configuration?: Configuration;
}

/** `offset` is the next byte needed. `installed`: the snapshot is durable, or was no longer needed. */
export interface SnapshotResponse {
  readonly kind: 'snapshot-response';
  readonly term: number;
  readonly index: number;
  readonly offset: number;
  readonly installed: boolean;
}

/** Tells the receiver to start an election immediately (leadership transfer, Raft thesis 3.10). */
export interface TimeoutNow extends RaftRequest {
  readonly kind: 'timeout-now';
  readonly term: number;
}

/** A message between members. The wire format is in proto/raft.proto. */
export type Message =
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | SnapshotChunk
  | SnapshotResponse
  | TimeoutNow;

export function isFromLeader(message: Message): message is AppendRequest | Heartbeat | SnapshotChunk {
  return message.kind === 'append' || message.kind === 'heartbeat' || message.kind === 'snapshot';
}

export function isRequest(message: Message): message is Exclude<Message, { kind: `${string}-response` }> {
  return isFromLeader(message) || message.kind === 'vote' || message.kind === 'timeout-now';
}
