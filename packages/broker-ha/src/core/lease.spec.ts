import { Lease, LEASE_CHECK_INTERVAL_MS, type LeaseOptions, type Reachability } from './lease';

const DEFAULTS = { allAckInSyncStateSet: false, inSyncReplicas: 1, minInSyncReplicas: 1 };
const CUT_OFF = { msSinceContact: 60_000, hasSeenClose: false, isOnlyVoter: true, hasSilentMember: true };

function leaseAfter(
  checks: number,
  options: Partial<LeaseOptions> = {},
  change: Partial<Reachability> = {},
  isReplaced = false,
): Lease {
  const lease = new Lease({
    ...DEFAULTS,
    controllerHeartBeatTimeoutMills: 10_000,
    watchdogProbeFile: 'probe',
    ...options,
  });
  const facts = { ...CUT_OFF, ...change };
  for (let count = 0; count < checks; count++) {
    lease.check(
      facts,
      lease.isCutOff(facts.msSinceContact, () => facts.hasSilentMember),
    );
    if (lease.needsProbe) lease.probed(isReplaced);
  }
  return lease;
}

it.each([
  [1, 'probe', 800, false, false],
  [1, 'probe', 801, false, true],
  [1, undefined, 800, false, false],
  [1, undefined, 801, false, true],
  [1, 'probe', 0, true, true],
  [2, 'probe', 800, true, false],
  [2, 'probe', 801, false, true],
  [2, undefined, 10_000, false, false],
  [2, undefined, 10_001, false, true],
])(
  'with %d copies and the watchdog file %s, %d ms after the last contact (close seen: %s), all members are needed: %s',
  (inSyncReplicas, watchdogProbeFile, msSinceContact, hasSeenClose, expected) => {
    const lease = leaseAfter(0, { inSyncReplicas, watchdogProbeFile });
    expect(lease.needsAllMembers({ msSinceContact, hasSeenClose })).toBe(expected);
  },
);

it.each<[string, Partial<LeaseOptions>, Partial<Reachability>, boolean]>([
  ['the only controller and a member are gone', {}, {}, true],
  ['every member responds', {}, { hasSilentMember: false }, false],
  ['the controller responds', {}, { msSinceContact: 100 }, false],
  ['there are several controllers', {}, { isOnlyVoter: false }, false],
  ['there are several controllers, but the key is set', { haContinueWhenCutOff: true }, { isOnlyVoter: false }, true],
  ['the key is false', { haContinueWhenCutOff: false }, {}, false],
  ['allAckInSyncStateSet is set too', { haContinueWhenCutOff: true, allAckInSyncStateSet: true }, {}, false],
  ['inSyncReplicas is 2', { haContinueWhenCutOff: true, inSyncReplicas: 2 }, {}, false],
  ['minInSyncReplicas is 2', { haContinueWhenCutOff: true, minInSyncReplicas: 2 }, {}, false],
])('decides whether a master continues alone when %s', (_name, options, change, expected) => {
  expect(leaseAfter(6, options, change).isContinuing).toBe(expected);
});

it('a master that finds its successor does not continue', () => {
  expect(leaseAfter(100, {}, {}, true)).toMatchObject({ isContinuing: false, shouldWithdraw: true });
});

it('a master that was only paused first tries to reach the others for a second', () => {
  expect(leaseAfter(1000 / LEASE_CHECK_INTERVAL_MS).needsAllMembers(CUT_OFF)).toBe(true);
});

it.each([
  [25, false, false],
  [26, false, true],
  [100, true, false],
])(
  'after %d checks, with haContinueWhenCutOff=%s, a master withdraws: %s',
  (checks, haContinueWhenCutOff, expected) => {
    expect(leaseAfter(checks, { haContinueWhenCutOff }).shouldWithdraw).toBe(expected);
  },
);

it('a master probes only when a successor has had the time to be elected', () => {
  expect(leaseAfter(2).needsProbe).toBe(false);
  expect(leaseAfter(3).needsProbe).toBe(true);
});

it('the probe of an earlier outage does not let a master continue', () => {
  const lease = leaseAfter(6);
  lease.check({ ...CUT_OFF, msSinceContact: 0 }, false);

  for (let count = 0; count < 6; count++) lease.check(CUT_OFF, true);

  expect(lease.isContinuing).toBe(false);
});

it('a master stops continuing as soon as a probe finds its successor', () => {
  const lease = leaseAfter(6);

  lease.probed(true);

  expect(lease.needsAllMembers(CUT_OFF)).toBe(true);
});
