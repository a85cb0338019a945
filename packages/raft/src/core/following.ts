import { RaftError, invariant } from '../errors';
import { commitTo } from './commit';
import { noteAppended, noteTruncated } from './membership';
import type { AppendRequest, AppendResponse, Heartbeat, HeartbeatResponse } from './message';
import { becomeFollower, emit, persist, resetElectionDeadline, type RaftState } from './state';
import type { Entry, NodeId } from './types';

/** Follows the leader of the current term and renews its lease. */
export function followLeader(state: RaftState, leaderId: NodeId): void {
  invariant(state.role !== 'leader', `two leaders in term ${state.term}: ${leaderId} and ${state.id}`);
  invariant(
    state.leaderId === undefined || state.leaderId === leaderId,
    `two leaders in term ${state.term}: ${leaderId} and ${String(state.leaderId)}`,
  );
  if (state.role !== 'follower' || state.leaderId === undefined) becomeFollower(state, state.term, leaderId);
  else resetElectionDeadline(state);
  state.leaderHeardMs = state.now;
}

export function handleAppend(state: RaftState, from: NodeId, request: AppendRequest): void {
  followLeader(state, from);
  const { prevIndex, prevTerm, entries } = request;
  if (prevIndex < state.commitIndex) {
    // Stale request: everything up to the commit index is known to match.
    return respond(state, from, { accepted: true, index: state.commitIndex, hintIndex: 0, hintTerm: 0 });
  }
  if (state.log.termAt(prevIndex) !== prevTerm) {
    const hint = state.log.lastNotAbove(prevIndex, prevTerm);
    return respond(state, from, { accepted: false, index: prevIndex, hintIndex: hint.index, hintTerm: hint.term });
  }
  appendEntries(state, entries);
  const matched = prevIndex + entries.length;
  // Above `matched` this log may hold what the leader does not have.
  commitTo(state, Math.min(request.commitIndex, matched));
  respond(state, from, { accepted: true, index: matched, hintIndex: 0, hintTerm: 0 });
}

/** Truncates only on a conflict, so that a delayed request cannot remove newer entries. */
function appendEntries(state: RaftState, entries: readonly Entry[]): void {
  const fresh = entries.findIndex((entry) => state.log.termAt(entry.index) !== entry.term);
  if (fresh === -1) return;
  const newEntries = entries.slice(fresh);
  const first = (newEntries[0] as Entry).index;
  invariant(first > state.commitIndex, `entry ${first} conflicts with a committed one (commit ${state.commitIndex})`);
  if (first <= state.log.lastIndex) {
    state.log.truncateAfter(first - 1);
    noteTruncated(state, first - 1);
  }
  state.log.append(newEntries);
  noteAppended(state, newEntries);
  persist(state, { truncateAfter: first - 1, entries: newEntries });
}

function respond(state: RaftState, to: NodeId, what: Omit<AppendResponse, 'kind' | 'term'>): void {
  const message: AppendResponse = { kind: 'append-response', term: state.term, ...what };
  emit(state, { kind: 'send', to, message, after: 'persist' });
}

/**
 * Responds without waiting for log writes, so that a slow disk does not look like a dead node. The term must be durable
 * though: the response grants a lease, and a node that restarts with term 0 assumes it granted none.
 */
export function handleHeartbeat(state: RaftState, from: NodeId, heartbeat: Heartbeat): void {
  followLeader(state, from);
  if (heartbeat.commitIndex > state.log.lastIndex) {
    const found = `the leader knows ${heartbeat.commitIndex} entries to be durable here, but the log ends at ${state.log.lastIndex}`;
    throw new RaftError('CORRUPT', `${found}: was the disk replaced, or restored from a copy?`);
  }
  commitTo(state, heartbeat.commitIndex);
  const message: HeartbeatResponse = { kind: 'heartbeat-response', term: state.term, round: heartbeat.round };
  emit(state, { kind: 'send', to: from, message, after: state.durableTerm === state.term ? 'now' : 'persist' });
}

/** The term in the rejection makes a stale leader step down. */
export function rejectStaleTerm(state: RaftState, to: NodeId): void {
  respond(state, to, { accepted: false, index: 0, hintIndex: 0, hintTerm: 0 });
}
