import { ALL_ACK, Group, lostPower, restarted, type Ends } from '../../test/group';

const TWO = { brokerId: 2, designateElect: true };
const FORCE_TWO = { ...TWO, isForced: true };
const STALE = { isStale: true };

describe('an operator who names a member', () => {
  it.each<[string, number | undefined, Ends]>([
    ['lacks acknowledged messages', 1, { 2: STALE, 3: 100 }],
    ['has lost power while the others are absent', ALL_ACK, { 2: lostPower(50) }],
    ['was emptied while the others are absent', ALL_ACK, { 2: { ...restarted(0), epoch: -1 } }],
  ])('needs --unclean if it %s', (_why, ackReplicas, ends) => {
    const group = new Group(ackReplicas);

    expect(group.elect(ends, TWO).events).toEqual([]);
    expect(group.elect(ends, FORCE_TWO).events).toMatchObject([{ masterBrokerId: 2, ground: 'forced' }]);
  });

  it('may name one that has lost power with enableElectUncleanMaster', () => {
    const { events } = new Group(ALL_ACK).elect({ 2: lostPower(50) }, { ...TWO, unclean: true });

    expect(events).toMatchObject([{ masterBrokerId: 2, ground: 'forced', isLossy: true }]);
  });

  it.each([
    ['has a shorter log checked at its acceptance', 2, TWO, { acceptance: 'checked' }],
    [
      'imposes a shorter log with --unclean',
      2,
      FORCE_TWO,
      { acceptance: 'unchecked', ground: 'forced', isLossy: true },
    ],
    ['imposes a shorter log with inSyncReplicas=1', 1, TWO, { acceptance: 'unchecked', isLossy: true }],
    ['risks nothing with --unclean if the log is complete', ALL_ACK, FORCE_TWO, { ground: 'complete' }],
  ])('%s', (_rule, ackReplicas, request, terms) => {
    expect(new Group(ackReplicas).elect({ 1: 100, 2: 50, 3: 100 }, request).events).toMatchObject([terms]);
  });

  it('gets the longer log if that member has lost power, also with inSyncReplicas=1', () => {
    const group = new Group(1);
    const ends = { 2: lostPower(50), 3: 100 };

    group.elect(ends, TWO);
    group.accept(ends);

    expect(group.master).toBe(3);
  });

  it('permits no truncation by forcing a restored store with allAckInSyncStateSet', () => {
    const group = new Group(ALL_ACK);

    group.elect({ 2: STALE }, FORCE_TWO);

    expect(group.master).toBe(2);
    expect(group.state.lossyEpoch).toBeUndefined();
  });

  it('can impose a provisional election, but changes nothing by forcing a final one', () => {
    const group = new Group(2);
    group.elect({ 2: 100, 3: 100 });

    group.elect({ 2: 100 }, FORCE_TWO);
    group.accept({ 2: 100 });

    expect(group.serving).toBe(2);
    expect(group.elect({ 2: 100 }, FORCE_TWO).events).toEqual([]);
  });
});

it('an operator who forces a replica outside the set permits no truncation with allAckInSyncStateSet', () => {
  const group = new Group(ALL_ACK);
  group.alter([1, 3]);

  group.elect({ 2: lostPower(50) }, FORCE_TWO);

  expect(group.serving).toBe(2);
  expect(group.state.lossyEpoch).toBeUndefined();
});
