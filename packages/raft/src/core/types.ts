/** A member's id, unique within the group. */
export type NodeId = string;

/** A place in the log: the index of an entry (from 1; 0 is "before the first") and the term it was proposed in. */
export interface LogPoint {
  readonly index: number;
  readonly term: number;
}

/**
 * `noop`: appended by a new leader so that it can commit (Raft 8). `config`: an encoded Configuration. Neither reaches
 * the state machine.
 */
export type EntryKind = 'data' | 'noop' | 'config';

/** An immutable log entry. It owns `data`. */
export interface Entry extends LogPoint {
  readonly kind: EntryKind;
  readonly data: Buffer;
}

/** Identifies the log of one group, from its founding on. Groups of the same name have different ids. */
export interface History {
  /** Chosen at random by the first leader. */
  readonly id: string;
  /**
   * An index that is known to be committed. 0: the founding may still fail, and the id may be replaced. A node stores
   * the first index above 0 that it learns, and does not campaign before its log reaches it.
   */
  readonly committedIndex: number;
}

/** State that must be durable before any message that depends on it is sent (Raft, figure 2). */
export interface HardState {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  /** Absent until this node has led or heard from a leader. */
  readonly history?: History;
}

/** A member and its `host:port`. */
export interface Member {
  readonly id: NodeId;
  readonly address: string;
}

/**
 * The group's membership. Takes effect when its entry is appended, committed or not, and is reverted if the entry is
 * truncated (Raft thesis 4.1). Ids are unique within each list; every member has an address.
 */
export interface Configuration {
  /** Index of its log entry; 0 for the initial configuration, which applies until the group is founded. */
  readonly index: number;
  readonly voters: readonly NodeId[];
  /** Joint consensus (thesis 4.3): the former voters, of whom a majority is needed as well. Empty: not joint. */
  readonly outgoing: readonly NodeId[];
  /** Receive the log but do not vote. Those also in `outgoing` vote until the change completes. */
  readonly learners: readonly NodeId[];
  readonly addresses: Readonly<Record<NodeId, string>>;
}

/** The state machine after applying everything up to and including `index`. */
export interface Snapshot extends LogPoint {
  readonly data: Buffer;
  /** The configuration at `index`. If absent, the initial configuration applies. */
  readonly configuration?: Configuration;
}

/**
 * An atomic write, applied in this order: remove entries above `truncateAfter`, append `entries`, remove entries up to
 * `base.index`, replace the snapshot.
 */
export interface WriteBatch {
  readonly hardState?: HardState;
  readonly truncateAfter?: number;
  readonly entries: readonly Entry[];
  /** The last compacted entry; only its index and term are kept. */
  readonly base?: LogPoint;
  readonly snapshot?: Snapshot;
}

/** What storage holds when it is opened: invariant `entries[i].index === base.index + 1 + i`. */
export interface Recovered {
  readonly hardState: HardState;
  readonly base: LogPoint;
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
}

export const emptyRecovered: Recovered = {
  hardState: { term: 0, votedFor: undefined },
  base: { index: 0, term: 0 },
  entries: [],
  snapshot: undefined,
};
