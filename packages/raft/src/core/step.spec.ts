import { DrivenCore, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  HISTORY,
  TERM,
  append,
  appendResponse,
  compactedTo,
  configEntry,
  configuration,
  entry,
  heartbeat,
  heartbeatResponse,
  snapshotChunk,
  snapshotResponse,
  timeoutNow,
  voteResponse,
} from '../../test/samples';
import { nextDeadlineMs } from './step';

const STALE = { term: TERM - 1 };

describe('a message of an earlier term', () => {
  it.each([
    append({ ...STALE, entries: [entry(2, STALE.term)] }),
    heartbeat({ ...STALE, commitIndex: 1 }),
    snapshotChunk({ ...STALE, index: 9 }),
  ])('is rejected with the current term: $kind', (message) => {
    expect(new DrivenCore().receive('n2', message)).toMatchObject([{ message: { term: TERM, accepted: false } }]);
  });

  it('starts no election', () => {
    expect(new DrivenCore().receive('n2', timeoutNow(STALE))).toEqual([]);
  });

  it('commits no entry and confirms no read', () => {
    const n1 = DrivenCore.leader();
    n1.propose();
    n1.acknowledge();
    n1.handle({ kind: 'read', id: 1 });

    expect(n1.receive('n2', appendResponse({ ...STALE, index: 3 }))).toEqual([]);
    expect(n1.receive('n2', heartbeatResponse(STALE))).toEqual([]);
  });
});

describe('a message of a later term', () => {
  const term = TERM + 1;

  it.each([appendResponse({ term }), heartbeatResponse({ term }), snapshotResponse({ term }), voteResponse({ term })])(
    'makes a leader persist that term and step down: $kind',
    (message) => {
      const n1 = DrivenCore.leader();
      n1.nowMs += HEARTBEAT_MS;

      const effects = n1.receive('n2', message);

      expect(writesOf(effects)).toEqual([{ hardState: { term, votedFor: undefined, history: HISTORY }, entries: [] }]);
      expect(n1.state).toMatchObject({ role: 'follower', leaderId: undefined, progress: new Map() });
      expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs + ELECTION_TIMEOUT_MS);
    },
  );

  it.each([
    [appendResponse({ term }), 'leader'],
    [heartbeat({ term }), 'follower'],
  ])('from a non-member counts only if that node leads (%#)', (message, role) => {
    const n1 = DrivenCore.leader();

    n1.receive('n9', message);

    expect(n1.state.role).toBe(role);
  });

  it('ends the reads and the transfer of a leader, and keeps none for its next term', () => {
    const n1 = DrivenCore.leader();
    for (const id of [1, 2]) n1.handle({ kind: 'read', id });
    n1.handle({ kind: 'transfer', to: 'n2' });

    n1.receive('n2', heartbeat({ term }));

    expect(n1.state).toMatchObject({ readRound: undefined, waitingReads: [], leaderTransfer: undefined });
  });

  it('is dropped if the term is implausible', () => {
    expect(new DrivenCore().receive('n2', heartbeat({ term: 2 ** 52 }))).toMatchObject([{ kind: 'term-rejected' }]);
  });

  it('is dropped if it names the receiver as its sender', () => {
    expect(new DrivenCore().receive('n1', heartbeat({ term }))).toEqual([]);
  });
});

describe('a completed write', () => {
  it('does not count for an entry that has since been replaced', () => {
    const n1 = DrivenCore.elected();
    n1.receive('n2', appendResponse({ index: 2 }));

    n1.handle({ kind: 'persisted', last: { index: 2, ...STALE } });

    expect(n1.state.commitIndex).toBe(0);
  });

  it('commits nothing on a follower, even if it is the only voter', () => {
    const n1 = new DrivenCore();
    n1.receive('n2', append({ entries: [configEntry(configuration(2, ['n1']))] }));

    expect(n1.acknowledge()).toEqual([]);
  });
});

it.each([
  ['a compacted log without a snapshot', { entries: [], base: compactedTo(5).base }],
  ['a snapshot beyond the log', { snapshot: compactedTo(5).snapshot }],
])('does not start with %s', (_, stored) => {
  expect(() => new DrivenCore(stored)).toThrow(expect.objectContaining({ code: 'INVARIANT' }));
});
