import { addressOf, brokerSet, CLUSTER, NAME } from '../../test/sets';
import { brokenInvariant, type BrokerSet, type Member } from './broker-set';
import type { ElectMasterCommand } from './command';
import type { Decision } from './decision';
import { decideElection } from './elect-master';
import { applyEvent } from './event';
import type { LiveView } from './live-view';
import { quorumOf } from './log-reports';
import { preferredOver } from './preference';
import { registerBroker } from './register-broker';
import { markStale } from './stale-replicas';

/** Log ends of the live brokers, by id. In brackets: from a heartbeat that predates the present election. */
type Ends = Record<number, number | [number]>;

/** BatonMQ brokers that are all in sync; broker 1 is master. */
class Group {
  set: BrokerSet;

  constructor(ackReplicas: number | undefined, size = 3, changes: Record<number, Partial<Member>> = {}) {
    const ids = Array.from({ length: size }, (_, at) => at + 1);
    const set = brokerSet({ members: ids, syncStateSet: ids, lastMaster: { brokerId: 1, ackReplicas, epoch: 2 } });
    const members = [...set.members.values()].map((member) => ({
      ...member,
      ...{ confirmsMastership: true, ackReplicas, ...changes[member.brokerId] },
    }));
    this.set = { ...set, members: new Map(members.map((member) => [member.brokerId, member])) };
  }

  view(ends: Ends): LiveView {
    const alive = Object.entries(ends).map(([id, end]) => ({
      ...{ clusterName: CLUSTER, brokerId: Number(id), epoch: 2, electionPriority: Number(id) },
      maxOffset: typeof end === 'number' ? end : end[0],
      assignedEpoch: typeof end === 'number' ? this.set.masterEpoch : 2,
    }));
    return { alive, lost: [], listening: false };
  }

  elect(ends: Ends, more: Partial<ElectMasterCommand> = {}): Decision {
    const command = { brokerName: NAME, brokerId: -1, designateElect: false, unclean: false, ...more };
    return this.apply(decideElection(this.set, { kind: 'electMaster', ...command, live: this.view(ends) }));
  }

  confirm(ends: Ends, more: Partial<ElectMasterCommand> = {}): Decision {
    return this.elect(ends, { brokerId: this.set.masterBrokerId as number, ...more });
  }

  apply(decision: Decision): Decision {
    for (const event of decision.events) {
      const next = applyEvent(this.set, event) as BrokerSet;
      expect(brokenInvariant(this.set, next)).toBeUndefined();
      this.set = next;
    }
    return decision;
  }

  /** The master, once its election is final. */
  get serving(): number | undefined {
    return this.set.electorate === undefined ? this.set.masterBrokerId : undefined;
  }
}

it.each([
  [undefined, 3, 1],
  [1, 3, 1],
  [2, 2, 1],
  [2, 3, 2],
  [3, 3, 1],
  [2, 5, 4],
  [3, 5, 3],
  [3, 2, 1],
])('with inSyncReplicas=%s, a set of %i needs %i reports', (ackReplicas, size, quorum) => {
  expect(quorumOf(new Group(ackReplicas, size).set)).toBe(quorum);
});

