import { ALL_ACK, Group, lostPower, restarted } from '../../test/group';
import { RESTART_WAIT_MS } from './candidates';

const RULES = [ALL_ACK, 1, 2];
const LATER = 10 * RESTART_WAIT_MS;

describe('known-losses: lazy-flush, members lost their unsynced tails with the power', () => {
  it.each(RULES)(
    'a registration never changes the SyncStateSet of a master that may be alive (inSyncReplicas=%s)',
    (rule) => {
      expect(new Group(rule).register(3, {}, true).events).toEqual([]);
    },
  );

  it.each(RULES)('once all have reported, the most complete log wins (inSyncReplicas=%s)', (rule) => {
    const group = new Group(rule);
    for (const id of [2, 3, 1]) group.register(id, {}, true);
    expect(group.failOver({ 1: lostPower(80), 2: lostPower(70), 3: lostPower(90) })).toBe(3);
    expect(group.state.lossyEpoch).toBe(group.state.masterEpoch);
  });

  it.each([ALL_ACK, 2])(
    'no timeout ends the wait for the last member, but its removal does (inSyncReplicas=%s)',
    (rule) => {
      const group = new Group(rule);
      const ends = { 1: lostPower(80, LATER), 2: lostPower(90, LATER) };
      group.register(1);
      expect(group.elect(ends, { brokerId: 2 }).outcome).toMatchObject({
        code: 2012,
        remark: expect.stringContaining('start [3]') as string,
      });
      expect(group.elect(ends, { brokerId: 2, designateElect: true }).events).toEqual([]);
      group.clean([3]);
      expect(group.failOver(ends)).toBe(2);
    },
  );

  it('one intact member of an all-ack set suffices, and nothing counts as lost', () => {
    const group = new Group(ALL_ACK);
    expect(group.failOver({ 2: lostPower(50), 3: restarted(100) })).toBe(3);
    expect(group.state.lossyEpoch).toBeUndefined();
  });

  it('an emptied store is not intact', () => {
    expect(new Group(ALL_ACK).failOver({ 2: { ...restarted(0, LATER), epoch: -1 } })).toBeUndefined();
  });

  it('with inSyncReplicas=2, a slave that lost power and one that lagged wait for the master', () => {
    const group = new Group(2);
    expect(group.failOver({ 2: lostPower(5, LATER), 3: 5 })).toBeUndefined();
    group.register(1, { 2: lostPower(5, LATER), 3: 5 });
    expect(group.failOver({ 1: restarted(25), 2: lostPower(5, LATER), 3: 5 })).toBe(1);
  });

  it.each([
    ['kept copying from it', { ...restarted(120), acknowledgedOffset: 120 }, 2],
    ['has a longer log of an earlier epoch', { ...restarted(120), epoch: 1 }, 1],
    ['has a later epoch than any of this group', { ...restarted(120), epoch: 9 }, 1],
  ])('the only member lost power, and a former member %s', (_name, report, master) => {
    const group = new Group(ALL_ACK, 2);
    group.alter([1]);
    group.register(1);
    expect(group.failOver({ 1: lostPower(100), 2: report })).toBe(master);
  });
});

it('a restored sole member is elected after the wait, but the other replicas may not truncate for it', () => {
  const group = new Group(ALL_ACK, 2);
  group.alter([1]);
  group.register(1);
  expect([group.failOver({ 1: lostPower(40, LATER) }), group.state.lossyEpoch]).toEqual([1, undefined]);
});

it('with inSyncReplicas=2, removing the lost master does not make one slave sufficient', () => {
  const group = new Group(2);
  group.clean([1]);
  expect(group.failOver({ 3: 5 })).toBeUndefined();
  expect([group.failOver({ 2: restarted(25), 3: 5 }), group.state.lossyEpoch]).toEqual([2, undefined]);
});

