import type { MembershipChange } from '../../../src/core/configuration';
import type { FaultProfile } from '../fault-profile';
import type { Action } from '../plan';

/** A run with a fixed profile and plan. The seed chooses little more than the exact delays of messages and writes. */
export interface Scenario {
  readonly faults: FaultProfile;
  readonly plan: readonly Action[];
}

/**
 * The timing on which the scenarios rely. n1 wins the first election at about 102 ms. From then on it sends a heartbeat
 * every 20 ms, and checks its quorum every 100 ms. A follower campaigns after its last heartbeat: n1 after 100 ms, n2
 * after 115 ms, and the others after 190 ms.
 */
const SCRIPTED: FaultProfile = {
  nodes: 3,
  spares: 0,
  loss: 0,
  duplication: 0,
  maxDelayMs: 0.5,
  maxSyncMs: 0.5,
  crashEveryMs: 0,
  crashAtWriteEveryMs: 0,
  partitionEveryMs: 0,
  holdEveryMs: 0,
  pauseEveryMs: 0,
  slowDiskEveryMs: 0,
  transferEveryMs: 0,
  changeEveryMs: 0,
  proposeEveryMs: 10,
  readEveryMs: 10,
  clockDrift: 0,
  electionJitters: { n1: 0, n2: 0.15, n3: 0.9, s1: 0.9, s2: 0.9 },
  snapshotEvery: 0,
  keepEntries: 0,
  maxAppendBytes: 1000,
  maxInFlight: 8,
  faultPhaseMs: 800,
  steadyMs: 0,
};

/** The end of the fault phase, when everything is healed. */
export const END_MS = SCRIPTED.faultPhaseMs;

export function scenario(plan: readonly Action[], faults: Partial<FaultProfile> = {}): Scenario {
  return { plan, faults: { ...SCRIPTED, ...faults } };
}

export function propose(atMs: number, count: number): Action {
  return { atMs, kind: 'propose', count };
}

export function transfer(atMs: number, to: string): Action {
  return { atMs, kind: 'transfer', to };
}

export function change(atMs: number, membershipChange: MembershipChange): Action {
  return { atMs, kind: 'given-change', change: membershipChange };
}

export function crash(fromMs: number, toMs: number, node: string): Action {
  return { atMs: fromMs, kind: 'crash', nodes: [node], forMs: toMs - fromMs };
}

export function stallDisk(fromMs: number, toMs: number, node: string): Action {
  return { atMs: fromMs, kind: 'stall-disk', node, forMs: toMs - fromMs };
}

/** Drops what is sent on the links, each of which is one direction, such as `n1>n2`. */
export function cut(fromMs: number, toMs: number, ...links: string[]): Action {
  return { atMs: fromMs, kind: 'cut', links, forMs: toMs - fromMs };
}

/** Cuts all links between the two sides, in both directions. */
export function partition(fromMs: number, toMs: number, side: readonly string[], others: readonly string[]): Action {
  const links = side.flatMap((one) => others.flatMap((other) => [`${one}>${other}`, `${other}>${one}`]));
  return cut(fromMs, toMs, ...links);
}

/** Cuts one of the three founders off from the other two. */
export function isolate(fromMs: number, toMs: number, node: string): Action {
  const others = ['n1', 'n2', 'n3'].filter((id) => id !== node);
  return partition(fromMs, toMs, [node], others);
}

/** Delivers at `toMs` what is sent on the link until then. A later hold of the link applies to later messages. */
export function hold(fromMs: number, toMs: number, link: string): Action {
  return { atMs: fromMs, kind: 'hold', links: [link], forMs: toMs - fromMs };
}

/** A read every millisecond, at every node that considers itself leader. */
export function leaseReads(fromMs: number, toMs: number): Action[] {
  return Array.from({ length: toMs - fromMs }, (_, i) => ({ atMs: fromMs + i, kind: 'read', byLease: true }));
}

/** Reads without a lease, two milliseconds apart. While a majority responds, each causes one round of heartbeats. */
export function confirmedReads(fromMs: number, count: number): Action[] {
  return Array.from({ length: count }, (_, i) => ({ atMs: fromMs + 2 * i, kind: 'read', byLease: false }));
}
