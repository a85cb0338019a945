import type { ReplicaGroupState } from './replica-group-state';
import { RESTART_WAIT_MS } from './candidates';
import { staleReplicas, type LogReport } from './stale-replicas';

const group: ReplicaGroupState = {
  clusterName: 'c',
  brokerName: 'b',
  highestBrokerId: 2,
  masterBrokerId: undefined,
  masterEpoch: 4,
  syncStateSet: [1],
  syncStateSetEpoch: 4,
  phase: { kind: 'vacant' },
  everInSync: [1, 2],
  replicas: new Map(
    [1, 2].map((brokerId) => [brokerId, { brokerId, address: '', registerCheckCode: '', acceptsElections: true }]),
  ),
};

it.each<[string, Partial<LogReport>, Partial<LogReport>, number[], boolean]>([
  ['a live replica has more', {}, {}, [1, 2], true],
  ['its disk is empty', { epoch: -1, maxOffset: 0 }, {}, [1, 2], true],
  ['it has replicated since its start', { sinceRestartMs: undefined }, {}, [1, 2], false],
  ['a power loss explains the gap', { hasLostTail: true }, {}, [1, 2], false],
  ['the surplus is not acknowledged', {}, { acknowledgedOffset: 100 }, [1, 2], false],
  ['the surplus is of an earlier epoch', {}, { epoch: 2 }, [1, 2], false],
  ['the other does not report acknowledgements', {}, { acknowledgedOffset: undefined }, [1, 2], false],
  ['the other may be about to start', { sinceRestartMs: 0 }, {}, [1], true],
  ['the other stays down', {}, {}, [1], false],
])('decides whether a restarted replica is stale when %s', (_, own, other, aliveIds, isStale) => {
  expect(findStale(group, own, other, aliveIds)).toEqual(isStale ? [{ brokerId: 1, aheadId: 2 }] : []);
});

it.each<[string, number, number, number, boolean]>([
  ['it was a slave', 2, 3, 3, false],
  ['it was elected with a loss, and stopped before it recorded its epoch', 1, 4, 3, false],
  ['it was the master of that epoch', 1, 3, 3, true],
  ['it lacks a whole epoch', 2, 3, 2, true],
])('decides the same for a master that acknowledges alone when %s', (_, brokerId, epoch, ownEpoch, isStale) => {
  const alone = { ...group, lastMaster: { brokerId, epoch, ackReplicas: 1 }, lossyEpoch: epoch };
  expect(findStale(alone, { epoch: ownEpoch }, {}, [1, 2])).toHaveLength(Number(isStale));
});

function findStale(group: ReplicaGroupState, own: Partial<LogReport>, other: Partial<LogReport>, aliveIds: number[]) {
  const reports = [
    { epoch: 3, maxOffset: 100, sinceRestartMs: RESTART_WAIT_MS, ...own },
    { epoch: 3, maxOffset: 200, acknowledgedOffset: 200, ...other },
  ];
  const alive = aliveIds.map((brokerId) => ({
    ...reports[brokerId - 1]!,
    clusterName: 'c',
    brokerId,
    electionPriority: 0,
  }));
  return staleReplicas(group, { alive, lost: [], isInGracePeriod: false }, (id) => reports[id - 1]);
}
