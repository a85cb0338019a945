/** Entries, configurations and messages with defaults, so that a test names only the fields that matter to it. */
import type { Configuration, Entry, Member, Message, Snapshot } from '../src/index';
import { encodeConfiguration } from '../src/proto/configuration';

/** The term of the messages, and the current term of the nodes that receive them. */
export const TERM = 3;
export const HISTORY = { id: 'a', committedIndex: 1 };
export const ELECTION_TIMEOUT_MS = 100;
export const HEARTBEAT_MS = 20;

export const member = (id: string): Member => ({ id, address: `${id}:1` });

export function entry(index: number, term = TERM): Entry {
  return { index, term, kind: 'data', data: Buffer.from(`x${index}`) };
}

export function entriesBetween(first: number, last: number, term = TERM): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, i) => entry(first + i, term));
}

type NonVoters = Partial<Pick<Configuration, 'outgoing' | 'learners'>>;

export function configuration(index: number, voters: string[], others: NonVoters = {}): Configuration {
  const { outgoing = [], learners = [] } = others;
  const addresses = Object.fromEntries([...voters, ...outgoing, ...learners].map((id) => [id, member(id).address]));
  return { index, voters, outgoing, learners, addresses };
}

export function configEntry(members: Configuration, term = TERM): Entry {
  return { index: members.index, term, kind: 'config', data: encodeConfiguration(members) };
}

/** The snapshot of a Journal with one line. */
export const SNAPSHOT_DATA = Buffer.from('["restored"]');

/** The fields of a write, or of a storage, that replace the log up to `index` with a snapshot. */
export function compactedTo(index: number, fields: Partial<Snapshot> = {}) {
  const snapshot: Snapshot = { index, term: TERM, data: SNAPSHOT_DATA, ...fields };
  return { base: { index, term: snapshot.term }, snapshot };
}

export type MessageOf<Kind> = Extract<Message, { kind: Kind }>;

function sample<Kind extends Message['kind']>(kind: Kind, defaults: Omit<MessageOf<Kind>, 'kind' | 'term'>) {
  return (fields: Partial<MessageOf<Kind>> = {}) => ({ kind, term: TERM, ...defaults, ...fields }) as MessageOf<Kind>;
}

export const vote = sample('vote', { history: HISTORY, pre: false, lastIndex: 99, lastTerm: TERM, transfer: false });
export const voteResponse = sample('vote-response', { pre: false, granted: true });
export const append = sample('append', { history: HISTORY, prevIndex: 1, prevTerm: 1, entries: [], commitIndex: 0 });
export const appendResponse = sample('append-response', { accepted: true, index: 0, hintIndex: 0, hintTerm: 0 });
export const heartbeat = sample('heartbeat', { history: HISTORY, commitIndex: 0, round: 1 });
export const heartbeatResponse = sample('heartbeat-response', { round: 1 });
export const timeoutNow = sample('timeout-now', { history: HISTORY });
export const snapshotResponse = sample('snapshot-response', { index: 0, offset: 0, installed: false });
export const snapshotChunk = sample('snapshot', {
  history: HISTORY,
  index: 0,
  snapshotTerm: TERM,
  offset: 0,
  totalBytes: SNAPSHOT_DATA.length,
  data: SNAPSHOT_DATA,
});
