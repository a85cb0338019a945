import { END_MS, cut, hold, isolate, propose, scenario, stallDisk, transfer } from './scenario';

/** Only n2 gets two entries from n1. It is elected, and sends them to n3 one by one, before its own first entry. */
export const inheritedEntries = scenario(
  [cut(210, END_MS, 'n1>n3', 'n2>n1', 'n3>n1'), propose(211, 2), cut(215, END_MS, 'n1>n2')],
  { maxAppendBytes: 1 },
);

/** An entry is durable on n2 alone, because n3 is cut off and the disk of the leader stalls. */
export const stalledLeaderDisk = scenario([isolate(210, 400, 'n3'), stallDisk(210, 300, 'n1'), propose(211, 1)]);

/** The same, but the first append reaches n2 late, when n2 has already acknowledged that entry and the next one. */
export const overtakenAppend = scenario([
  ...stalledLeaderDisk.plan,
  hold(210, 280, 'n1>n2'),
  hold(213, 213, 'n1>n2'),
  propose(215, 1),
]);

/**
 * n1 is cut off and appends entries that nobody else gets. n2 commits others at the same indexes, and hands over to n3.
 * When n1 returns, the first append from n3 therefore begins in the middle of the conflicting entries.
 */
export const divergedLeaderReturns = scenario([
  isolate(210, 500, 'n1'),
  propose(211, 20),
  propose(420, 2),
  transfer(450, 'n3'),
]);

/** The same with compacted logs, so that n1 gets a snapshot that ends among its conflicting entries. */
export const snapshotOverDivergedLog = scenario(divergedLeaderReturns.plan, { snapshotEvery: 4 });

/**
 * The disk of n1 stalls while it writes an entry that nobody else gets. n2 replaces that entry, and n3 appends another.
 * Both changes wait for the disk, and become one write.
 */
export const conflictBehindStalledWrite = scenario([
  cut(210, 400, 'n1>n2', 'n1>n3'),
  stallDisk(210, 400, 'n1'),
  propose(211, 1),
  transfer(350, 'n3'),
]);

/**
 * n3 falls behind, because its responses are lost. One delayed response makes n1 send the first chunk of a snapshot.
 * Then n2 takes over, and sends a newer snapshot of the same size.
 */
export const interruptedSnapshot = scenario(
  [hold(210, 300, 'n3>n1'), cut(235, END_MS, 'n3>n1'), propose(240, 6), propose(310, 6), transfer(340, 'n2')],
  { snapshotEvery: 3, maxAppendBytes: 1, maxInFlight: 1 },
);
