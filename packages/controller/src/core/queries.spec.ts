import { ALL_ACK, Group } from '../../test/group';
import { groupState } from '../../test/group-states';
import { replicaInfo } from './queries';
import type { ReplicaGroupState } from './replica-group-state';

const extendedInfo = (group: ReplicaGroupState) => replicaInfo(group, { isOnlyVoter: false }).header;

it('a broker learns the epochs that permit or forbid truncation', () => {
  const epochs = { lossyEpoch: 2, unprovenEpoch: 1 };

  expect(extendedInfo(groupState(epochs))).toMatchObject(epochs);
});

it.each([
  ['compare logs among BatonMQ brokers', true],
  ['do not compare logs if a Java broker has been a member', false],
])('a broker learns that elections %s', (_rule, acceptsElections) => {
  const { state } = new Group(ALL_ACK, 3, { 3: { acceptsElections } });

  expect(String(extendedInfo(state)?.['comparesLogs'])).toBe(String(acceptsElections));
});
