import { groupState, liveView, NAME } from '../../test/group-states';
import { alterSyncStateSet, withoutIneligible } from './alter-sync-state-set';
import type { ReplicaGroupState } from './replica-group-state';
import type { AlterSyncStateSetCommand } from './command';

const command = (change: Partial<AlterSyncStateSetCommand> = {}): AlterSyncStateSetCommand => ({
  kind: 'alterSyncStateSet',
  brokerName: NAME,
  masterBrokerId: 1,
  masterEpoch: 2,
  syncStateSet: [1, 2, 3],
  syncStateSetEpoch: 4,
  live: liveView([1, 2, 3]),
  ...change,
});

// group, what differs from a good request, code: one line per row of controller.md 4.3, then the order of the checks.
const rows: [string, ReplicaGroupState | undefined, Partial<AlterSyncStateSetCommand>, number][] = [
  ['1 set unknown', undefined, {}, 2013],
  ['2 unchanged', groupState(), { syncStateSet: [1, 2] }, 2013],
  ['3 no master recorded', groupState({ masterBrokerId: undefined }), {}, 2002],
  ['3 another master', groupState(), { masterBrokerId: 2 }, 2002],
  ['4 lower master epoch', groupState(), { masterEpoch: 1 }, 2000],
  ['4 higher master epoch', groupState(), { masterEpoch: 3 }, 2000],
  ['5 older SyncStateSet epoch', groupState(), { syncStateSetEpoch: 3 }, 2001],
  ['6 not a member', groupState(), { syncStateSet: [1, 2, 9] }, 2003],
  ['6 not alive', groupState(), { live: liveView([1, 2]) }, 2006],
  ['6 the master itself not alive', groupState(), { live: liveView([2, 3]) }, 2006],
  ['6 alive, but in another cluster', groupState(), { live: liveView([1, 2, { id: 3, cluster: 'other' }]) }, 2006],
  ['7 without the master', groupState(), { syncStateSet: [2, 3] }, 2013],
  ['7 empty', groupState(), { syncStateSet: [] }, 2013],
  ['8 grows', groupState(), {}, 0],
  ['8 shrinks', groupState(), { syncStateSet: [1] }, 0],
  ['8 several steps at once', groupState(), { syncStateSet: [1, 3] }, 0],
  ['order 2 before 4 and 5', groupState(), { syncStateSet: [1, 2], masterEpoch: 9, syncStateSetEpoch: 9 }, 2013],
  ['order 2 before 3', groupState(), { syncStateSet: [1, 2], masterBrokerId: 3 }, 2013],
  ['order 3 before 4', groupState(), { masterBrokerId: 2, masterEpoch: 9 }, 2002],
  ['order 4 before 5', groupState(), { masterEpoch: 9, syncStateSetEpoch: 9 }, 2000],
  ['order 5 before 6', groupState(), { syncStateSet: [1, 9], syncStateSetEpoch: 9 }, 2001],
  ['order: unknown and dead', groupState(), { syncStateSet: [1, 9], live: liveView([]) }, 2006],
  ['order: dead unknown id alone', groupState(), { syncStateSet: [9] }, 2003],
  ['order 6 before 7', groupState(), { syncStateSet: [2, 3], live: liveView([1, 2]) }, 2006],
  ['same ids in another order', groupState(), { syncStateSet: [2, 1] }, 2013],
  ['same ids, doubled', groupState(), { syncStateSet: [2, 1, 2] }, 2013],
];

test.each(rows)('%s', (_name, group, change, code) => {
  const { outcome, events } = alterSyncStateSet(group, command(change));
  expect([outcome.code, events.length]).toEqual([code, code === 0 ? 1 : 0]);
  if (code !== 0) expect(outcome.header).toEqual({ newSyncStateSetEpoch: 0 });
});

test.each([
  ['keeps no true one out', [1, 2, 3, 9], [1, 2, 3]],
  ['keeps no dead one in', [1, 9], [1]],
])('an invented id %s', (_name, syncStateSet, expected) => {
  const proposal = command({ syncStateSet });
  expect(alterSyncStateSet(groupState(), proposal).outcome.code).toBe(2003);
  const { outcome, events } = alterSyncStateSet(groupState(), withoutIneligible(groupState(), proposal));
  expect(outcome.body).toEqual({ syncStateSet: expected, syncStateSetEpoch: 5 });
  expect(events).toEqual([{ kind: 'syncStateSetAltered', brokerName: NAME, syncStateSet: expected }]);
});

test('a proposal with only ineligible additions is rejected unfiltered', () => {
  for (const syncStateSet of [[1, 2, 9], [9], [2, 9]]) {
    const proposal = command({ syncStateSet });
    expect(withoutIneligible(groupState(), proposal)).toBe(proposal);
  }
});

test('the response has the new epoch and the sorted set', () => {
  const { outcome, events } = alterSyncStateSet(groupState(), command({ syncStateSet: [3, 1, 2] }));
  expect(outcome.header).toEqual({ newSyncStateSetEpoch: 5 });
  expect(outcome.body).toEqual({ syncStateSet: [1, 2, 3], syncStateSetEpoch: 5 });
  expect(events).toEqual([{ kind: 'syncStateSetAltered', brokerName: NAME, syncStateSet: [1, 2, 3] }]);
});

test('remark of an unknown set', () => {
  expect(alterSyncStateSet(undefined, command()).outcome.remark).toBe('Broker metadata is not existed');
});

test('an unseen broker cannot join during the grace period', () => {
  expect(
    alterSyncStateSet(groupState(), command({ live: liveView([1, 2], { isInGracePeriod: true }) })).outcome.code,
  ).toBe(2006);
});
