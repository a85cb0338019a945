import { DrivenCore, writesOf } from '../../test/driven-core';
import {
  ELECTION_TIMEOUT_MS,
  SNAPSHOT_DATA,
  TERM,
  append,
  appendResponse,
  compactedTo,
  configEntry,
  configuration,
  entry,
  heartbeat,
  member,
  snapshotChunk,
} from '../../test/samples';
import type { MembershipChange } from './configuration';

const TWO = ['n1', 'n2'];
const THREE = ['n1', 'n2', 'n3'];

function verdictOf(n1: DrivenCore, change: MembershipChange): string | undefined {
  const [first] = n1.handle({ kind: 'change', change });
  return first?.kind === 'change-rejected' ? first.because : first?.kind;
}

describe('a change', () => {
  it('is persisted behind the log', () => {
    const effects = DrivenCore.leader().handle({ kind: 'change', change: { removed: ['n3'] } });

    expect(writesOf(effects)).toEqual([{ truncateAfter: 2, entries: [configEntry(configuration(3, TWO))] }]);
  });

  it('can move a voter to another address', () => {
    const n1 = DrivenCore.leader();

    n1.handle({ kind: 'change', change: { voters: [{ id: 'n2', address: 'new:1' }] } });

    expect(n1.state.configuration).toMatchObject({ voters: THREE, outgoing: [], addresses: { n2: 'new:1' } });
  });

  it('can swap a voter and a learner, through a joint configuration', () => {
    const n1 = DrivenCore.leader();
    n1.handle({ kind: 'change', change: { learners: [member('n4')] } });
    n1.acknowledge('n2', 'n4');

    n1.handle({ kind: 'change', change: { voters: [member('n4')], learners: [member('n3')] } });

    expect(n1.state.configuration).toEqual(configuration(4, [...TWO, 'n4'], { outgoing: THREE, learners: ['n3'] }));
  });

  it('is rejected by a follower', () => {
    expect(verdictOf(new DrivenCore(), { removed: ['n3'] })).toBe('not-leader');
  });

  it('must leave a voter', () => {
    expect(verdictOf(DrivenCore.leader(), { removed: THREE })).toBe('no-voters');
  });

  it('must not depend on a voter that has never responded', () => {
    const n1 = DrivenCore.elected();
    n1.acknowledge('n2');

    expect(verdictOf(n1, { removed: ['n2'] })).toBe('no-quorum');
  });

  it.each([
    { lag: 1, silentMs: ELECTION_TIMEOUT_MS - 1, verdict: 'change-accepted' },
    { lag: 2, silentMs: 0, verdict: 'not-caught-up' },
    { lag: 0, silentMs: ELECTION_TIMEOUT_MS, verdict: 'not-caught-up' },
  ])('promotes only an active learner within maxPromotionLag: %j', ({ lag, silentMs, verdict }) => {
    const n1 = DrivenCore.leader({ maxPromotionLag: 1 });
    n1.handle({ kind: 'change', change: { learners: [member('n4')] } });
    n1.receive('n4', appendResponse({ index: n1.state.log.lastIndex - lag }));
    n1.nowMs += silentMs;
    n1.acknowledge('n2', 'n3');

    expect(verdictOf(n1, { voters: [member('n4')] })).toBe(verdict);
  });

  it('does not promote a learner that needs a snapshot, however small its lag', () => {
    const n1 = DrivenCore.leader({ maxPromotionLag: 1 });
    n1.handle({ kind: 'change', change: { learners: [member('n4')] } });
    n1.acknowledge('n2', 'n4');
    n1.propose();
    n1.acknowledge('n2', 'n3');
    const index = n1.state.commitIndex;
    n1.handle({ kind: 'snapshot-taken', index, data: SNAPSHOT_DATA });

    n1.receive('n4', appendResponse({ accepted: false, index, hintIndex: index - 1, hintTerm: TERM }));

    expect(verdictOf(n1, { voters: [member('n4')] })).toBe('not-caught-up');
  });

  it('is not committed by a learner', () => {
    const n1 = DrivenCore.leader();
    n1.handle({ kind: 'change', change: { learners: [member('n4'), member('n5')] } });

    n1.acknowledge('n4', 'n5');

    expect(n1.state.commitIndex).toBe(2);
  });

  it('of an earlier leader is completed only after an entry of this term is committed', () => {
    const joint = configuration(5, TWO, { outgoing: THREE });
    const n1 = DrivenCore.elected({ entries: [], ...compactedTo(5, { term: 1, configuration: joint }) });
    expect(n1.state.configuration).toEqual(joint);

    n1.acknowledge('n2');
    expect(n1.state.configuration).toEqual(configuration(7, TWO));
  });
});

describe('the configuration', () => {
  const OLDER = configuration(2, TWO);
  const NEWER = configuration(3, TWO, { learners: ['n4'] });
  const entries = [entry(1, 1), configEntry(OLDER, 1), configEntry(NEWER, 1)];

  it('reverts to the last one that survives a truncation', () => {
    const n1 = new DrivenCore({ entries });

    n1.receive('n2', append({ prevIndex: 2, entries: [entry(3)] }));

    expect(n1.state.configuration).toEqual(OLDER);
  });

  it('in a snapshot is the one at its index, even if a later one is committed', () => {
    const n1 = new DrivenCore({ entries });
    n1.receive('n2', heartbeat({ commitIndex: 3 }));
    n1.receive('n2', append({ prevIndex: 3, entries: [entry(4)] }));

    const effects = n1.handle({ kind: 'snapshot-taken', index: 2, data: SNAPSHOT_DATA });

    expect(writesOf(effects)).toMatchObject([{ snapshot: { configuration: OLDER } }]);
  });

  it('is forgotten once a snapshot has a later one', () => {
    const n1 = new DrivenCore({ entries });
    n1.receive('n2', heartbeat({ commitIndex: 3 }));
    n1.handle({ kind: 'snapshot-taken', index: 3, data: SNAPSHOT_DATA });

    n1.receive('n2', append({ prevIndex: 3, entries: [entry(4)] }));

    expect(n1.state.configurations).toEqual([NEWER]);
  });

  it('is recovered from the snapshot, and from the entries after it', () => {
    const { snapshot } = compactedTo(2, { term: 1, configuration: OLDER });

    expect(new DrivenCore({ entries, snapshot }).state.configurations).toEqual([OLDER, NEWER]);
  });

  it.each([
    ['stays if the log matches', 1, [OLDER, NEWER]],
    ['is dropped with a conflicting log', TERM, [OLDER]],
  ])('after an installed snapshot %s', (_, snapshotTerm, expected) => {
    const n1 = new DrivenCore({ entries });

    n1.receive('n2', snapshotChunk({ index: 2, snapshotTerm, configuration: OLDER }));

    expect(n1.state.configurations).toEqual(expected);
    expect(n1.state.configuration).toEqual(expected.at(-1));
  });
});

it.each([
  ['a voter whose demotion is not committed campaigns', THREE, 1, 'pre-candidate'],
  ['a voter whose demotion is committed does not campaign', THREE, 2, 'follower'],
  ['a learner that is being added does not campaign', ['n2', 'n3'], 1, 'follower'],
])('%s', (_, before, commitIndex, role) => {
  const n1 = new DrivenCore({}, { initialVoters: before.map(member) });
  const asLearner = configuration(2, ['n2', 'n3'], { learners: ['n1'] });
  n1.receive('n2', append({ entries: [configEntry(asLearner)], commitIndex }));

  n1.tick(ELECTION_TIMEOUT_MS);

  expect(n1.state.role).toBe(role);
});
