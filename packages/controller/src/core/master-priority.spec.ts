import { ALL_ACK, Group } from '../../test/group';
import { groupState, liveView, PROVISIONAL } from '../../test/group-states';
import { preferredOver } from './master-priority';

const all = { syncStateSet: [1, 2, 3] };
const withPriorities = (...priorities: (number | undefined)[]) =>
  liveView(priorities.map((priority, at) => (priority === undefined ? at + 1 : { id: at + 1, priority })));

test.each([
  ['a lower priority leads', groupState(all), withPriorities(5, 1, 3), 2],
  ['the master has the lowest', groupState(all), withPriorities(1, 2, 3), undefined],
  ['equal ones do not change places', groupState(all), withPriorities(1, 1, 1), undefined],
  ['no priorities are set', groupState(all), withPriorities(undefined, undefined, undefined), undefined],
  ['a member is behind', groupState(), withPriorities(5, 1, 3), undefined],
  [
    'a member is dead',
    groupState(all),
    liveView([
      { id: 1, priority: 5 },
      { id: 2, priority: 1 },
    ]),
    undefined,
  ],
  ['the last election is not over', groupState({ ...all, phase: PROVISIONAL }), withPriorities(5, 1, 3), undefined],
  ['no master', groupState({ ...all, masterBrokerId: undefined }), withPriorities(5, 1, 3), undefined],
  ['a new controller still listens', groupState(all), { ...withPriorities(5, 1, 3), isInGracePeriod: true }, undefined],
])('%s', (_name, group, live, expected) => expect(preferredOver(group, live)).toBe(expected));

test.each([{ isStopping: true }, { isDamaged: true }])('a broker that reports %j is not preferred', (report) => {
  const group = new Group(ALL_ACK, 2);
  const live = group.view({ 1: 100, 2: { electionPriority: 0, ...report } });

  expect(preferredOver(group.state, live)).toBeUndefined();
});
