import { addressOf, groupState, liveView, NAME } from '../../test/group-states';
import type { ReplicaGroupState } from './replica-group-state';
import { decideElection } from './elect-master';
import { applyEvent } from './event';
import { requestedElection, type ElectionContext, type ElectionRequest } from './requested-election';

type Asked = Partial<Pick<ElectionRequest, 'brokerId' | 'designateElect'> & ElectionContext>;
const elect = (group: ReplicaGroupState | undefined, asked: Asked) => {
  const { brokerId = -1, designateElect = false, unclean = false, live = liveView([]), ifMasterEpoch } = asked;
  const command = requestedElection({ brokerName: NAME, brokerId, designateElect }, { unclean, live });
  const { outcome, events } = decideElection(group, Object.assign(command, { ifMasterEpoch }));
  return { ...outcome, after: events.reduce(applyEvent, group), eventCount: events.length };
};
const fresh = groupState({ masterBrokerId: undefined, masterEpoch: 0, syncStateSet: [], syncStateSetEpoch: 0 });

describe('5.1: step by step', () => {
  test('1 set unknown', () => {
    expect(elect(undefined, {})).toMatchObject({ code: 2010, remark: "Broker hasn't been registered", eventCount: 0 });
  });
  test('2 the first broker that requests an election becomes the first master', () => {
    const { code, header, after } = elect(fresh, { brokerId: 2, live: liveView([1, { id: 2, epoch: -1 }]) });
    expect([code, after?.masterBrokerId, after?.syncStateSet]).toEqual([0, 2, [2]]);
    expect(header).toEqual({
      masterBrokerId: 2,
      masterAddress: addressOf(2),
      masterEpoch: 3,
      syncStateSetEpoch: 1,
    });
  });
  test('2 epoch 1 when no broker knows of any', () => {
    const live = liveView([{ id: 1, epoch: -1, maxOffset: -1 }]);
    expect(elect(fresh, { brokerId: 1, live }).after?.masterEpoch).toBe(1);
  });
  test('2 an unknown or dead id is not elected', () => {
    expect(elect(fresh, { brokerId: 9, designateElect: true, live: liveView([1, 9]) })).toMatchObject({
      code: 2012,
      eventCount: 0,
    });
    expect(elect(fresh, { brokerId: 1, live: liveView([2]) })).toMatchObject({ code: 2012, eventCount: 0 });
  });
  test('2 the controller starts an election for a new set: no master, and no event either', () => {
    expect(elect(fresh, { live: liveView([1]) })).toMatchObject({ code: 2004, eventCount: 0 });
  });
  test('5 the body serves brokers and mqadmin', () => {
    const brokerAddrs = { 1: addressOf(1), 2: addressOf(2), 3: addressOf(3) };
    const group = { brokerAddrs, brokerName: NAME, cluster: 'DefaultCluster' };
    const { body, header } = elect(groupState(), { live: liveView([2]) });
    expect(body).toEqual({ brokerMemberGroup: group, syncStateSet: [2], ...group });
    expect(header).toEqual({
      masterBrokerId: 2,
      masterAddress: addressOf(2),
      masterEpoch: 3,
      syncStateSetEpoch: 5,
    });
  });
  test('4 2011 has the present values and no member group', () => {
    const { code, header, body } = elect(groupState(), { brokerId: 3, live: liveView([1, 3]) });
    expect(code).toBe(2011);
    expect(header).toEqual({
      masterBrokerId: 1,
      masterAddress: addressOf(1),
      masterEpoch: 2,
      syncStateSetEpoch: 4,
    });
    expect(body).toEqual({ syncStateSet: [1, 2] });
  });
  test('6 "no master" keeps the SyncStateSet and is recorded once', () => {
    const first = elect(groupState(), { live: liveView([3]) });
    expect(first).toMatchObject({ code: 2004, eventCount: 1 });
    expect(first.after).toMatchObject({
      masterBrokerId: undefined,
      masterEpoch: 3,
      syncStateSet: [1, 2],
      syncStateSetEpoch: 4,
    });
    expect(elect(first.after, { live: liveView([3]) })).toMatchObject({ code: 2004, eventCount: 0 });
  });
});

