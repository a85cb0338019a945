import { ResponseCode } from '@batonmq/remoting';
import { Group, lostPower, type Ends } from '../../test/group';
import { successorOfUnfit } from './resign';

it.each<[string, Ends, boolean]>([
  ['it has no heartbeat', { 2: 100 }, false],
  ['no other member is alive', { 1: 100 }, false],
  ['no log is known to be complete', { 1: lostPower(100) }, false],
  ['it is unfit and the other member is damaged', { 1: { unfit: 'disk-full' }, 2: { isDamaged: true } }, true],
  [
    'it would delete files and the other member is unfit',
    { 1: { unfit: 'deleting' }, 2: { unfit: 'disk-full' } },
    true,
  ],
  ['it has become fit again', { 1: 100, 2: 100 }, true],
])('a master cannot resign if %s', (_why, ends, isUnfit) => {
  const decision = new Group(undefined).elect(ends, { brokerId: 1, resignedEpoch: 2, isUnfit });

  expect(decision).toMatchObject({ outcome: { code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED }, events: [] });
});

it('a broker cannot resign before its election is final', () => {
  const group = new Group(undefined);
  const ends = { 2: 100, 3: 100 };
  group.elect(ends);

  expect(group.elect(ends, { brokerId: 2, resignedEpoch: 3 }).events).toEqual([]);
});

it('the resignation of an earlier epoch deposes no master', () => {
  expect(new Group(undefined).elect({ 1: 100, 2: 100 }, { brokerId: 1, resignedEpoch: 1 }).events).toEqual([]);
});

it.each([
  ['deleting', { logStart: 51 }, undefined],
  ['deleting', { logStart: 50 }, 2],
  ['unreachable', { isLowOnSpace: true }, 2],
])('a master that is %s, beside a member with %j, has the successor %s', (unfit, report, successor) => {
  const group = new Group(undefined);
  const live = group.view({ 1: { unfit, unexpiredStart: 50 }, 2: report });

  expect(successorOfUnfit(group.state, live)).toBe(successor);
});
