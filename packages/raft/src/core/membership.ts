import { decodeConfiguration, encodeConfiguration } from '../proto/configuration';
import { applyChange, isJoint, isVoter, leaveJoint, memberIds, type MembershipChange } from './configuration';
import { bestSuccessor } from './successor';
import { Progress } from './progress';
import { hasQuorum } from './quorum';
import { broadcastAppend } from './replication';
import { becomeFollower, emit, isReady, persist, sendTimeoutNow, type RaftState } from './state';
import type { Configuration, Entry, NodeId, Snapshot } from './types';

/**
 * Whether this node may campaign. A voter may until its removal is committed: it could be the only node with that
 * entry, and the others could then never win its vote (thesis 4.2.2).
 */
export function mayLead(state: RaftState): boolean {
  const { id, configuration, configurations, commitIndex } = state;
  if (isCatchingUp(state)) return false;
  if (isVoter(configuration, id)) return true;
  const before = configurations.at(-2);
  return configuration.index > commitIndex && before !== undefined && isVoter(before, id);
}

/**
 * Whether this node still lacks entries that were committed when it joined. Its configuration is then an old one. If a
 * founder returns with an empty disk, that configuration can even make it the only voter.
 */
export function isCatchingUp({ log, history }: RaftState): boolean {
  return log.lastIndex < (history?.committedIndex ?? 0);
}

/** Configuration entries take effect when appended (Raft thesis 4.1). */
export function noteAppended(state: RaftState, entries: readonly Entry[]): void {
  for (const { kind, data, index } of entries) {
    if (kind === 'config') state.configurations.push(decodeConfiguration(data, index));
  }
  adopt(state);
}

/** Reverts to the last configuration that survives the truncation. */
export function noteTruncated(state: RaftState, after: number): void {
  const { configurations } = state;
  while (configurations.length > 1 && (configurations.at(-1) as Configuration).index > after) configurations.pop();
  adopt(state);
}

/** Adopts a snapshot's configuration. Later ones are kept only if the log tail is kept. */
export function noteInstalled(state: RaftState, { index, configuration }: Snapshot, tailStays: boolean): void {
  const atIndex = configuration ?? configurationAt(state, index);
  const tail = tailStays ? state.configurations.filter((later) => later.index > index) : [];
  state.configurations = [atIndex, ...tail];
  adopt(state);
}

/** The configuration at the committed `index`. */
export function configurationAt({ configurations }: RaftState, index: number): Configuration {
  let found = configurations[0] as Configuration;
  for (const configuration of configurations) if (configuration.index <= index) found = configuration;
  return found;
}

/** The newest configuration and, until it is committed, the previous one. */
export function possibleConfigurations({ configurations, configuration, commitIndex }: RaftState): Configuration[] {
  const before = configuration.index > commitIndex ? configurations.at(-2) : undefined;
  return before === undefined ? [configuration] : [configuration, before];
}

/** Drops configurations superseded at or before the snapshot; committed entries are never truncated. */
function prune(state: RaftState): void {
  const { configurations, commitIndex } = state;
  const keepFrom = Math.min(commitIndex, state.snapshot?.index ?? 0);
  while (configurations.length > 1 && (configurations[1] as Configuration).index <= keepFrom) configurations.shift();
}

function adopt(state: RaftState): void {
  prune(state);
  const configuration = state.configurations.at(-1) as Configuration;
  if (configuration === state.configuration) return;
  state.configuration = configuration;
  // Probe new members immediately with the last entry.
  if (state.role === 'leader') syncProgress(state, Math.max(1, state.log.lastIndex));
  emit(state, { kind: 'configured', configuration });
}

/**
 * Keeps one `Progress` for each other member.
 * @param nextIndex initial value for new members
 */
export function syncProgress(state: RaftState, nextIndex: number): void {
  const ids = memberIds(state.configuration);
  for (const id of state.progress.keys()) if (!ids.includes(id)) state.progress.delete(id);
  for (const id of ids) {
    if (id === state.id || state.progress.has(id)) continue;
    state.progress.set(id, new Progress(nextIndex, state.now));
  }
}

/**
 * Starts a membership change. Only one may run, and only after an entry of this term is committed; otherwise successive
 * leaders could make conflicting changes (the bug in thesis 4.1, found in 2015).
 */
export function handleChange(state: RaftState, change: MembershipChange): void {
  const because = rejectionOf(state);
  if (because !== undefined) return emit(state, { kind: 'change-rejected', because });
  const next = applyChange(state.configuration, change, state.log.lastIndex + 1);
  if (next === undefined) return emit(state, { kind: 'change-accepted', index: state.configuration.index });
  if (next.voters.length === 0) return emit(state, { kind: 'change-rejected', because: 'no-voters' });
  if (!next.voters.every((id) => isCaughtUp(state, id))) {
    return emit(state, { kind: 'change-rejected', because: 'not-caught-up' });
  }
  // The change takes effect immediately; without a quorum it could be neither committed nor reverted.
  if (!hasQuorum(next, (id) => isFollowing(state, id))) {
    return emit(state, { kind: 'change-rejected', because: 'no-quorum' });
  }
  emit(state, { kind: 'change-accepted', index: next.index });
  appendConfiguration(state, next);
}

function rejectionOf(state: RaftState): 'not-leader' | 'transferring' | 'not-ready' | 'in-progress' | undefined {
  if (state.role !== 'leader') return 'not-leader';
  if (state.leaderTransfer !== undefined) return 'transferring';
  if (!isReady(state)) return 'not-ready';
  const { configuration, commitIndex } = state;
  return isJoint(configuration) || configuration.index > commitIndex ? 'in-progress' : undefined;
}

/** True for voters, and for active learners that lag by at most `maxPromotionLag` entries. */
function isCaughtUp(state: RaftState, id: NodeId): boolean {
  if (id === state.id || state.configuration.voters.includes(id)) return true;
  const progress = state.progress.get(id);
  if (progress === undefined || progress.mode === 'snapshot' || !isFollowing(state, id)) return false;
  return progress.matchIndex + state.options.maxPromotionLag >= state.commitIndex;
}

/** Whether it is alive, and has acknowledged something to this leader. */
function isFollowing(state: RaftState, id: NodeId): boolean {
  if (id === state.id) return true;
  const { matchIndex, heardMs } = state.progress.get(id) ?? { matchIndex: 0, heardMs: 0 };
  return matchIndex > 0 && state.now - heardMs < state.options.electionTimeoutMs;
}

function appendConfiguration(state: RaftState, configuration: Configuration): void {
  const { index } = configuration;
  const entry: Entry = { index, term: state.term, kind: 'config', data: encodeConfiguration(configuration) };
  state.log.append([entry]);
  persist(state, { truncateAfter: index - 1, entries: [entry] });
  // Broadcast before dropping removed members, so that they learn of the removal (best effort).
  broadcastAppend(state);
  noteAppended(state, [entry]);
  broadcastAppend(state);
}

/**
 * Runs after each leader step. Leaves a committed joint configuration. Once its own removal as voter is committed, the
 * leader sends TimeoutNow to a successor and steps down.
 */
export function settleMembership(state: RaftState): void {
  const { configuration } = state;
  if (configuration.index > state.commitIndex || !isReady(state) || state.leaderTransfer !== undefined) return;
  if (isJoint(configuration)) {
    appendConfiguration(state, leaveJoint(configuration, state.log.lastIndex + 1));
  } else if (!configuration.voters.includes(state.id)) {
    const successor = bestSuccessor(state);
    if (successor !== undefined) sendTimeoutNow(state, successor);
    becomeFollower(state, state.term, undefined);
  }
}
