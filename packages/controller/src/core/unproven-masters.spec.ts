import { ALL_ACK, Group, restarted } from '../../test/group';

it.each([1, 2, undefined])('no replica truncates for a last master that was restored (ackReplicas %s)', (copies) => {
  const group = new Group(copies);
  group.alter([1, 2]);
  group.register(1);
  expect(group.failOver({ 1: restarted(50, 10_000) })).toBe(1);
  expect(group.state.unprovenEpoch).toBe(group.state.masterEpoch);
});

it.each([
  ['has been a member', [1, 2, 3], false, 'lossyEpoch'],
  ['may have been a member under other controllers', [1], true, 'lossyEpoch'],
  ['is new', [1], false, 'unprovenEpoch'],
] as const)('marks the unclean election of a replica that %s', (_name, everInSync, isAdopted, field) => {
  const group = new Group(ALL_ACK, 3, { 3: { isAdopted } });
  group.alter([1]);
  group.state = { ...group.state, everInSync };
  group.elect({ 3: 50 }, { unclean: true });
  const { lossyEpoch, unprovenEpoch } = group.state;
  expect({ lossyEpoch, unprovenEpoch }).toEqual({ [field]: 3 });
});
