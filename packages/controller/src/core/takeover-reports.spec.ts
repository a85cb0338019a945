import { ALL_ACK, Group, lostPower, type Ends } from '../../test/group';
import { PROVISIONAL, groupState, liveView } from '../../test/group-states';
import { RESTART_WAIT_MS, passedOverIn } from './candidates';
import type { Phase } from './replica-group-state';
import { reportWaitMs } from './takeover';

const NEEDED_MS = 1000;
const OPTIONAL_MS = 100;
const SLAVES = { 2: 100, 3: 100 };
const HOLDING = { holdsConfirmOffset: true };

/** Master 1 has died, and broker 2 is elected provisionally in epoch 3. */
function elected(ackReplicas: number | undefined): Group {
  const group = new Group(ackReplicas);
  group.elect(SLAVES);
  return group;
}

describe('an acceptance', () => {
  it.each<[number, string, number | undefined, Ends]>([
    [NEEDED_MS, "the broker's own report is missing", ALL_ACK, { 2: [100], 3: 100 }],
    [NEEDED_MS, 'a needed report is missing', 2, { 2: 100, 3: [100] }],
    [OPTIONAL_MS, 'a report could only reduce the loss', 1, { 2: 100, 3: [100] }],
    [0, 'the log is known to be complete', ALL_ACK, { 2: 100, 3: [100] }],
    [0, 'every live member has reported', 2, { 2: 100 }],
  ])('waits %i ms if %s', (waitMs, _why, ackReplicas, ends) => {
    const group = elected(ackReplicas);

    expect(reportWaitMs(group.state, group.view(ends))).toBe(waitMs);
  });

  it.each<Phase>([{ kind: 'serving' }, { kind: 'provisional', isImposed: true, previousSet: [1], passedOver: [] }])(
    'does not wait in a $kind phase that compares no logs',
    (phase) => {
      expect(reportWaitMs(groupState({ phase }), liveView([]))).toBe(0);
    },
  );

  it('of an earlier epoch does not make the election final', () => {
    expect(elected(ALL_ACK).accept(SLAVES, { acceptedEpoch: 2 }).events).toEqual([]);
  });

  it('keeps the elected broker if another log is only as long', () => {
    const group = elected(1);

    group.accept({ 2: 100, 3: { electionPriority: 0 } });

    expect(group.serving).toBe(2);
  });

  it('is not final while a member with a longer log has not reported', () => {
    const group = elected(1);

    group.accept({ 2: 50, 3: { maxOffset: 100, assignedEpoch: 2 } });

    expect(group.serving).toBeUndefined();
  });

  it('permits no truncation if the last master has less than it had synced', () => {
    const group = new Group(ALL_ACK);
    const ends = { 1: lostPower(50, RESTART_WAIT_MS), 2: lostPower(80, RESTART_WAIT_MS) };
    group.alter([1, 2]);
    group.register(1);

    expect(group.failOver(ends)).toBe(2);
    expect(group.state.lossyEpoch).toBeUndefined();
  });

  it('that holds the confirm offset keeps the other members eligible', () => {
    const group = elected(ALL_ACK);

    group.accept(SLAVES, HOLDING);

    expect(group.state.eligible).toEqual({ ids: [1, 3], confirmOffset: 100 });
  });

  it('holds nothing if there is no other member', () => {
    const group = new Group(ALL_ACK, 1);
    group.register(1);
    group.elect({ 1: 100 });

    group.accept({ 1: 100 }, HOLDING);

    expect(group.serving).toBe(1);
    expect(group.state.eligible).toBeUndefined();
  });
});

describe('a broker that declines', () => {
  it("after its acceptance voids its hold, and the last master's rule counts again", () => {
    const group = new Group(2, 3, { 2: { ackReplicas: 3 } });
    group.elect(SLAVES);
    group.accept(SLAVES, HOLDING);

    group.decline(SLAVES);

    expect(group.state).toMatchObject({ eligible: undefined, lastMaster: { ackReplicas: 2 } });
  });

  it('before its acceptance leaves the eligible replicas as they are', () => {
    const group = new Group(ALL_ACK);
    group.alter([1], 100);
    group.elect(SLAVES);

    group.decline(SLAVES);

    expect(group.state).toMatchObject({ masterBrokerId: 3, eligible: { ids: [2, 3] } });
  });

  it('is elected again in a new epoch if too few have reported', () => {
    const group = elected(2);

    group.decline({ 2: 100 });

    expect(group.state).toMatchObject({ masterBrokerId: 2, masterEpoch: 4 });
  });

  it('is forgiven by its own restart only', () => {
    const group = elected(ALL_ACK);
    group.decline(SLAVES);
    group.decline({ 1: 100, ...SLAVES });

    group.register(2);

    expect(passedOverIn(group.state)).toEqual([3]);
  });
});

describe('an election that cannot get enough reports', () => {
  it('returns to the last master when the elected broker dies', () => {
    const group = elected(2);

    group.elect({ 3: 100 });

    expect(group.master).toBe(1);
  });

  it('does not return to a last master that runs and has lost power', () => {
    expect(elected(2).passOver({ 1: lostPower(50), 2: 100 }).events).toEqual([]);
  });

  it('does not return to a Java master, whose election would be final unchecked', () => {
    const group = new Group(ALL_ACK, 3, { 1: { acceptsElections: false } });
    group.elect(SLAVES);

    expect(group.passOver({ 2: lostPower(50) }).events).toEqual([]);
  });

  it('stays as it is if no candidate is alive', () => {
    expect(elected(2).passOver({}).events).toEqual([]);
  });
});

describe('an elected replica outside the set', () => {
  /** Broker 3 is elected provisionally, but is no candidate. */
  function outsider(ackReplicas: number | undefined): Group {
    const group = new Group(ackReplicas);
    group.state = { ...group.state, masterBrokerId: 3, masterEpoch: 3, syncStateSet: [3], phase: PROVISIONAL };
    return group;
  }

  it('gives way to a member whose log is known to be complete, even if that is shorter', () => {
    expect(outsider(ALL_ACK).accept({ 2: 50, 3: 100 }).events).toMatchObject([{ masterBrokerId: 2 }]);
  });

  it('neither serves nor gives way to a shorter log without such a proof', () => {
    expect(outsider(1).accept({ 2: 50, 3: 100 }).events).toEqual([]);
  });
});
