import { advanceCommit } from './commit';
import type { Effect } from './effect';
import {
  requestPreVotes,
  campaign,
  handleVoteRequest,
  handleVoteResponse,
  shortenElectionTimeout,
  ownVoteDurable,
} from './election';
import type { Event, EventPayload } from './event';
import { handleAppend, handleHeartbeat, rejectStaleTerm } from './following';
import { adoptHistory, completeFounding, rejectsHistory, withHistory } from './founding';
import { handleTimeoutNow, handleTransfer } from './leader-transfer';
import { handleHeartbeatResponse, tickLeader } from './leading';
import { handleChange, settleMembership } from './membership';
import { isFromLeader, type Message } from './message';
import { handleRead } from './reading';
import { handleAppendResponse, handleUnreachable, propose } from './replication';
import { handleSnapshotChunk, handleSnapshotResponse, handleSnapshotTaken } from './snapshot';
import { becomeFollower, emit, isReady, type RaftState } from './state';
import type { HardState, LogPoint, NodeId } from './types';

/**
 * Processes one event synchronously and deterministically, without I/O. Mutates `state` and returns the effects to
 * perform, in order.
 * @throws RaftError INVARIANT when a rule of Raft is broken: the state must not be used any more; likewise CORRUPT
 * when the log lacks entries that this node has acknowledged
 */
export function step(state: RaftState, event: Event): Effect[] {
  state.now = event.now;
  state.random = event.random;
  const { role, term, leaderId } = state;
  const ready = isReady(state);
  handle(state, event.what);
  completeFounding(state);
  if (state.role === 'leader') settleMembership(state);
  if (role !== state.role || term !== state.term || leaderId !== state.leaderId || ready !== isReady(state)) {
    emit(state, { kind: 'status' });
  }
  const { effects } = state;
  state.effects = [];
  return effects.map((one) => (one.kind === 'send' ? { ...one, message: withHistory(state, one.message) } : one));
}

/** When the next tick is due, in the time of the events. */
export function nextDeadlineMs(state: RaftState): number {
  if (state.role === 'pre-candidate') return Math.min(state.electionDeadlineMs, state.preVoteRetryMs);
  if (state.role !== 'leader') return state.electionDeadlineMs;
  const due = Math.min(state.heartbeatDueMs, state.quorumDueMs);
  return state.leaderTransfer === undefined ? due : Math.min(due, state.leaderTransfer.deadlineMs);
}

function handle(state: RaftState, what: EventPayload): void {
  switch (what.kind) {
    case 'tick':
      return tick(state);
    case 'message':
      return handleMessage(state, what.from, what.message);
    case 'persisted':
      return handlePersisted(state, what.hardState, what.last);
    case 'propose':
      return propose(state, what.data);
    case 'read':
      return handleRead(state, what.id, what.byLease === true);
    case 'change':
      return handleChange(state, what.change);
    case 'transfer':
      return handleTransfer(state, what.to);
    case 'snapshot-taken':
      return handleSnapshotTaken(state, what.index, what.data);
    case 'unreachable':
      shortenElectionTimeout(state, what.peer);
      return handleUnreachable(state, what.peer);
    default:
      return what satisfies never;
  }
}

function tick(state: RaftState): void {
  if (state.role === 'leader') tickLeader(state);
  else if (state.now >= state.electionDeadlineMs) campaign(state);
  else if (state.role === 'pre-candidate' && state.now >= state.preVoteRetryMs) requestPreVotes(state);
}

function handlePersisted(state: RaftState, hardState: HardState | undefined, last: LogPoint | undefined): void {
  if (last !== undefined && state.log.termAt(last.index) === last.term) {
    state.log.stableIndex = Math.max(state.log.stableIndex, last.index);
    if (state.role === 'leader') advanceCommit(state);
  }
  if (hardState === undefined) return;
  state.durableTerm = Math.max(state.durableTerm, hardState.term);
  ownVoteDurable(state, hardState.term, hardState.votedFor);
}

/** More terms than can pass while a member is down: 100 elections per second for eight months. */
const MAX_TERM_JUMP = 2 ** 31;

function handleMessage(state: RaftState, from: NodeId, message: Message): void {
  if (rejectsHistory(state, from, message)) return;
  // Terms are permanent and must stay incrementable, so a huge one could disable the group.
  if (message.term > state.term + MAX_TERM_JUMP) {
    return emit(state, { kind: 'term-rejected', from, term: message.term });
  }
  // Messages from non-members are processed: this node's configuration may be outdated (Raft thesis 4.1).
  if (from === state.id) return;
  if (message.kind === 'vote') return handleVoteRequest(state, from, message);
  // A late response from a removed member must not disrupt the leader, whatever its term.
  if (state.role === 'leader' && !isFromLeader(message) && !state.progress.has(from)) return;
  if (message.term > state.term && !isGrantedPreVote(message)) {
    becomeFollower(state, message.term, isFromLeader(message) ? from : undefined);
  } else if (message.term < state.term) {
    if (isFromLeader(message)) rejectStaleTerm(state, from);
    return;
  }
  if (isFromLeader(message)) adoptHistory(state, from, message.history);
  dispatch(state, from, message);
}

/** A granted pre-vote carries the term it was asked for, which has not begun. */
function isGrantedPreVote(message: Message): boolean {
  return message.kind === 'vote-response' && message.pre && message.granted;
}

function dispatch(state: RaftState, from: NodeId, message: Exclude<Message, { kind: 'vote' }>): void {
  switch (message.kind) {
    case 'vote-response':
      return handleVoteResponse(state, from, message);
    case 'append':
      return handleAppend(state, from, message);
    case 'append-response':
      return handleAppendResponse(state, from, message);
    case 'heartbeat':
      return handleHeartbeat(state, from, message);
    case 'heartbeat-response':
      return handleHeartbeatResponse(state, from, message);
    case 'snapshot':
      return handleSnapshotChunk(state, from, message);
    case 'snapshot-response':
      return handleSnapshotResponse(state, from, message);
    case 'timeout-now':
      return handleTimeoutNow(state);
    default:
      return message satisfies never;
  }
}
