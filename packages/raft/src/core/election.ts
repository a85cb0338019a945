import { invariant } from '../errors';
import { advanceCommit } from './commit';
import { isVoter, memberIds } from './configuration';
import { firstEntry } from './founding';
import { mayLead, noteAppended, syncProgress } from './membership';
import { broadcastAppend } from './replication';
import type { VoteRequest, VoteResponse } from './message';
import { countVotes } from './quorum';
import { becomeFollower, emit, hardStateOf, leaseHolds, persist, resetElectionDeadline, type RaftState } from './state';
import type { NodeId } from './types';

/** Starts a PreVote round on election timeout, so that a partitioned node cannot raise terms and disrupt the leader. */
export function campaign(state: RaftState): void {
  invariant(state.role !== 'leader', 'a leader does not campaign');
  state.leaderId = undefined;
  resetElectionDeadline(state);
  if (!mayLead(state)) return;
  state.role = 'pre-candidate';
  state.votes = new Map([[state.id, true]]);
  if (countVotes(state.configuration, state.votes) === 'won') return startElection(state, false);
  requestPreVotes(state);
}

/**
 * Requests pre-votes from voters that have not responded. Repeated each heartbeat interval: a voter ignores requests
 * until its lease ends, and the only up-to-date candidate should not have to wait for another election timeout.
 */
export function requestPreVotes(state: RaftState): void {
  state.preVoteRetryMs = state.now + state.options.heartbeatMs;
  requestVotes(state, { pre: true, transfer: false });
}

/** Fraction of the election jitter that remains when the leader is probably dead. */
const SHORT_JITTER = 0.25;

/**
 * If the unreachable `peer` is the leader, its process has probably exited: campaign soon after the lease ends, with
 * reduced jitter. A live leader's next heartbeat resets the deadline.
 */
export function shortenElectionTimeout(state: RaftState, peer: NodeId): void {
  if (state.role !== 'follower' || state.leaderId !== peer) return;
  const soonMs = state.leaderHeardMs + state.options.electionTimeoutMs * (1 + state.electionJitter * SHORT_JITTER);
  state.electionDeadlineMs = Math.min(state.electionDeadlineMs, soonMs);
}

/** Starts a new term. The node counts its own vote and requests others only once that vote is durable. */
export function startElection(state: RaftState, transfer: boolean): void {
  state.role = 'candidate';
  state.leaderId = undefined;
  state.campaignTransfer = transfer;
  state.term += 1;
  state.votedFor = state.id;
  state.votes = new Map();
  resetElectionDeadline(state);
  persist(state, { hardState: hardStateOf(state) });
  requestVotes(state, { pre: false, transfer });
}

function requestVotes(state: RaftState, { pre, transfer }: { pre: boolean; transfer: boolean }): void {
  const { lastIndex, lastTerm } = state.log;
  const term = pre ? state.term + 1 : state.term;
  const message: VoteRequest = { kind: 'vote', term, pre, lastIndex, lastTerm, transfer };
  for (const to of memberIds(state.configuration)) {
    if (to !== state.id && isVoter(state.configuration, to) && !state.votes.has(to)) {
      emit(state, { kind: 'send', to, message, after: pre ? 'now' : 'persist' });
    }
  }
}

/** Counts this node's own vote after it is persisted. */
export function ownVoteDurable(state: RaftState, term: number, votedFor: NodeId | undefined): void {
  if (state.role === 'candidate' && term === state.term && votedFor === state.id) recordVote(state, state.id, true);
}

export function handleVoteRequest(state: RaftState, from: NodeId, request: VoteRequest): void {
  if (leaseHolds(state) && !request.transfer) return; // ignore disruptive candidates while a leader is active
  if (!request.pre && request.term > state.term) becomeFollower(state, request.term, undefined);
  const granted = mayVote(state, from, request) && isUpToDate(state, request);
  if (granted && !request.pre) {
    state.votedFor = from;
    persist(state, { hardState: hardStateOf(state) });
    resetElectionDeadline(state);
  }
  // Avoid a split vote between concurrent pre-candidates: the lower id withdraws.
  if (granted && request.pre && state.role === 'pre-candidate' && from > state.id) {
    becomeFollower(state, state.term, undefined);
  }
  const term = granted ? request.term : state.term;
  const message: VoteResponse = { kind: 'vote-response', term, pre: request.pre, granted };
  emit(state, { kind: 'send', to: from, message, after: 'persist' });
}

/** One vote per term. Pre-votes are not binding and are granted for any later term. */
function mayVote(state: RaftState, from: NodeId, request: VoteRequest): boolean {
  if (request.pre) return request.term > state.term;
  if (request.term < state.term || state.leaderId !== undefined) return false;
  return state.votedFor === undefined || state.votedFor === from;
}

/** Raft 5.4.1: the later last term wins, then the longer log. */
function isUpToDate(state: RaftState, request: VoteRequest): boolean {
  if (request.lastTerm !== state.log.lastTerm) return request.lastTerm > state.log.lastTerm;
  return request.lastIndex >= state.log.lastIndex;
}

export function handleVoteResponse(state: RaftState, from: NodeId, response: VoteResponse): void {
  if (response.pre) {
    if (state.role !== 'pre-candidate') return;
    if (response.granted && response.term !== state.term + 1) return; // of an earlier round
  } else if (state.role !== 'candidate') {
    return;
  }
  recordVote(state, from, response.granted);
}

function recordVote(state: RaftState, from: NodeId, granted: boolean): void {
  if (!state.votes.has(from)) state.votes.set(from, granted);
  const verdict = countVotes(state.configuration, state.votes);
  if (verdict === 'lost') return becomeFollower(state, state.term, undefined);
  if (verdict === 'won') {
    if (state.role === 'pre-candidate') startElection(state, false);
    else becomeLeader(state);
  }
}

function becomeLeader(state: RaftState): void {
  state.role = 'leader';
  state.leaderId = state.id;
  state.progress = new Map();
  syncProgress(state, state.log.lastIndex + 1);
  state.heartbeatDueMs = state.now + state.options.heartbeatMs;
  state.quorumDueMs = state.now + state.options.electionTimeoutMs;
  state.leaderTransfer = undefined;
  state.leaseForfeited = false;
  // Entries of earlier terms are only committed through one of this term (Raft 5.4.2), so begin with one.
  const first = firstEntry(state);
  state.termStartIndex = first.index;
  state.log.append([first]);
  noteAppended(state, [first]);
  persist(state, { truncateAfter: first.index - 1, entries: [first] });
  broadcastAppend(state);
  advanceCommit(state);
}