describe('with inSyncReplicas=2 of three', () => {
  it('the election is final only after both slaves have reported, and the longer log wins', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] });
    expect(group.confirm({ 2: 110, 3: [100] })).toMatchObject({ outcome: { code: 2012 }, events: [] });
    expect(group.confirm({ 2: 110, 3: 150 }).events).toMatchObject([{ masterBrokerId: 3, because: 'longer-log' }]);
    group.confirm({ 2: 110, 3: 150 });
    expect(group.serving).toBe(3);
  });

  it('one slave alone changes nothing', () => {
    const { outcome, events } = new Group(2).elect({ 2: [100] });
    expect([outcome.remark, events]).toEqual([expect.stringMatching(/fewer than 2 of the replicas/), []]);
  });

  it.each([
    ['an unclean election', { unclean: true }],
    ['an operator', { brokerId: 2, designateElect: true }],
  ])('%s elects one slave alone, and the possible loss is recorded', (_name, command) => {
    const group = new Group(2);
    expect(group.elect({ 2: [100] }, command).events).toMatchObject([{ masterBrokerId: 2, mayLoseMessages: true }]);
    group.confirm({ 2: 100 });
    expect(group.serving).toBe(2);
  });

  it('an unclean election goes ahead if a report does not arrive', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] }, { unclean: true });
    expect(group.confirm({ 2: 100, 3: [100] }, { unclean: true }).events).toMatchObject([{ mayLoseMessages: true }]);
    group.confirm({ 2: 100, 3: [100] }, { unclean: true });
    expect(group.serving).toBe(2);
  });

  it('an abandoned election names the last master again, which needs no reports', () => {
    const group = new Group(2);
    group.elect({ 2: [100], 3: [100] });
    group.elect({ 2: 100 }, { passOver: true });
    expect(group.set).toMatchObject({ masterBrokerId: 1, electorate: [1, 2, 3] });
    expect(group.elect({ 2: 100 }, { passOver: true }).events).toEqual([]);
    group.confirm({ 1: 200 });
    expect(group.serving).toBe(1);
  });

  it('a master that lost its tail may have been one of the two, so both slaves must report', () => {
    const group = new Group(2);
    const registration = { brokerName: NAME, brokerId: 1, brokerAddress: addressOf(1), confirmsMastership: true };
    const live = group.view({ 2: [100], 3: [100] });
    group.apply(registerBroker(group.set, { kind: 'registerBroker', ...registration, unsyncedTailLost: true, live }));
    group.confirm({ 1: 50, 2: 100, 3: [100] });
    expect(group.serving).toBeUndefined();
    group.confirm({ 1: 50, 2: 100, 3: 100 });
    expect(group.serving).toBe(2);
  });

  it('a slave that restarted with a shorter log is not elected, but its report counts', () => {
    const group = new Group(2);
    const view = group.view.bind(group);
    group.view = (ends) => markStale(view(ends), [{ brokerId: 2, aheadId: 3 }]);
    group.elect({ 2: [100], 3: [100] });
    group.confirm({ 2: 100, 3: 150 });
    expect(group.serving).toBe(3);
  });

  it('the possible loss is recorded if two members have lost their tails', () => {
    const group = new Group(2);
    group.set = { ...group.set, masterBrokerId: undefined, syncStateSet: [3], doubtful: [1, 2] };
    expect(group.elect({ 3: 100 }).events).toMatchObject([{ masterBrokerId: 3, mayLoseMessages: true }]);
  });

  it('a former master that is a learner now neither blocks an election nor is named by an abandoned one', () => {
    const group = new Group(2, 3, { 1: { learner: true } });
    group.elect({ 2: [100], 3: [100] });
    expect(group.elect({ 2: 100 }, { passOver: true }).events).toEqual([]);
    group.confirm({ 1: 150, 2: 100, 3: 100 });
    expect(group.serving).toBe(2);
  });

  it('a set with a Java broker is elected by heartbeats', () => {
    const group = new Group(2, 3, { 3: { confirmsMastership: false } });
    group.elect({ 2: [100] });
    group.confirm({ 2: [100] });
    expect(group.serving).toBe(2);
  });
});

it('with inSyncReplicas=1, logs are compared once, so that a shorter one can replace a broker that gives up', () => {
  const group = new Group(1);
  group.elect({ 2: [100], 3: [100] });
  group.confirm({ 2: 110, 3: 150 });
  group.confirm({ 2: 110, 3: 150 }, { declinedEpoch: group.set.masterEpoch });
  group.confirm({ 2: 110, 3: 150 });
  expect(group.serving).toBe(2);
});

it('with allAckInSyncStateSet, nothing is compared', () => {
  const group = new Group(undefined);
  group.elect({ 2: [100], 3: [100] });
  group.confirm({ 2: [100], 3: 150 });
  expect(group.serving).toBe(2);
});

describe('a learner', () => {
  const withLearner = (change: Partial<BrokerSet>): Group => {
    const group = new Group(1, 3, { 3: { learner: true } });
    group.set = { ...group.set, syncStateSet: [1, 2], ...change };
    return group;
  };
  const first = { masterEpoch: 0, masterBrokerId: undefined, syncStateSet: [], lastMaster: undefined };

  it('is not the first master, nor elected uncleanly', () => {
    expect(withLearner(first).elect({ 3: 0 }, { brokerId: 3, unclean: true }).events).toEqual([]);
    const group = withLearner({});
    group.elect({ 3: 100 }, { unclean: true });
    expect(group.set.masterBrokerId).toBeUndefined();
  });

  it('is elected by an operator', () => {
    const group = withLearner({});
    const { events } = group.elect({ 3: 100 }, { brokerId: 3, designateElect: true, unclean: true });
    expect([group.serving, events]).toMatchObject([3, [{ mayLoseMessages: true }]]);
  });

  it('does not keep the preferred master from returning', () => {
    const group = withLearner({ masterBrokerId: 2 });
    expect(preferredOver(group.set, group.view({ 1: 100, 2: 100 }))).toBe(1);
  });
});
