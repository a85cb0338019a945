import { ALL_ACK, Group, lostPower } from '../../test/group';
import type { ReplicaGroupState } from './replica-group-state';
import { quorumOf } from './candidates';
import { preferredOver } from './master-priority';

it.each([
  [ALL_ACK, 3, 1],
  [1, 3, 1],
  [2, 2, 1],
  [2, 3, 2],
  [3, 3, 1],
  [2, 5, 4],
  [3, 5, 3],
  [3, 2, 1],
])('with inSyncReplicas=%s, a set of %i needs %i reports', (ackReplicas, size, quorum) => {
  expect(quorumOf(new Group(ackReplicas, size).state)).toBe(quorum);
});

describe('with inSyncReplicas=2 of three', () => {
  it('the election is final only after both slaves have reported, and the longer log wins', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] });
    expect(group.accept({ 2: 110, 3: [100] })).toMatchObject({ outcome: { code: 2012 }, events: [] });
    expect(group.accept({ 2: 110, 3: 150 }).events).toMatchObject([{ masterBrokerId: 3, because: 'longer-log' }]);
    group.accept({ 2: 110, 3: 150 });
    expect(group.serving).toBe(3);
  });

  it('one slave alone changes nothing', () => {
    const { outcome, events } = new Group(2).elect({ 2: [100] });
    expect([outcome.remark, events]).toEqual([
      expect.stringMatching(/too few of the replicas \[1,2,3\] .* start \[1,3\]/),
      [],
    ]);
  });

  it.each([
    ['an unclean election', { unclean: true }],
    ['an operator', { brokerId: 2, designateElect: true }],
  ])('%s elects one slave alone, and the possible loss is recorded', (_name, command) => {
    const group = new Group(2);
    expect(group.elect({ 2: [100] }, command).events).toMatchObject([{ masterBrokerId: 2, ground: 'forced' }]);
    group.accept({ 2: 100 });
    expect(group.serving).toBe(2);
  });

  it('an unclean election goes ahead if a report does not arrive', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] }, { unclean: true });
    expect(group.accept({ 2: 100, 3: [100] }, { unclean: true }).events).toMatchObject([{ ground: 'forced' }]);
    group.accept({ 2: 100, 3: [100] }, { unclean: true });
    expect(group.serving).toBe(2);
  });

  it('an abandoned election names the last master again, which needs no reports', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] });
    group.passOver({ 2: 100 });
    expect(group.state).toMatchObject({ masterBrokerId: 1, phase: { previousSet: [1, 2, 3] } });
    expect(group.passOver({ 2: 100 }).events).toEqual([]);
    group.accept({ 1: 200 });
    expect(group.serving).toBe(1);
  });

  it('a master that lost its tail may have been one of the two, so both slaves must report', () => {
    const group = new Group(2);
    group.register(1, { 2: [100], 3: [100] });
    group.accept({ 1: lostPower(50), 2: 100, 3: [100] });
    expect(group.serving).toBeUndefined();
    group.accept({ 1: lostPower(50), 2: 100, 3: 100 });
    expect(group.serving).toBe(2);
  });

  it('a slave that restarted with a shorter log is not elected, but its report counts', () => {
    expect(new Group(2).failOver({ 2: { maxOffset: 100, sinceRestartMs: 0 }, 3: 150 })).toBe(3);
  });

  it('the possible loss is recorded if two members have lost their tails', () => {
    const group = new Group(2);
    group.register(1);
    const { events } = group.elect({ 1: lostPower(50), 2: lostPower(50), 3: 100 });
    expect(events).toMatchObject([{ masterBrokerId: 3, ground: 'all-reported' }]);
  });

  it('a former master that is a learner now neither blocks an election nor is named by an abandoned one', () => {
    const group = new Group(2, 3, { 1: { learner: true } });
    group.elect({ 2: [100], 3: [100] });
    expect(group.passOver({ 2: 100 }).events).toEqual([]);
    group.accept({ 1: 150, 2: 100, 3: 100 });
    expect(group.serving).toBe(2);
  });

  it('a set with a Java broker is elected by heartbeats', () => {
    const group = new Group(2, 3, { 3: { acceptsElections: false } });
    group.elect({ 2: [100] });
    group.accept({ 2: 100 });
    expect(group.serving).toBe(2);
  });
});

it('with inSyncReplicas=1, a shorter log can replace a broker that gives up', () => {
  const group = new Group(1);
  group.elect({ 2: [100], 3: [100] });
  group.accept({ 2: 110, 3: 150 });
  group.decline({ 2: 110, 3: 150 });
  group.accept({ 2: 110, 3: 150 });
  expect(group.serving).toBe(2);
});

it('with allAckInSyncStateSet, nothing is compared', () => {
  const group = new Group(ALL_ACK);
  group.elect({ 2: [100], 3: [100] });
  group.accept({ 2: 100, 3: 150 });
  expect(group.serving).toBe(2);
});

describe('a damaged replica', () => {
  it.each([ALL_ACK, 1, 2])('is not elected while an undamaged one has as much (inSyncReplicas=%s)', (rule) => {
    const group = new Group(rule);
    group.elect({ 2: { maxOffset: 120, isDamaged: true }, 3: [100] });
    group.accept({ 2: { maxOffset: 120, isDamaged: true }, 3: 120 });
    expect(group.serving).toBe(3);
  });

  it.each([1, 2])('is elected if only it has the newest messages (inSyncReplicas=%s)', (rule) => {
    const group = new Group(rule);
    const ends = { 2: { maxOffset: 120, isDamaged: true }, 3: 100 };
    group.failOver(ends);
    group.accept(ends);
    expect(group.serving).toBe(2);
  });
});

describe('a learner', () => {
  const withLearner = (change: Partial<ReplicaGroupState>): Group => {
    const group = new Group(1, 3, { 3: { learner: true } });
    group.state = { ...group.state, syncStateSet: [1, 2], ...change };
    return group;
  };
  const first = {
    masterEpoch: 0,
    masterBrokerId: undefined,
    syncStateSet: [],
    lastMaster: undefined,
    phase: { kind: 'vacant' },
  } as const;

  it('is not the first master, nor elected uncleanly', () => {
    expect(withLearner(first).elect({ 3: 0 }, { brokerId: 3, unclean: true }).events).toEqual([]);
    const group = withLearner({});
    group.elect({ 3: 100 }, { unclean: true });
    expect(group.state.masterBrokerId).toBeUndefined();
  });

  it('is elected by an operator', () => {
    const group = withLearner({});
    const { events } = group.elect({ 3: 100 }, { brokerId: 3, designateElect: true, unclean: true });
    expect([group.serving, events]).toMatchObject([3, [{ ground: 'forced' }]]);
  });

  it('does not keep the preferred master from returning', () => {
    const group = withLearner({ masterBrokerId: 2 });
    expect(preferredOver(group.state, group.view({ 1: 100, 2: 100 }))).toBe(1);
  });
});
