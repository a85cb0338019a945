/**
 * Raft takes entries with equal index and term for equal entries. That holds within one group only: two groups of the
 * same name both have an entry 1 of term 1. So each history has a random id, and a node follows only one.
 *
 * The first leader chooses the id, and stores the voters in its first entry. If it fails before that entry is
 * committed, the next leader may found the group again, so an id is provisional until then. Invariant: a node's id is
 * the one that was chosen together with the founding entry in its log, if it has one.
 */
import { encodeConfiguration } from '../proto/configuration';
import { noteTruncated } from './membership';
import { isRequest, type Message } from './message';
import { becomeFollower, emit, hardStateOf, isReady, persist, type RaftState } from './state';
import type { Entry, History, NodeId } from './types';

/** Whether the founding is known to be committed, so that the id is final. */
export function isFounded(history: History | undefined): boolean {
  return history !== undefined && history.committedIndex > 0;
}

/** @param random uniform in [0, 1) */
export function newHistoryId(random: number): string {
  return Math.floor(random * 2 ** 52)
    .toString(16)
    .padStart(13, '0');
}

/** A new leader's first entry: the founding entry if the log has none, and otherwise a no-op. */
export function firstEntry(state: RaftState): Entry {
  const { term, configuration } = state;
  const index = state.log.lastIndex + 1;
  if (isFounded(state.history) || configuration.index > 0) return { index, term, kind: 'noop', data: Buffer.alloc(0) };
  setHistory(state, { id: newHistoryId(state.random), committedIndex: 0 });
  return { index, term, kind: 'config', data: encodeConfiguration(configuration) };
}

/** Makes the id final once this leader has committed an entry, and with it the founding entry. */
export function completeFounding(state: RaftState): void {
  const { history, commitIndex } = state;
  if (history?.committedIndex === 0 && isReady(state)) setHistory(state, { ...history, committedIndex: commitIndex });
}

/** Adds this node's history to a request. A response needs none, because the receiver of the request has checked it. */
export function withHistory({ history, commitIndex }: RaftState, message: Message): Message {
  if (history === undefined || !isRequest(message)) return message;
  const committedIndex = isFounded(history) ? Math.max(history.committedIndex, commitIndex) : 0;
  return { ...message, history: { id: history.id, committedIndex } };
}

/**
 * Whether a message must be dropped, whatever its term. A sender with a provisional id or none is only a member that
 * missed the founding, and is not reported. It lacks a committed entry, so it can neither win nor lead.
 */
export function rejectsHistory(state: RaftState, from: NodeId, message: Message): boolean {
  const { history: own } = state;
  if (!isFounded(own) || !isRequest(message) || message.history?.id === own?.id) return false;
  const { history: theirs } = message;
  if (theirs !== undefined && isFounded(theirs)) emit(state, { kind: 'history-rejected', from, id: theirs.id });
  return true;
}

/** Takes the history of the current leader, unless this node's own is final. */
export function adoptHistory(state: RaftState, leaderId: NodeId, theirs: History | undefined): void {
  const { history: own, commitIndex } = state;
  if (theirs === undefined || isFounded(own) || (own?.id === theirs.id && !isFounded(theirs))) return;
  if (own !== undefined && own.id !== theirs.id) {
    // The leader has another founding entry, so the logs conflict from there on, even if their terms are equal.
    becomeFollower(state, state.term, leaderId);
    state.log.truncateAfter(commitIndex);
    noteTruncated(state, commitIndex);
    persist(state, { truncateAfter: commitIndex });
  }
  setHistory(state, theirs);
}

function setHistory(state: RaftState, history: History): void {
  state.history = history;
  persist(state, { hardState: hardStateOf(state) });
}
