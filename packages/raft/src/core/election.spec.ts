import { DrivenCore, sentTo, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  HISTORY,
  TERM,
  compactedTo,
  configEntry,
  configuration,
  heartbeat,
  timeoutNow,
  vote,
  voteResponse,
} from '../../test/samples';
import { createState } from './state';
import { nextDeadlineMs } from './step';
import { emptyRecovered, type Recovered } from './types';

const OWN_VOTE = { term: TERM, votedFor: 'n1' };

describe('a voter', () => {
  function withoutLease(stored?: Partial<Recovered>): DrivenCore {
    const n1 = new DrivenCore(stored);
    n1.nowMs += ELECTION_TIMEOUT_MS;
    return n1;
  }

  it('persists its vote before it responds, and postpones its own campaign', () => {
    const n1 = withoutLease();

    expect(n1.receive('n2', vote())).toMatchObject([
      { kind: 'persist', batch: { hardState: { term: TERM, votedFor: 'n2', history: HISTORY } } },
      { kind: 'send', to: 'n2', message: { granted: true }, after: 'persist' },
    ]);
    expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs + ELECTION_TIMEOUT_MS);
  });

  it.each([
    ['grants its vote again to the same candidate', 'n2', TERM, true],
    ['denies its vote to another candidate', 'n3', TERM, false],
    ['denies its vote in an earlier term', 'n2', TERM - 1, false],
    ['grants a new vote in a later term', 'n3', TERM + 1, true],
  ])('that has voted before a restart %s', (_, from, term, granted) => {
    const n1 = withoutLease({ hardState: { term: TERM, votedFor: 'n2' } });

    expect(sentTo(from, n1.receive(from, vote({ term })))).toMatchObject([{ granted }]);
  });

  it.each([
    { lastIndex: 5, lastTerm: 2, granted: true },
    { lastIndex: 4, lastTerm: 2, granted: false },
    { lastIndex: 9, lastTerm: 1, granted: false },
    { lastIndex: 1, lastTerm: 3, granted: true },
  ])('with only a snapshot at index 5 of term 2 decides %j', ({ granted, ...last }) => {
    const n1 = withoutLease({ entries: [], ...compactedTo(5, { term: 2 }) });

    const effects = n1.receive('n2', vote(last));

    expect(sentTo('n2', effects)).toMatchObject([{ granted }]);
    expect(writesOf(effects)).toHaveLength(granted ? 1 : 0);
  });

  it('denies its vote in a term whose leader it knows', () => {
    const n1 = new DrivenCore();
    n1.receive('n2', heartbeat());
    n1.nowMs += ELECTION_TIMEOUT_MS;

    expect(sentTo('n3', n1.receive('n3', vote()))).toMatchObject([{ granted: false }]);
  });

  it.each([TERM, TERM + 1])('grants a pre-vote only for a later term, and persists nothing (term %d)', (term) => {
    const effects = withoutLease().receive('n2', vote({ pre: true, term }));

    expect(effects).toMatchObject([{ kind: 'send', message: { granted: term > TERM } }]);
  });

  it('does not postpone its own campaign for a candidate that it denies', () => {
    const n1 = withoutLease();

    n1.receive('n2', vote({ term: TERM + 1, lastTerm: 0 }));

    expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs);
  });

  it('honors a lease after it has learned of a later term', () => {
    const n1 = withoutLease();
    n1.receive('n2', heartbeat());
    n1.receive('n3', voteResponse({ term: TERM + 1, granted: false }));

    expect(n1.receive('n3', vote({ term: TERM + 1 }))).toEqual([]);
  });
});

