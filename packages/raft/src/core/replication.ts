import { advanceCommit } from './commit';
import { continueTransfer } from './successor';
import type { AppendResponse } from './message';
import type { Progress } from './progress';
import { sendSnapshot } from './snapshot-sender';
import { emit, persist, type RaftState } from './state';
import type { Entry, NodeId } from './types';

/** Appends proposals, then persists and replicates them in parallel. */
export function propose(state: RaftState, data: readonly Buffer[]): void {
  if (state.role !== 'leader') return emit(state, { kind: 'rejected', because: 'not-leader' });
  if (state.leaderTransfer !== undefined) return emit(state, { kind: 'rejected', because: 'transferring' });
  const firstIndex = state.log.lastIndex + 1;
  const entries = data.map((bytes, i): Entry => ({
    index: firstIndex + i,
    term: state.term,
    kind: 'data',
    data: bytes,
  }));
  state.log.append(entries);
  emit(state, { kind: 'proposed', firstIndex });
  persist(state, { truncateAfter: firstIndex - 1, entries });
  broadcastAppend(state);
}

export function broadcastAppend(state: RaftState): void {
  for (const [id, progress] of state.progress) sendAppends(state, id, progress);
}

/** Sends what the follower lacks, as far as its mode and the messages in flight allow. */
export function sendAppends(state: RaftState, to: NodeId, progress: Progress): void {
  while (progress.nextIndex <= state.log.lastIndex && canSend(state, progress)) {
    if (!sendAppend(state, to, progress)) return;
  }
}

function canSend(state: RaftState, progress: Progress): boolean {
  switch (progress.mode) {
    case 'probe':
      return !progress.probing;
    case 'replicate':
      return progress.inFlight.length < state.options.maxInFlight;
    case 'snapshot':
      return false;
    default:
      return progress.mode satisfies never;
  }
}

/** One append from `nextIndex` on. @returns false when the follower needs a snapshot instead */
function sendAppend(state: RaftState, to: NodeId, progress: Progress, empty = false): boolean {
  const prevIndex = progress.nextIndex - 1;
  const prevTerm = state.log.termAt(prevIndex);
  if (prevTerm === undefined) {
    sendSnapshot(state, to, progress);
    return false;
  }
  const entries = empty ? [] : state.log.slice(progress.nextIndex, state.options.maxAppendBytes);
  if (progress.mode === 'probe') {
    progress.probing = true;
  } else if (entries.length > 0) {
    progress.nextIndex += entries.length;
    progress.inFlight.push(progress.nextIndex - 1);
  }
  const { term, commitIndex } = state;
  progress.commitSent = commitIndex;
  const message = { kind: 'append', term, prevIndex, prevTerm, entries, commitIndex } as const;
  emit(state, { kind: 'send', to, message, after: 'now' });
  return true;
}

export function handleAppendResponse(state: RaftState, from: NodeId, response: AppendResponse): void {
  const progress = state.progress.get(from);
  if (progress === undefined) return;
  progress.heardMs = state.now;
  if (response.accepted) accepted(state, from, progress, response.index);
  else rejected(state, from, progress, response);
}

function accepted(state: RaftState, from: NodeId, progress: Progress, index: number): void {
  const advanced = progress.advance(index);
  if (progress.mode === 'probe') {
    // Even a response to an older request ends probing, because the logs match at that index.
    if (index === progress.matchIndex) progress.becomeReplicate();
  } else if (progress.mode === 'snapshot' && progress.matchIndex >= state.log.base.index) {
    progress.becomeReplicate(); // the snapshot is no longer needed
  }
  const moved = advanced && advanceCommit(state);
  sendAppends(state, from, progress);
  if (moved) for (const [id, other] of state.progress) announceCommit(state, id, other);
  else announceCommit(state, from, progress);
  continueTransfer(state);
}

/** Sends the commit index to an up-to-date follower, which would otherwise wait for the next heartbeat. */
function announceCommit(state: RaftState, to: NodeId, progress: Progress): void {
  const idle = progress.mode === 'replicate' && progress.inFlight.length === 0;
  if (!idle || progress.nextIndex <= state.log.lastIndex || progress.commitSent >= state.commitIndex) return;
  sendAppend(state, to, progress, true);
}

function rejected(state: RaftState, from: NodeId, progress: Progress, response: AppendResponse): void {
  if (progress.mode === 'snapshot') return;
  // Stale rejection. Ignoring it also prevents a retry loop with a follower whose disk was replaced.
  if (response.index <= progress.matchIndex) return;
  if (progress.mode === 'probe' && response.index !== progress.nextIndex - 1) return; // response to an older probe
  progress.becomeProbe(nextTry(state, response));
  sendAppends(state, from, progress);
}

/** The next index to probe, skipping whole terms by the follower's hint (Raft 5.3). */
function nextTry(state: RaftState, response: AppendResponse): number {
  const agree = state.log.lastNotAbove(response.hintIndex, response.hintTerm).index;
  return Math.max(1, Math.min(agree + 1, response.index));
}

/**
 * Recovers from lost messages after a heartbeat response. In replicate mode, an empty append is rejected if entries
 * were lost, and accepted if only responses were.
 */
export function probeFollower(state: RaftState, to: NodeId, progress: Progress): void {
  if (progress.mode === 'snapshot') return;
  progress.probing = false;
  if (progress.matchIndex >= state.log.lastIndex) return;
  sendAppend(state, to, progress, progress.mode === 'replicate');
}

/** Falls back to probing, because in-flight appends may be lost. */
export function handleUnreachable(state: RaftState, peer: NodeId): void {
  const progress = state.progress.get(peer);
  if (progress?.mode === 'replicate') progress.becomeProbe(progress.matchIndex + 1);
}
