import { ALL_ACK, Group, lostPower, restarted, type Ends } from '../../test/group';
import { liveView } from '../../test/group-states';
import { ackReplicasOf, finalReports, groundOf, type Ground } from './candidates';
import { chooseMaster } from './choose-master';
import { preferredOf } from './compare-logs';
import { liveBroker, type LiveBroker } from './live-view';

const JAVA = { acceptsElections: false };
const STOPPING = { isStopping: true };
const UNFIT = { unfit: 'disk-full' };

/** The id of the chosen broker, or the reason to wait. */
function choice(group: Group, ends: Ends): number | string {
  const chosen = chooseMaster(group.state, group.view(ends));
  return chosen.kind === 'elect' ? chosen.brokerId : chosen.because;
}

it.each<[string, Ends]>([
  ['an undamaged log to a longer damaged one', { 2: { isDamaged: true }, 3: 50 }],
  ['a damaged log to one of an earlier epoch', { 2: { epoch: 1 }, 3: { isDamaged: true } }],
  ['a log that has not lost power to an equal one that has', { 2: lostPower(100), 3: 100 }],
])('the order of replicas prefers %s', (_rule, ends) => {
  const { alive } = new Group(ALL_ACK).view(ends);

  expect(preferredOf(alive)?.brokerId).toBe(3);
  expect(preferredOf([...alive].reverse())?.brokerId).toBe(3);
});

it('an adopted group is held to the weakest acknowledgement rule of its candidates', () => {
  const { state } = new Group(3, 3, { 2: { ackReplicas: 2 } });

  expect(ackReplicasOf({ ...state, lastMaster: undefined })).toBe(2);
});

it('any heartbeat of a Java broker counts as its final report', () => {
  const { state } = new Group(ALL_ACK, 3, { 3: JAVA });

  expect(finalReports(state, liveView([2, 3]))).toMatchObject([{ brokerId: 3 }]);
});

it('a restored store does not count towards the needed reports', () => {
  expect(choice(new Group(2), { 2: 100, 3: { maxOffset: 50, isStale: true } })).toBe('too-few-reports');
});

it('with inSyncReplicas=1, a restarted slave waits for the others to start', () => {
  expect(choice(new Group(1), { 2: restarted(100) })).toBe('restart');
});

it('with inSyncReplicas=1, a longer log that cannot be elected blocks no other', () => {
  expect(choice(new Group(1, 3, { 3: { learner: true } }), { 2: 50, 3: 100 })).toBe(2);
});

it('no replica is chosen after an operator has removed all members', () => {
  const group = new Group(ALL_ACK);
  group.alter([1]);
  group.clean([1]);

  expect(choice(group, { 2: 100 })).toBe('no-live-candidate');
});

describe('after all members have lost power', () => {
  const MEMBERS = { 1: lostPower(100), 2: lostPower(150) };
  const AHEAD = { maxOffset: 200 };

  it.each<[string, number, Ends, Ground | undefined]>([
    ['a member with a shorter log may not be elected', 1, {}, undefined],
    ['a former member with a longer log may be elected', 3, { 3: AHEAD }, 'all-reported'],
    ['a former member with an equal log may not be elected', 3, { 3: 150 }, undefined],
    ['a former member does not replace a restored store', 3, { 2: { isStale: true }, 3: AHEAD }, undefined],
    ['a former master that may still serve may not be elected', 3, { 3: { ...AHEAD, assignedEpoch: 1 } }, undefined],
    [
      'a former master that has restarted may be elected',
      3,
      { 3: { ...restarted(200), assignedEpoch: 1 } },
      'all-reported',
    ],
  ])('%s', (_rule, id, ends, ground) => {
    const group = new Group(ALL_ACK);
    group.alter([1, 2]);
    const live = group.view({ ...MEMBERS, ...ends });
    const broker = liveBroker(live, group.state, id) as LiveBroker;

    expect(groundOf(group.state, broker, live, live.alive)).toBe(ground);
  });
});

describe('if the best replica is stopping', () => {
  it.each([
    ['an eligible replica with all confirmed messages replaces it', 100, 3],
    ['an eligible replica that lacks some does not', 99, 2],
  ])('%s', (_rule, end, expected) => {
    const group = new Group(ALL_ACK);
    group.alter([1, 2], 100);

    expect(choice(group, { 2: STOPPING, 3: end })).toBe(expected);
  });

  it('a Java member without a proof does not replace it, because no acceptance would check its log', () => {
    expect(choice(new Group(ALL_ACK, 3, { 3: JAVA }), { 2: STOPPING, 3: lostPower(50) })).toBe(2);
  });

  it('a replica outside the set does not stand in for an unfit substitute', () => {
    const group = new Group(2);
    group.alter([1, 2]);

    expect(choice(group, { 1: STOPPING, 2: { ...lostPower(50), ...UNFIT }, 3: 50 })).toBe(2);
  });

  it('a member that has failed to take over does not replace it', () => {
    const group = new Group(ALL_ACK);
    group.elect({ 2: 100, 3: 100 });
    group.passOver({ 2: 100, 3: 100 });

    expect(choice(group, { 2: 100, 3: STOPPING })).toBe(3);
  });

  it('a fit member of an earlier epoch does not come before an unfit one of the latest', () => {
    expect(choice(new Group(ALL_ACK), { 1: STOPPING, 2: UNFIT, 3: { epoch: 1 } })).toBe(2);
  });
});

describe('if the best replica is unfit', () => {
  it('an eligible replica with all confirmed messages is chosen', () => {
    const group = new Group(ALL_ACK);
    group.alter([1, 2], 100);

    expect(choice(group, { 2: UNFIT, 3: 100 })).toBe(3);
  });

  it('the longest of the other logs is chosen', () => {
    expect(choice(new Group(ALL_ACK), { 1: UNFIT, 2: 50, 3: 80 })).toBe(3);
  });

  it('a shorter log is not chosen in a group with a Java broker', () => {
    expect(choice(new Group(ALL_ACK, 3, { 1: JAVA }), { 2: UNFIT, 3: 50 })).toBe(2);
  });

  it('a shorter log is not tried if it has restarted, because its heartbeat cannot be outdated', () => {
    expect(choice(new Group(2), { 2: UNFIT, 3: restarted(50) })).toBe(2);
  });

  it('an equal log that has lost power is chosen if all have', () => {
    expect(choice(new Group(ALL_ACK, 2), { 1: { ...lostPower(100), ...UNFIT }, 2: lostPower(100) })).toBe(2);
  });
});

it("a policy's choice of a shorter log without a ground is ignored", () => {
  const group = new Group(2);
  const live = { ...group.view({ 2: 100, 3: 50 }), policyChoice: 3 };

  expect(chooseMaster(group.state, live)).toMatchObject({ brokerId: 2 });
});

it('a fit replica outside the set does not replace an unfit member, even with an equal log', () => {
  const group = new Group(ALL_ACK);
  group.alter([1, 2]);

  expect(choice(group, { 2: UNFIT, 3: 100 })).toBe(2);
});
