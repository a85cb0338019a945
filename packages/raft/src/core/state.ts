import { invariant } from '../errors';
import { decodeConfiguration } from '../proto/configuration';
import { initialConfiguration } from './configuration';
import type { Effect } from './effect';
import { RaftLog } from './log';
import { Progress } from './progress';
import type { Configuration, HardState, History, Member, NodeId, Recovered, Snapshot, WriteBatch } from './types';

/** A pre-candidate asks whether it could win an election, before it raises its term. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

export interface CoreOptions {
  readonly id: NodeId;
  /** The initial voters, identical on all nodes; used until the group is founded. Excludes a joining node. */
  readonly initialVoters: readonly Member[];
  /** A follower campaigns after 1 to 2 timeouts without a leader; a leader steps down after one without a quorum. */
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  /** Most bytes of entries in one append (one entry always fits). */
  readonly maxAppendBytes: number;
  /** Most appends in flight to one follower. */
  readonly maxInFlight: number;
  readonly snapshotChunkBytes: number;
  /** Entries kept below a snapshot, so that a follower a little behind needs no snapshot. */
  readonly keepEntries: number;
  /** A learner may become a voter when it lacks at most so many committed entries. */
  readonly maxPromotionLag: number;
  /** Maximum relative clock drift (0.01 = 1%); shortens the leader's lease. Must be equal on all members. */
  readonly maxClockDrift: number;
}

/** Reads that may proceed once a majority acknowledges `round`. */
export interface ReadRound {
  readonly round: number;
  readonly ids: readonly number[];
}

/** A snapshot arriving in chunks. */
export interface IncomingSnapshot {
  /** The term of the leader that sends it. */
  readonly leaderTerm: number;
  readonly index: number;
  readonly configuration: Configuration | undefined;
  readonly bytes: Buffer;
  received: number;
}

export interface RaftState {
  readonly options: CoreOptions;
  readonly id: NodeId;
  /** The newest configuration, committed or not. All quorums use it. */
  configuration: Configuration;
  /** All configurations since the snapshot, ascending, so that a truncation can revert to one. */
  configurations: Configuration[];
  role: Role;
  term: number;
  votedFor: NodeId | undefined;
  history: History | undefined;
  /** The term on the disk. */
  durableTerm: number;
  leaderId: NodeId | undefined;
  readonly log: RaftLog;
  /** `log.base.index <= appliedIndex <= commitIndex <= log.lastIndex` */
  commitIndex: number;
  appliedIndex: number;
  snapshot: Snapshot | undefined;

  /** From the current event. */
  now: number;
  random: number;

  electionDeadlineMs: number;
  /** The random factor of that deadline, in [0, 1). */
  electionJitter: number;
  /** Last contact with a leader of any term; the lease starts here. */
  leaderHeardMs: number;
  votes: Map<NodeId, boolean>;
  /** When a pre-candidate retries its requests. */
  preVoteRetryMs: number;
  /** This election is part of a leadership transfer. */
  campaignTransfer: boolean;

  /** Replication progress of each peer; empty unless leader. */
  progress: Map<NodeId, Progress>;
  /** Index of the entry that this leader began with: once committed, it is ready. */
  termStartIndex: number;
  heartbeatDueMs: number;
  quorumDueMs: number;
  /** Sequence number of the last heartbeat broadcast. */
  round: number;
  /** When the last ROUNDS_KEPT of them were sent, by `round % ROUNDS_KEPT`. */
  readonly roundSentMs: number[];
  /** TimeoutNow was sent, so lease reads are unsafe for the rest of this term. */
  leaseForfeited: boolean;
  readRound: ReadRound | undefined;
  /** Reads that wait for the next round. */
  waitingReads: number[];
  leaderTransfer: { readonly to: NodeId; readonly deadlineMs: number; sent: boolean } | undefined;

  incoming: IncomingSnapshot | undefined;
  effects: Effect[];
}

