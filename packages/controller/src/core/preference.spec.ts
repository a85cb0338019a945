import { brokerSet, liveView, PROVISIONAL } from '../../test/sets';
import { preferredOver } from './preference';

const all = { syncStateSet: [1, 2, 3] };
const withPriorities = (...priorities: (number | undefined)[]) =>
  liveView(priorities.map((priority, at) => (priority === undefined ? at + 1 : { id: at + 1, priority })));

test.each([
  ['a lower priority leads', brokerSet(all), withPriorities(5, 1, 3), 2],
  ['the master has the lowest', brokerSet(all), withPriorities(1, 2, 3), undefined],
  ['equal ones do not change places', brokerSet(all), withPriorities(1, 1, 1), undefined],
  ['no priorities are set', brokerSet(all), withPriorities(undefined, undefined, undefined), undefined],
  ['a member is behind', brokerSet(), withPriorities(5, 1, 3), undefined],
  [
    'a member is dead',
    brokerSet(all),
    liveView([
      { id: 1, priority: 5 },
      { id: 2, priority: 1 },
    ]),
    undefined,
  ],
  ['the last election is not over', brokerSet({ ...all, phase: PROVISIONAL }), withPriorities(5, 1, 3), undefined],
  ['no master', brokerSet({ ...all, masterBrokerId: undefined }), withPriorities(5, 1, 3), undefined],
  ['a new controller still listens', brokerSet(all), { ...withPriorities(5, 1, 3), isInGracePeriod: true }, undefined],
])('%s', (_name, set, live, expected) => expect(preferredOver(set, live)).toBe(expected));
