import { ALL_ACK, Group, restarted, type Ends } from '../../test/group';
import { CLUSTER, groupState, liveView } from '../../test/group-states';
import { RESTART_WAIT_MS } from './candidates';
import { automaticElection } from './elect-master';
import type { LiveView } from './live-view';
import { uncleanElection } from './without-candidate';

/** Master 1 and broker 2 are the candidates. */
const GROUP = groupState();

const electedBy = (live: LiveView, group = GROUP) => uncleanElection(group, live)?.events[0];
const lost = (brokerId: number, silentMs: number, clusterName = CLUSTER) => ({ clusterName, brokerId, silentMs });

describe('an unclean election', () => {
  it('prefers a candidate to a longer log outside the set', () => {
    expect(electedBy(liveView([2, { id: 3, maxOffset: 200 }]))).toMatchObject({ masterBrokerId: 2 });
  });

  it.each([
    ['a candidate that has just been lost', { lost: [lost(1, RESTART_WAIT_MS - 1)] }],
    ['a candidate that a new leader has not heard of', { isInGracePeriod: true, lost: [lost(1, RESTART_WAIT_MS)] }],
    [
      'an unheard candidate whose id was lost in another cluster',
      { isInGracePeriod: true, lost: [lost(1, RESTART_WAIT_MS), lost(2, RESTART_WAIT_MS, 'other')] },
    ],
  ])('waits for %s', (_whom, view) => {
    expect(electedBy(liveView([3], view))).toBeUndefined();
  });

  it.each([
    ['a candidate that has been gone for long', lost(1, RESTART_WAIT_MS)],
    ['a replica outside the set', lost(3, 0)],
  ])('does not wait for %s', (_whom, gone) => {
    expect(electedBy(liveView([2], { lost: [gone] }))).toMatchObject({ masterBrokerId: 2 });
  });

  it.each<[string, Ends]>([
    ['a candidate that has just restarted', { 2: restarted(100), 3: 100 }],
    ['another replica that has just restarted', { 3: restarted(100) }],
    ['a member that lacks acknowledged messages', { 2: { isStale: true } }],
  ])('does not elect %s', (_whom, ends) => {
    expect(electedBy(new Group(ALL_ACK).view(ends))).toBeUndefined();
  });

  it.each([
    ['permits truncation for a former member', 0, true],
    ['permits no truncation for an emptied store', -1, false],
  ])('%s', (_rule, epoch, isLossy) => {
    expect(electedBy(liveView([{ id: 3, epoch }]))).toMatchObject({ isLossy, isUnproven: !isLossy });
  });
});

describe('an automatic election without a live candidate', () => {
  it('records that there is no master if a live broker can observe it', () => {
    expect(automaticElection(GROUP, liveView([3]), false)).toMatchObject({ ifMasterEpoch: GROUP.masterEpoch });
  });

  it.each([
    ['no broker is alive', GROUP, liveView([])],
    ['the grace period is running', GROUP, liveView([3], { isInGracePeriod: true, lost: [lost(1, 0)] })],
    ['that is recorded already', groupState({ masterBrokerId: undefined }), liveView([3])],
  ])('records nothing if %s', (_why, group, live) => {
    expect(automaticElection(group, live, false)).toBeUndefined();
  });

  it('never chooses the first master, even if it may be unclean', () => {
    const group = groupState({ masterBrokerId: undefined, masterEpoch: 0, syncStateSet: [] });

    expect(automaticElection(group, liveView([3]), true)).toBeUndefined();
  });
});
