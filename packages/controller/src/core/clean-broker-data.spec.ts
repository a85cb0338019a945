import { groupState, liveView, NAME } from '../../test/group-states';
import type { ReplicaGroupState } from './replica-group-state';
import { cleanBrokerData, withExplicitIds } from './clean-broker-data';
import { applyEvent } from './event';
import type { LiveView } from './live-view';

const clean = (
  group: ReplicaGroupState | undefined,
  ids: string | undefined,
  living = false,
  live: LiveView = liveView([]),
) => {
  const command = {
    kind: 'cleanBrokerData',
    brokerName: NAME,
    brokerIds: ids,
    cleanLivingBroker: living,
    live,
  } as const;
  const { outcome, events } = cleanBrokerData(group, command);
  return {
    code: outcome.code,
    remark: outcome.remark,
    left: events.reduce(applyEvent, group),
    eventCount: events.length,
  };
};
const memberIds = (group: ReplicaGroupState | undefined) => group && [...group.replicas.keys()];
const vacant = groupState({ masterBrokerId: undefined });

// group, ids, -l, live brokers, code, remaining brokers: controller.md 4.7.
type Row = [string, ReplicaGroupState | undefined, string | undefined, boolean, LiveView, number, number[] | undefined];
const rows: Row[] = [
  ['1a blank ids, master recorded', groupState(), undefined, false, liveView([]), 2009, [1, 2, 3]],
  ['1a blanks only', groupState(), '  ', false, liveView([]), 2009, [1, 2, 3]],
  ['1a blank ids, no master', vacant, '', false, liveView([]), 0, undefined],
  ['1b blanks within', groupState(), '1; 2', false, liveView([]), 2009, [1, 2, 3]],
  ['1b text', groupState(), 'x', false, liveView([]), 2009, [1, 2, 3]],
  ['1b only a separator', groupState(), ';', false, liveView([]), 2009, [1, 2, 3]],
  ['1b one of several alive', groupState(), '2;3', false, liveView([3]), 2009, [1, 2, 3]],
  ['1b all dead', groupState(), '2;3', false, liveView([1]), 0, [1]],
  ['1b a separator at the end', groupState(), '3;', false, liveView([]), 0, [1, 2]],
  ['1b unheard by a new leader', groupState(), '3', false, liveView([1], { isInGracePeriod: true }), 2009, [1, 2, 3]],
  ['2 living, ids honoured', groupState(), '2', true, liveView([1, 2, 3]), 0, [1, 3]],
  ['2 living, no ids', groupState(), undefined, true, liveView([1, 2, 3]), 0, undefined],
  ['2 living, unreadable ids', groupState(), ';', true, liveView([]), 2009, [1, 2, 3]],
  ['3 unknown set', undefined, undefined, false, liveView([]), 2009, undefined],
  ['3 unknown set, living', undefined, '1', true, liveView([]), 2009, undefined],
  ['an id outside the set', groupState(), '9', false, liveView([{ id: 9 }]), 0, [1, 2, 3]],
  ['the last member', groupState({ replicas: [1], syncStateSet: [1] }), '1', false, liveView([]), 0, undefined],
];

test.each(rows)(
  'clean-drops-group: removes only the specified brokers: %s',
  (_name, group, ids, living, live, code, left) => {
    const result = clean(group, ids, living, live);
    expect([result.code, memberIds(result.left)]).toEqual([code, left]);
  },
);

test('remarks match RocketMQ', () => {
  expect(clean(groupState(), undefined).remark).toBe('Broker broker-a is still alive, clean up failure');
  expect(clean(undefined, undefined).remark).toBe('Broker broker-a is not existed,clean broker data failure.');
});

test('removing the master raises the epochs in the same event', () => {
  expect(clean(groupState(), '1').left).toMatchObject({
    masterBrokerId: undefined,
    masterEpoch: 3,
    syncStateSet: [2],
    syncStateSetEpoch: 5,
  });
});

test('removing a broker outside the SyncStateSet changes no epoch', () => {
  expect(clean(groupState(), '3').left).toMatchObject({ masterEpoch: 2, syncStateSet: [1, 2], syncStateSetEpoch: 4 });
});

test('nothing to remove is no event', () => expect(clean(groupState(), '9').eventCount).toBe(0));

test.each([
  ['all dead, master still recorded', groupState(), liveView([]), undefined],
  ['live master', groupState(), liveView([1]), [1, 2, 3]],
  ['dead master, live slave', groupState(), liveView([3]), [1, 2, 3]],
  ['no master, live slave', vacant, liveView([3]), [1, 2, 3]],
  ['grace period of a new leader', vacant, liveView([], { isInGracePeriod: true }), [1, 2, 3]],
])('removes a whole group only if no replica may be alive: %s', (_name, group, live, left) => {
  const { brokerIds } = withExplicitIds(group, {
    kind: 'cleanBrokerData',
    brokerName: NAME,
    brokerIds: undefined,
    cleanLivingBroker: false,
    live,
  });
  expect(memberIds(clean(group, brokerIds, false, live).left)).toEqual(left);
});