/** @param now monotonic ms; an election is not due before one election timeout from it */
export function createState(options: CoreOptions, recovered: Recovered, now: number, random: number): RaftState {
  const { hardState, base, entries, snapshot } = recovered;
  const appliedIndex = snapshot?.index ?? 0;
  const log = new RaftLog(base, entries);
  invariant(base.index <= appliedIndex, `the log begins after ${base.index}, the snapshot ends at ${appliedIndex}`);
  invariant(appliedIndex <= log.lastIndex, `the log ends at ${log.lastIndex}, before the snapshot ${appliedIndex}`);

  const configurations = recoveredConfigurations(options, recovered);
  const configuration = configurations[configurations.length - 1] as Configuration;
  // Excludes a node that became the sole voter later: it may still be bound by the previous leader's lease.
  const isAlone = configuration.index <= 1 && configuration.voters.join() === options.id;

  return {
    options,
    id: options.id,
    configuration,
    configurations,
    role: 'follower',
    term: hardState.term,
    votedFor: hardState.votedFor,
    history: hardState.history,
    durableTerm: hardState.term,
    leaderId: undefined,
    log,
    commitIndex: appliedIndex,
    appliedIndex,
    snapshot,
    now,
    random,
    // A single-node group campaigns immediately.
    electionDeadlineMs: now + (isAlone ? 0 : options.electionTimeoutMs * (1 + random)),
    electionJitter: random,
    // A lease granted just before the restart must be honored.
    leaderHeardMs: hardState.term > 0 ? now : Number.NEGATIVE_INFINITY,
    votes: new Map(),
    preVoteRetryMs: 0,
    campaignTransfer: false,
    progress: new Map(),
    termStartIndex: 0,
    heartbeatDueMs: 0,
    quorumDueMs: 0,
    round: 0,
    roundSentMs: [],
    leaseForfeited: false,
    readRound: undefined,
    waitingReads: [],
    leaderTransfer: undefined,
    incoming: undefined,
    effects: [],
  };
}

function recoveredConfigurations(options: CoreOptions, { entries, snapshot }: Recovered): Configuration[] {
  const configurations = [snapshot?.configuration ?? initialConfiguration(options.initialVoters)];
  for (const { kind, index, data } of entries) {
    if (kind === 'config' && index > (snapshot?.index ?? 0)) configurations.push(decodeConfiguration(data, index));
  }
  return configurations;
}

/** A random deadline 1 to 2 election timeouts from now, which prevents repeated split votes. */
export function resetElectionDeadline(state: RaftState): void {
  state.electionJitter = state.random;
  state.electionDeadlineMs = state.now + state.options.electionTimeoutMs * (1 + state.random);
}

/**
 * Whether a leader's lease forbids granting votes (Raft thesis 4.2.3). It holds across term changes and restarts,
 * because the leader relies on it for reads.
 */
export function leaseHolds(state: RaftState): boolean {
  if (state.role === 'leader') return true; // CheckQuorum ends a stale leadership
  return state.now - state.leaderHeardMs < state.options.electionTimeoutMs;
}

/** Whether this node is leader and has committed an entry of its own term. */
export function isReady(state: RaftState): boolean {
  return state.role === 'leader' && state.commitIndex >= state.termStartIndex;
}

export function emit(state: RaftState, effect: Effect): void {
  state.effects.push(effect);
}

/** Makes `to` campaign immediately. That overrides leases, so this leader gives up lease reads. */
export function sendTimeoutNow(state: RaftState, to: NodeId): void {
  state.leaseForfeited = true;
  emit(state, { kind: 'send', to, message: { kind: 'timeout-now', term: state.term }, after: 'now' });
}

export function persist(state: RaftState, batch: Partial<WriteBatch>): void {
  emit(state, { kind: 'persist', batch: { entries: [], ...batch } });
}

export function hardStateOf({ term, votedFor, history }: RaftState): HardState {
  return history === undefined ? { term, votedFor } : { term, votedFor, history };
}

/** Becomes follower, persisting a higher term with no vote. Pending reads fail and any leadership transfer ends. */
export function becomeFollower(state: RaftState, term: number, leaderId: NodeId | undefined): void {
  invariant(term >= state.term, `term ${term} after ${state.term}`);
  const wasLeader = state.role === 'leader';
  if (term > state.term) {
    state.term = term;
    state.votedFor = undefined;
    persist(state, { hardState: hardStateOf(state) });
  }
  state.role = 'follower';
  state.leaderId = leaderId;
  state.votes = new Map();
  if (wasLeader) leaveLeadership(state);
  if (wasLeader || leaderId !== undefined) resetElectionDeadline(state);
}

function leaveLeadership(state: RaftState): void {
  state.progress = new Map();
  for (const id of [...(state.readRound?.ids ?? []), ...state.waitingReads]) emit(state, { kind: 'read-failed', id });
  state.readRound = undefined;
  state.waitingReads = [];
  if (state.leaderTransfer !== undefined) {
    emit(state, { kind: 'transfer-ended', because: state.leaderTransfer.sent ? 'handed-over' : 'not-leader' });
    state.leaderTransfer = undefined;
  }
}