describe('with inSyncReplicas=1', () => {
  it('restarted slaves wait briefly for the last master', () => {
    const group = new Group(1);
    expect(group.failOver({ 2: restarted(90), 3: restarted(90) })).toBeUndefined();
    expect(group.failOver({ 2: restarted(90, RESTART_WAIT_MS), 3: restarted(90) })).toBe(2);
  });

  it('the last master waits only if it has lost power', () => {
    for (const [report, master] of [
      [restarted(100), 1],
      [lostPower(100), undefined],
    ] as const) {
      const group = new Group(1);
      group.register(1);
      expect(group.failOver({ 1: report })).toBe(master);
    }
  });

  it('a slave that has kept running does not wait', () => {
    expect(new Group(1).failOver({ 2: 90, 3: restarted(95) })).toBe(3);
  });

  it('a broker that was passed over counts again after its restart', () => {
    const group = new Group(1);
    group.elect({ 2: 100, 3: 90 });
    group.passOver({ 2: 100, 3: 90 });
    group.register(2, { 3: 90 });
    group.accept({ 2: restarted(100), 3: 90 });
    expect(group.master).toBe(2);
  });
});

describe('the last to leave a set that fell below minInSyncReplicas', () => {
  function shrunk(): Group {
    const group = new Group(ALL_ACK);
    group.alter([1, 3]);
    expect(group.alter([1], 100).outcome.body).toMatchObject({ syncStateSet: [1], eligibleReplicas: [3] });
    group.restoreFromSnapshot();
    return group;
  }

  it('succeeds the master', () => expect(shrunk().failOver({ 2: 100, 3: restarted(100) })).toBe(3));

  it.each([
    ['it lost power', { 3: lostPower(100, LATER) }],
    ['it was emptied, and is copying the log again', { 3: 60 }],
    ['only an earlier one runs', { 2: 100 }],
  ])('is not elected if %s', (_name, ends) => expect(shrunk().failOver(ends)).toBeUndefined());

  it('is waited for by a master that has less than it had synced', () => {
    const group = shrunk();
    group.register(1);
    expect(group.failOver({ 1: lostPower(40, LATER) })).toBeUndefined();
    expect(group.failOver({ 1: lostPower(40, LATER), 3: restarted(100) })).toBe(3);
  });

  it('is also waited for by a master that has less than it had synced for its election', () => {
    const group = shrunk();
    group.register(1);
    group.elect({ 1: restarted(100) });
    group.accept({ 1: restarted(100) }, { holdsConfirmOffset: true, syncedOffset: 100 });
    group.register(1);
    expect(group.failOver({ 1: lostPower(40, LATER) })).toBeUndefined();
  });

  it.each([
    ['stays eligible if the master restarts with the same log', 100, 3],
    ['is no longer eligible if the master then confirms more', 120, undefined],
  ])('%s', (_name, end, successor) => {
    const group = shrunk();
    group.register(1);
    group.elect({ 1: restarted(end) });
    group.accept({ 1: restarted(end) }, { holdsConfirmOffset: true });
    expect(group.failOver({ 3: 150 })).toBe(successor);
  });

  it.each([
    ['makes the last master eligible if it has followed that master', 2, [1]],
    ['makes nobody eligible if its log goes on in an earlier epoch, because the others differ there', 1, undefined],
  ])('once elected, %s', (_name, epoch, ids) => {
    const group = shrunk();
    const reports = { 3: { epoch, maxOffset: 120 } };
    group.elect(reports);
    group.accept(reports, { holdsConfirmOffset: true });
    expect([group.serving, group.state.eligible?.ids]).toEqual([3, ids]);
  });

  it('is succeeded by the master that it replaced only after that master has learned of its replacement', () => {
    const group = shrunk();
    group.elect({ 3: 100 });
    group.accept({ 3: 100 }, { holdsConfirmOffset: true });
    expect(group.elect({ 1: [120] }).events).toEqual([]);
    expect(group.failOver({ 1: 120 })).toBe(1);
  });

  it('counts with inSyncReplicas=2 even if it lagged', () => {
    const group = new Group(2);
    group.alter([1], 100);
    expect(group.failOver({ 2: 100, 3: 60 })).toBe(2);
  });

  it('is not waited for by the master', () => {
    const group = shrunk();
    group.register(1);
    expect(group.failOver({ 1: lostPower(100, RESTART_WAIT_MS) })).toBe(1);
  });

  it('is not elected once the master has asked to confirm records alone', () => {
    const group = shrunk();
    expect(group.alter([1]).outcome.code).toBe(0);
    expect(group.alter([1]).outcome.code).toBe(2013);
    expect(group.failOver({ 3: 100 })).toBeUndefined();
  });
});