describe('a pre-candidate', () => {
  function preCandidate(): DrivenCore {
    const n1 = new DrivenCore();
    n1.tick(ELECTION_TIMEOUT_MS);
    return n1;
  }

  it('persists its own vote before it requests others', () => {
    expect(preCandidate().receive('n2', voteResponse({ pre: true, term: TERM + 1 }))).toMatchObject([
      { kind: 'persist', batch: { hardState: { term: TERM + 1, votedFor: 'n1' } } },
      { kind: 'send', to: 'n2', after: 'persist' },
      { kind: 'send', to: 'n3', after: 'persist' },
      { kind: 'status' },
    ]);
  });

  it.each([true, false])('ignores a grant of an earlier round (pre-vote: %s)', (pre) => {
    expect(preCandidate().receive('n2', voteResponse({ pre }))).toEqual([]);
  });

  it('adopts the later term of a voter that denies', () => {
    const effects = preCandidate().receive('n2', voteResponse({ pre: true, term: TERM + 5, granted: false }));

    expect(writesOf(effects)).toMatchObject([{ hardState: { term: TERM + 5 } }]);
  });

  it('does not withdraw for a rival with an older log', () => {
    const n1 = preCandidate();

    n1.receive('n2', vote({ pre: true, term: TERM + 1, lastTerm: 0 }));

    expect(n1.state.role).toBe('pre-candidate');
  });

  it('asks the silent voters again after a heartbeat interval', () => {
    const n1 = preCandidate();
    n1.receive('n2', voteResponse({ pre: true, granted: false }));

    expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs + HEARTBEAT_MS);
    expect(n1.tick(HEARTBEAT_MS - 1)).toEqual([]);
    expect(n1.tick(1)).toMatchObject([{ kind: 'send', to: 'n3' }]);
  });
});

describe('a candidate', () => {
  it.each([
    [{ term: TERM - 1, votedFor: 'n1' }, 'candidate'],
    [{ term: TERM, votedFor: undefined }, 'candidate'],
    [OWN_VOTE, 'leader'],
  ])('with one other vote and %j on its disk is %s', (hardState, role) => {
    const n1 = DrivenCore.candidate();
    n1.receive('n2', voteResponse());

    n1.handle({ kind: 'persisted', hardState });

    expect(n1.state.role).toBe(role);
  });

  it.each([
    ['a pre-vote', 'n2', voteResponse({ pre: true, term: TERM + 1 })],
    ['a vote of an earlier term', 'n2', voteResponse({ term: TERM - 1 })],
    ['a denial', 'n2', voteResponse({ granted: false })],
    ['the vote of a learner', 'n4', voteResponse()],
    ['the vote of an unknown node', 'n9', voteResponse()],
  ])('does not win by %s', (_, from, response) => {
    const members = configuration(1, ['n1', 'n2', 'n3'], { learners: ['n4'] });
    const n1 = DrivenCore.candidate({ entries: [configEntry(members, 1)] });
    n1.handle({ kind: 'persisted', hardState: OWN_VOTE });

    n1.receive(from, response);

    expect(n1.state.role).toBe('candidate');
  });

  it('keeps its vote for itself after it has lost', () => {
    const n1 = DrivenCore.candidate();

    for (const peer of ['n2', 'n3']) n1.receive(peer, voteResponse({ granted: false }));

    expect(n1.state).toMatchObject({ role: 'follower', votedFor: 'n1' });
  });

  it('wins once, and persists one no-op', () => {
    const n1 = DrivenCore.candidate();
    n1.receive('n2', voteResponse());

    const won = n1.receive('n3', voteResponse());

    expect(writesOf(won)).toMatchObject([{ truncateAfter: 1, entries: [{ index: 2, term: TERM, kind: 'noop' }] }]);
    expect(n1.handle({ kind: 'persisted', hardState: OWN_VOTE })).toEqual([]);
  });
});

it('campaigns right after its start only if it is the sole founder', () => {
  const alone = new DrivenCore({ entries: [configEntry(configuration(1, ['n1']))] });

  expect(nextDeadlineMs(alone.state)).toBe(alone.nowMs);
  expect(new DrivenCore().tick(ELECTION_TIMEOUT_MS - 1)).toEqual([]);
});

it.each([heartbeat(), timeoutNow()])('waits a whole election timeout after a first $kind', (message) => {
  const n1 = new DrivenCore();
  n1.nowMs += HEARTBEAT_MS;

  n1.receive('n2', message);

  expect(nextDeadlineMs(n1.state)).toBe(n1.nowMs + ELECTION_TIMEOUT_MS);
});

it('lengthens its first election timeout by the jitter, so that a lease from before a restart ends first', () => {
  const { options } = new DrivenCore().state;
  const jitter = 0.5;

  const state = createState(options, emptyRecovered, 0, jitter);

  expect(nextDeadlineMs(state)).toBe((1 + jitter) * ELECTION_TIMEOUT_MS);
});
