import { PROVISIONAL } from '../../test/group-states';
import type { ReplicaGroupState } from './replica-group-state';
import { isHung } from './hang-detection';

const LIMIT_MS = 1000;
const replica = (brokerId: number, acceptsElections = true) =>
  [brokerId, { brokerId, address: `b${brokerId}:1`, registerCheckCode: '', acceptsElections }] as const;

function setOf(change: Partial<ReplicaGroupState> = {}): ReplicaGroupState {
  const replicas = new Map([replica(1), replica(2), replica(3)]);
  const names = { clusterName: 'c', brokerName: 'b', highestBrokerId: 3 };
  const mastership = { masterBrokerId: 1, masterEpoch: 4, syncStateSet: [1, 2], syncStateSetEpoch: 7 };
  return { ...names, replicas, ...mastership, phase: { kind: 'serving' }, everInSync: [], ...change };
}

// Known loss `hung-master`.
it.each<[string, Partial<ReplicaGroupState>, (number | undefined)[], boolean]>([
  ['a silent master, a slave that is well', {}, [1000, 100], true],
  ['a master heard just now', {}, [999, 100], false],
  ['a master without a watchdog: Java, or controllerHeartBeatTimeoutMills is set', {}, [undefined, 100], false],
  ['all replicas are silent: a network failure', {}, [1000, 900], false],
  ['the only one that is well is not in sync', {}, [1000, 2000, 0], false],
  ['no other member is in sync', { syncStateSet: [1] }, [5000, 0], false],
  ['there is no master', { masterBrokerId: undefined }, [5000, 0], false],
  ['it was just elected, and has not accepted', { phase: PROVISIONAL }, [5000, 0], false],
  ['a member is of RocketMQ', { replicas: new Map([replica(1), replica(2, false)]) }, [5000, 0], false],
])('%s', (_what, change, silences, expected) => {
  const silenceOf = (id: number): number | undefined => silences[id - 1];
  expect(isHung(setOf(change), { silenceOf, limitMs: LIMIT_MS })).toBe(expected);
});
