import { Lease, LEASE_CHECK_INTERVAL_MS, type LeaseOptions, type Reachability } from './lease';

const DEFAULTS = { allAckInSyncStateSet: false, inSyncReplicas: 1, minInSyncReplicas: 1 };
const CUT_OFF = { msSinceContact: 60_000, isOnlyVoter: true, hasSilentMember: true };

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
  ['probe', 800, false],
  ['probe', 801, true],
  [undefined, 10_000, false],
  [undefined, 10_001, true],
])(
  'with the watchdog file %s, %d ms after the last contact, all members are needed: %s',
  (watchdogProbeFile, ms, expected) => {
    expect(leaseAfter(0, { watchdogProbeFile }).needsAllMembers(ms)).toBe(expected);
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
  expect(leaseAfter(1000 / LEASE_CHECK_INTERVAL_MS).needsAllMembers(CUT_OFF.msSinceContact)).toBe(true);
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
