import { ALL_ACK, Group, lostPower } from '../../test/group';
import { NAME } from '../../test/group-states';

const TWO_THREE = { 2: 100, 3: 100 };
const ALL = { 1: 100, 2: 100, 3: 100 };
const provisional = (previousSet: number[]) => ({ phase: { kind: 'provisional', previousSet } });

/** With allAckInSyncStateSet, broker 1 has died and broker 2 is elected. */
function elected(): Group {
  const group = new Group(ALL_ACK);
  group.elect(TWO_THREE);
  expect(group.state).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], ...provisional([1, 2, 3]) });
  return group;
}

describe('an election is provisional until the winner accepts', () => {
  test('a winner that dies before it accepts is replaced from the set that elected it', () => {
    const group = elected();
    group.elect({ 3: 100 });
    expect(group.state).toMatchObject({
      masterBrokerId: 3,
      masterEpoch: 4,
      syncStateSet: [3],
      ...provisional([1, 2, 3]),
    });
  });
  test('after its acceptance, it is the only candidate', () => {
    const group = elected();
    const { outcome, events } = group.accept(TWO_THREE);
    expect(outcome).toMatchObject({ code: 2011, header: { masterBrokerId: 2, masterEpoch: 3 } });
    expect(events).toEqual([{ kind: 'electionAccepted', brokerName: NAME }]);
    expect(group.accept(TWO_THREE).events).toEqual([]);
    expect(group.elect({ 3: 100 }).outcome.code).toBe(2004);
    expect(group.state).toMatchObject({ masterBrokerId: undefined, syncStateSet: [2] });
  });
  test.each([
    ['another broker', { brokerId: 3, acceptedEpoch: 3 }],
    ['its own request for an election, which it sends before it has synced its log', { brokerId: 2 }],
    ['its acceptance of an earlier epoch', { brokerId: 2, acceptedEpoch: 2 }],
    ['an operator who names it again', { brokerId: 2, designateElect: true }],
  ])('it is not accepted by %s', (_name, request) => {
    expect(elected().elect(TWO_THREE, request)).toMatchObject({ outcome: { code: 2011 }, events: [] });
  });
  test('it needs its own final report', () => {
    expect(elected().accept({ 2: [100], 3: 100 })).toMatchObject({ outcome: { code: 2012 }, events: [] });
  });
  test('without a candidate, the previous set is restored', () => {
    const group = elected();
    group.elect({});
    expect(group.state).toMatchObject({
      masterBrokerId: undefined,
      syncStateSet: [1, 2, 3],
      phase: { kind: 'vacant' },
    });
  });
  test('a winner that has lost power meanwhile is replaced when it registers', () => {
    const group = elected();
    group.register(2, TWO_THREE);
    expect(group.failOver({ 2: lostPower(50), 3: 100 })).toBe(3);
  });
  test('live winners that never accept are replaced in turn', () => {
    const group = elected();
    const masters = [1, 2, 3, 4].map(() => {
      group.passOver(ALL);
      return group.master;
    });
    expect(masters).toEqual([1, 3, 2, 1]);
    expect(group.passOver({ 1: 100 }).outcome.code).toBe(2012);
    group.accept(ALL);
    expect(group.passOver(ALL).events).toEqual([]);
    expect(group.serving).toBe(1);
  });
  test('the election of a Java broker is final immediately', () => {
    const group = new Group(ALL_ACK, 3, { 2: { acceptsElections: false } });
    group.elect(TWO_THREE);
    expect(group.serving).toBe(2);
  });
  test('an altered set is an acceptance too', () => {
    const group = elected();
    expect(group.alter([2, 3]).outcome.code).toBe(0);
    expect(group.state).toMatchObject({ syncStateSet: [2, 3], phase: { kind: 'serving' } });
  });
  test('it survives a snapshot', () => {
    const group = elected();
    const { state } = group;
    expect(group.restoreFromSnapshot()).toEqual(state);
  });
});

describe('a broker that gives up after its acceptance', () => {
  function accepted(): Group {
    const group = elected();
    group.accept(TWO_THREE);
    expect(group.serving).toBe(2);
    return group;
  }

  it('is replaced by a member of the set that it was elected from, also after a snapshot', () => {
    const group = accepted();
    group.restoreFromSnapshot();
    group.decline(TWO_THREE);
    expect(group.state).toMatchObject({ masterBrokerId: 3, masterEpoch: 4, ...provisional([1, 2, 3]) });
  });

  it('gets a new epoch if no other member is alive, in which a repeated request does nothing', () => {
    const group = accepted();
    group.decline({ 2: 100 });
    expect(group.state).toMatchObject({ masterBrokerId: 2, masterEpoch: 4 });
    expect(group.decline(TWO_THREE, { declinedEpoch: 3 }).events).toEqual([]);
  });

  it('is not replaced by a member that has lost its log tail or was removed meanwhile', () => {
    const group = accepted();
    group.clean([1]);
    group.decline({ ...ALL, 3: lostPower(50) });
    expect(group.master).toBe(2);
  });

  it.each([false, true])(
    'is replaced only from its own SyncStateSet once it has changed that (unclean: %s)',
    (unclean) => {
      const group = accepted();
      group.alter([2, 3]);
      group.decline({ 1: 100, 2: 100 }, { unclean });
      expect(group.master).toBe(2);
    },
  );

  it('cannot be given up by another broker', () => {
    expect(accepted().decline(TWO_THREE, { brokerId: 3 }).events).toEqual([]);
  });
});
