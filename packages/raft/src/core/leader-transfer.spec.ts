import { DrivenCore } from '../../test/driven-core';
import { ELECTION_TIMEOUT_MS, appendResponse, member, timeoutNow } from '../../test/samples';

const NO_SUCCESSOR = [{ kind: 'transfer-ended', because: 'no-successor' }];
const timeoutNowTo = (to: string) => [{ to, message: { kind: 'timeout-now' } }];

it('sends TimeoutNow once, when the successor has the whole log', () => {
  const n1 = DrivenCore.leader();
  n1.propose();

  expect(n1.handle({ kind: 'transfer', to: 'n2' })).toEqual([]);
  expect(n1.receive('n2', appendResponse({ index: 3 }))).toMatchObject(timeoutNowTo('n2'));
  expect(n1.receive('n2', appendResponse({ index: 3 }))).toEqual([]);
});

it.each(['n2', 'n3'])('chooses the most up-to-date voter, %s', (best) => {
  const n1 = DrivenCore.leader();
  n1.propose();
  n1.acknowledge(best);

  expect(n1.handle({ kind: 'transfer' })).toMatchObject(timeoutNowTo(best));
});

it('chooses neither a silent voter nor a learner', () => {
  const n1 = DrivenCore.leader();
  n1.handle({ kind: 'change', change: { learners: [member('n4')] } });
  n1.nowMs += ELECTION_TIMEOUT_MS;
  n1.acknowledge('n4');

  expect(n1.handle({ kind: 'transfer' })).toEqual(NO_SUCCESSOR);
  expect(n1.handle({ kind: 'transfer', to: 'n4' })).toEqual(NO_SUCCESSOR);
});

it('accepts proposals again after one election timeout', () => {
  const n1 = DrivenCore.leader();
  n1.handle({ kind: 'transfer', to: 'n2' });

  n1.tick(ELECTION_TIMEOUT_MS - 1);
  expect(n1.propose()).toEqual([{ kind: 'rejected', because: 'transferring' }]);

  n1.tick(1);
  expect(n1.propose()).toContainEqual({ kind: 'proposed', firstIndex: 3 });
});

it('accepts proposals again when a transfer is replaced by an impossible one', () => {
  const n1 = DrivenCore.leader();
  n1.handle({ kind: 'transfer', to: 'n2' });

  n1.handle({ kind: 'transfer', to: 'n9' });

  expect(n1.propose()).toContainEqual({ kind: 'proposed', firstIndex: 3 });
});

it('is rejected by a follower', () => {
  expect(new DrivenCore().handle({ kind: 'transfer' })).toEqual([{ kind: 'transfer-ended', because: 'not-leader' }]);
});

it.each([
  ['a leader', () => DrivenCore.leader()],
  ['a node that is not a voter', () => new DrivenCore({}, { initialVoters: [member('n2')] })],
  ['a node that is catching up', () => new DrivenCore({ entries: [] })],
])('TimeoutNow is ignored by %s', (_, create) => {
  expect(create().receive('n2', timeoutNow())).toEqual([]);
});