describe('5.4: SyncStateSet {1,2}, master 1, members 1,2,3', () => {
  const asController = { brokerId: -1 };
  const asBroker3 = { brokerId: 3 };
  const asOperator = (brokerId: number): Asked => ({ brokerId, designateElect: true });
  // alive, requester, unclean, code, master afterwards
  const rows: [number[], Asked, boolean, number, number | undefined][] = [
    [[2, 3], asController, false, 0, 2],
    [[2, 3], asController, true, 0, 2],
    [[3], asController, false, 2004, undefined],
    [[3], asController, true, 0, 3],
    [[3], asBroker3, false, 2012, 1],
    [[3], asBroker3, true, 0, 3],
    [[1, 2, 3], asBroker3, false, 2011, 1],
    [[1, 2, 3], asBroker3, true, 2011, 1],
    [[1, 2, 3], asOperator(2), false, 0, 2],
    [[1, 2, 3], asOperator(2), true, 0, 2],
    [[1, 2, 3], asOperator(3), false, 2012, 1],
    [[1, 2, 3], asOperator(3), true, 0, 3],
    [[1, 2, 3], asOperator(1), false, 2011, 1],
    [[1, 2, 3], asOperator(1), true, 2011, 1],
    // Beyond the table: 16.5.
    [[1, 2, 3], asOperator(-1), false, 2011, 1],
    [[1, 3], asOperator(2), false, 2012, 1],
    [[1, 3], asOperator(2), true, 2012, 1],
    [[1, 2, 3], asOperator(9), true, 2012, 1],
    [[2, 3], asOperator(1), false, 2012, 1],
  ];
  test.each(rows)('alive %j, asked %j, unclean %s: %d', (alive, asked, unclean, code, master) => {
    const { after, ...outcome } = elect(groupState(), { ...asked, unclean, live: liveView(alive) });
    expect([outcome.code, after?.masterBrokerId]).toEqual([code, master]);
    if (code === 0) {
      expect(after).toMatchObject({ masterEpoch: 3, syncStateSet: [master], syncStateSetEpoch: 5 });
    }
    if (code === 2012) expect([outcome.header, outcome.body, outcome.eventCount]).toEqual([undefined, undefined, 0]);
  });
});

test('an unclean election prefers any member of the SyncStateSet to a more complete log outside it', () => {
  const live = liveView([2, { id: 3, epoch: 9 }]);
  expect(elect(groupState(), { unclean: true, live }).after?.masterBrokerId).toBe(2);
});

describe('16 brokers leaving and returning', () => {
  test('6 after "no master" the old one returns as the only candidate, in a higher epoch', () => {
    const vacant = elect(groupState(), { live: liveView([3]) }).after;
    const { code, after } = elect(vacant, { brokerId: 1, live: liveView([1, 3]) });
    expect([code, after]).toMatchObject([
      0,
      { masterBrokerId: 1, masterEpoch: 4, syncStateSet: [1], syncStateSetEpoch: 5 },
    ]);
  });
  test('7 no election until the last SyncStateSet member returns', () => {
    const vacant = groupState({ masterBrokerId: undefined, syncStateSet: [2] });
    expect(elect(vacant, { brokerId: 1, live: liveView([1]) }).code).toBe(2012);
    expect(elect(vacant, { brokerId: 3, live: liveView([1, 3]) }).code).toBe(2012);
    expect(elect(vacant, { brokerId: 2, live: liveView([1, 2, 3]) }).after?.masterBrokerId).toBe(2);
  });
  test('12 an election goes above every epoch that a live member reports', () => {
    expect(elect(fresh, { brokerId: 1, live: liveView([1, { id: 2, epoch: 7 }]) }).after?.masterEpoch).toBe(8);
  });
  test('12 ignores epochs of non-members and implausible epochs', () => {
    const live = liveView([
      { id: 1, epoch: 0 },
      { id: 2, epoch: 2 ** 31 - 1 },
      { id: 9, epoch: 50 },
    ]);
    expect(elect(fresh, { brokerId: 1, live }).after?.masterEpoch).toBe(1);
  });
  test('a second election for the same death does nothing', () => {
    expect(elect(groupState(), { ifMasterEpoch: 1, live: liveView([2]) })).toMatchObject({ code: 2012, eventCount: 0 });
    expect(elect(groupState(), { ifMasterEpoch: 2, live: liveView([2]) }).code).toBe(0);
  });
  test('only an operator can elect after all in-sync members were cleaned', () => {
    const emptied = groupState({ replicas: [3], masterBrokerId: undefined, syncStateSet: [], syncStateSetEpoch: 5 });
    expect(elect(emptied, { brokerId: 3, live: liveView([3]) }).code).toBe(2012);
    expect(elect(emptied, { brokerId: 3, designateElect: true, live: liveView([3]) }).after?.masterBrokerId).toBe(3);
  });
  test('a broker that was configured into another cluster is no candidate', () => {
    expect(elect(groupState(), { live: liveView([{ id: 2, cluster: 'other' }, 3]) }).code).toBe(2004);
  });
});

describe('known-losses: restart-of-all-controllers', () => {
  const listening = (alive: number[], lost: number[] = []) =>
    liveView(alive, {
      isInGracePeriod: true,
      lost: lost.map((brokerId) => ({ clusterName: 'DefaultCluster', brokerId })),
    });
  test('a slave that connects before its master is not elected', () => {
    expect(elect(groupState(), { brokerId: 2, live: listening([2]) })).toMatchObject({ code: 2011, eventCount: 0 });
  });
  test('a master that was seen and lost is dead immediately', () => {
    expect(elect(groupState(), { live: listening([2], [1]) }).after?.masterBrokerId).toBe(2);
  });
  test('an operator need not wait', () => {
    expect(elect(groupState(), { brokerId: 2, designateElect: true, live: listening([2]) }).code).toBe(0);
  });
});
