import {
  END_MS,
  confirmedReads,
  crash,
  cut,
  hold,
  isolate,
  leaseReads,
  partition,
  scenario,
  stallDisk,
  transfer,
} from './scenario';

/** n1 is cut off, and gets reads while n2 is elected and commits an entry. */
export const cutOffLeader = scenario([isolate(230, END_MS, 'n1'), ...confirmedReads(230, 100)]);

/** n1 is cut off while its clock is as slow as allowed, and the others' clocks are as fast. */
export const cutOffLeaderWithSlowClock = scenario(
  [transfer(200, 'n1'), isolate(300, END_MS, 'n1'), ...leaseReads(300, 500)],
  { clockDrift: 0.4, slowClock: 'n1' },
);

/**
 * All nodes crash and forget the commit index, and n3 stays down. n1 is elected again, but its disk stalls before it
 * has written its first entry, so it cannot commit. n2 answers its heartbeats.
 */
export const readsBeforeFirstCommit = scenario([
  crash(200, 210, 'n1'),
  crash(200, 205, 'n2'),
  crash(200, END_MS, 'n3'),
  stallDisk(305, 320, 'n2'),
  stallDisk(316, 400, 'n1'),
  ...leaseReads(330, 400),
]);

/** n1 hands over to n2, and does not hear that n2 has been elected. */
export const unnoticedHandover = scenario([
  cut(210, END_MS, 'n2>n1', 'n3>n1'),
  transfer(211, 'n2'),
  ...leaseReads(211, 300),
]);

/** n2 is cut off and keeps campaigning. It reaches n3 again just after n3 has last renewed the lease of n1. */
export const campaignUnderALease = scenario([
  isolate(210, 410, 'n2'),
  isolate(410, END_MS, 'n1'),
  ...leaseReads(410, 520),
]);

/** The same, and n3 restarts at that moment. */
export const restartUnderALease = scenario([...campaignUnderALease.plan, crash(409, 410, 'n3')]);

/** n1 is cut off. The last response from n3 reaches it 70 ms late, shortly before n2 is elected. */
export const lateResponse = scenario([hold(210, 292, 'n3>n1'), isolate(230, END_MS, 'n1'), ...leaseReads(300, 400)]);

/**
 * The last response from n3 reaches n1 exactly 64 rounds late, which is as many as a leader remembers. Reads that n2
 * confirms cause 60 of these rounds. The other four are heartbeats after n1 has lost n2 as well.
 */
export const veryLateResponse = scenario([
  hold(210, 440, 'n3>n1'),
  partition(230, END_MS, ['n1'], ['n3']),
  ...confirmedReads(231, 60),
  partition(355, END_MS, ['n1'], ['n2']),
  ...leaseReads(445, 540),
]);

/**
 * n3 is still in term 0 when it gets one heartbeat from n1. It restarts before that term is durable, and is then asked
 * for its vote by n2, which has lost n1.
 */
export const firstTermLost = scenario([
  partition(0, 330, ['n1'], ['n3']),
  partition(0, 350, ['n2'], ['n3']),
  partition(230, END_MS, ['n1'], ['n2']),
  stallDisk(330, 350, 'n3'),
  { atMs: 330, kind: 'crash-at-write', node: 'n3', when: 'lost', forMs: 1 },
  partition(349, END_MS, ['n1'], ['n3']),
  ...leaseReads(350, 450),
]);
