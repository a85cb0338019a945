import { ResponseCode } from '@batonmq/remoting';
import { ALL_ACK, Group, lostPower, type Ends } from '../../test/group';
import { successorOfUnfit } from './resign';

// In a new group, broker 1 is the master of epoch 2. `reports` has the live brokers by id; a number is the log's end.
const MASTER = { brokerId: 1, resignedEpoch: 2 };
const REFUSED = { outcome: { code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED }, events: [] };

it.each<{ why: string; reports: Ends }>([
  { why: 'it has no heartbeat', reports: { 2: 100 } },
  { why: 'no other member is alive', reports: { 1: 100 } },
  { why: 'no log is known to be complete', reports: { 1: lostPower(100) } },
])('a stopping master cannot resign if $why', ({ reports }) => {
  const decision = new Group(ALL_ACK).elect(reports, { ...MASTER, isUnfit: false });

  expect(decision).toMatchObject(REFUSED);
});

it.each<{ why: string; reports: Ends }>([
  { why: 'the other member is damaged', reports: { 1: { unfit: 'disk-full' }, 2: { isDamaged: true } } },
  {
    why: 'it would delete files and the other member is unfit',
    reports: { 1: { unfit: 'deleting' }, 2: { unfit: 'disk-full' } },
  },
  { why: 'it has become fit again', reports: { 1: 100, 2: 100 } },
])('a master cannot resign as unfit if $why', ({ reports }) => {
  const decision = new Group(ALL_ACK).elect(reports, { ...MASTER, isUnfit: true });

  expect(decision).toMatchObject(REFUSED);
});

it('a broker cannot resign before its election is final', () => {
  const group = new Group(ALL_ACK);
  const reports = { 2: 100, 3: 100 };
  group.elect(reports);
  expect(group.state).toMatchObject({ masterBrokerId: 2, masterEpoch: 3 });

  expect(group.elect(reports, { brokerId: 2, resignedEpoch: 3 }).events).toEqual([]);
});

it('the resignation of an earlier epoch deposes no master', () => {
  const decision = new Group(ALL_ACK).elect({ 1: 100, 2: 100 }, { ...MASTER, resignedEpoch: 1 });

  expect(decision.events).toEqual([]);
});

describe('the successor of an unfit master whose unexpired messages begin at offset 50', () => {
  it.each([
    {
      rule: 'must have those messages if the master would delete them',
      unfit: 'deleting',
      member: { logStart: 51 },
      successorId: undefined,
    },
    { rule: 'needs no earlier ones', unfit: 'deleting', member: { logStart: 50 }, successorId: 2 },
    {
      rule: 'may be low on space if the master is unreachable',
      unfit: 'unreachable',
      member: { isLowOnSpace: true },
      successorId: 2,
    },
  ])('$rule', ({ unfit, member, successorId }) => {
    const group = new Group(ALL_ACK);
    const live = group.view({ 1: { unfit, unexpiredStart: 50 }, 2: member });

    expect(successorOfUnfit(group.state, live)).toBe(successorId);
  });
});
