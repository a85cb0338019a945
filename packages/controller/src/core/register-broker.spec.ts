import { addressOf, groupState, CLUSTER, liveView, NAME } from '../../test/group-states';
import type { ReplicaGroupState } from './replica-group-state';
import { applyEvent } from './event';
import type { LiveView } from './live-view';
import { replicaInfo } from './queries';
import { registerBroker } from './register-broker';

const register = (
  group: ReplicaGroupState | undefined,
  brokerId: number,
  live: LiveView,
  address = addressOf(brokerId),
) => {
  const place = { clusterName: CLUSTER, brokerName: NAME, brokerId, brokerAddress: address };
  const { outcome, events } = registerBroker(group, { kind: 'registerBroker', ...place, live });
  return { ...outcome, events, after: events.reduce(applyEvent, group) };
};
const echoed = { clusterName: CLUSTER, brokerName: NAME };
const named = { masterBrokerId: 1, masterAddress: addressOf(1), masterEpoch: 2, syncStateSetEpoch: 4 };

describe('3.4: checks in order', () => {
  test('set unknown', () => {
    const { code, remark, header } = register(undefined, 1, liveView([]));
    expect([code, remark, header]).toEqual([2010, "Broker-set: broker-a hasn't been registered in controller", echoed]);
  });
  test('id unknown in the set', () => {
    const { code, remark } = register(groupState(), 9, liveView([]));
    expect([code, remark]).toEqual([2010, "BrokerId: 9 hasn't been registered in broker-set: broker-a"]);
  });
  test('master alive: named', () => {
    const { code, header, body, events } = register(groupState(), 2, liveView([1]));
    expect([code, header, events]).toEqual([0, { ...echoed, ...named }, []]);
    expect(body).toEqual({ syncStateSet: [1, 2], syncStateSetEpoch: 4 });
  });
  test('a dead master is omitted, but the set is returned', () => {
    const { code, header, body } = register(groupState(), 2, liveView([2]));
    expect([code, header]).toEqual([0, echoed]);
    expect(body).toEqual({ syncStateSet: [1, 2], syncStateSetEpoch: 4 });
  });
  test('master not yet seen by a new leader: named', () => {
    expect(register(groupState(), 2, liveView([2], { isInGracePeriod: true })).header).toMatchObject(named);
  });
});

describe('known-losses: moved-address', () => {
  test('a new address is one event, the same again none', () => {
    const { events, after } = register(groupState(), 2, liveView([1]), '10.9.9.9:10911');
    const now = { address: '10.9.9.9:10911', acceptsElections: false };
    expect(events).toEqual([{ kind: 'replicaUpdated', brokerName: NAME, replica: after?.replicas.get(2) }]);
    expect(after?.replicas.get(2)).toEqual({ ...groupState().replicas.get(2), ...now });
    expect(register(after, 2, liveView([1]), '10.9.9.9:10911').events).toEqual([]);
  });
});

describe('a restarted master registers', () => {
  test('another live member of the SyncStateSet takes over and is named', () => {
    const { header, after, body } = register(groupState(), 1, liveView([2, 3]), '10.9.9.9:10911');
    expect(after).toMatchObject({ masterBrokerId: 2, masterEpoch: 3, syncStateSet: [2], syncStateSetEpoch: 5 });
    expect(after?.replicas.get(1)?.address).toBe('10.9.9.9:10911');
    expect(header).toMatchObject({ masterBrokerId: 2, masterEpoch: 3 });
    expect(body).toEqual({ syncStateSet: [2], syncStateSetEpoch: 5 });
  });
  test('without another candidate it loses the role, and may regain it in a new epoch', () => {
    const { header, after } = register(groupState(), 1, liveView([3]));
    expect(header).toEqual(echoed);
    expect(after).toMatchObject({ masterBrokerId: undefined, masterEpoch: 3, syncStateSet: [1, 2] });
    expect(register(after, 1, liveView([3])).events).toEqual([]);
  });
  test('its own stale heartbeat does not make it its own successor', () => {
    expect(register(groupState({ syncStateSet: [1] }), 1, liveView([1])).after?.masterBrokerId).toBeUndefined();
  });
});

test('a master whose process has registered before keeps its role', () => {
  const broker = { brokerName: NAME, brokerId: 1, brokerAddress: addressOf(1), isRepeated: true };

  const { outcome, events } = registerBroker(groupState(), {
    kind: 'registerBroker',
    ...broker,
    live: liveView([1, 2]),
  });

  expect(events).toEqual([]);
  expect(outcome.header).toMatchObject(named);
});

describe('1004', () => {
  test('names the recorded master, dead or alive', () => {
    expect(replicaInfo(groupState())).toEqual({
      code: 0,
      header: { masterBrokerId: 1, masterAddress: addressOf(1), masterEpoch: 2 },
      body: { syncStateSet: [1, 2], syncStateSetEpoch: 4 },
    });
  });
  test('without a master only the epoch', () => {
    expect(replicaInfo(groupState({ masterBrokerId: undefined })).header).toEqual({ masterEpoch: 2 });
  });
  test('set unknown', () => {
    expect(replicaInfo(undefined)).toEqual({ code: 2008, remark: 'Broker metadata is not existed' });
  });
});
