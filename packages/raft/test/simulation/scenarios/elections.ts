import {
  END_MS,
  confirmedReads,
  cut,
  hold,
  isolate,
  partition,
  propose,
  scenario,
  stallDisk,
  transfer,
} from './scenario';

/** n1 is elected and commits its first entry, without any fault. */
export const firstElection = scenario([]);

/** n1 and n2 cannot reach each other. Both pass the pre-vote, and ask n3 for its vote in term 1 at the same time. */
export const twoCandidates = scenario([
  partition(0, 200, ['n1'], ['n2']),
  stallDisk(0, 130, 'n1'),
  stallDisk(0, 130, 'n2'),
  hold(125, 150, 'n3>n1'),
  hold(125, 150, 'n3>n2'),
]);

/** n2 misses a committed entry. Then the leader is cut off, and n2 is the first to ask n3 for its vote. */
export const candidateWithShorterLog = scenario([isolate(210, 410, 'n2'), propose(215, 1), isolate(410, END_MS, 'n1')]);

/**
 * n1 votes for n2 in term 2, but gets no entry of that term. Then n2 is cut off, and n1 is the first to ask n3 for its
 * vote. The stalled disks delay the votes until the link from n2 to n1 is cut.
 */
export const candidateWithOlderLog = scenario([
  stallDisk(210, 230, 'n1'),
  stallDisk(210, 230, 'n3'),
  transfer(211, 'n2'),
  cut(220, END_MS, 'n2>n1'),
  isolate(400, END_MS, 'n2'),
]);

/** n2 gets many heartbeats, but its responses are lost. The network reports one in ten of those losses to n2. */
export const unreachableLeader = scenario([cut(210, END_MS, 'n2>n1'), ...confirmedReads(210, 250)]);

/** n1 gets a vote request with an impossible term, before the founding has given it a history id to compare. */
export const forgedTerm = scenario([{ atMs: 10, kind: 'forge', node: 'n1', from: 'n2', changeSeed: 3 }]);
