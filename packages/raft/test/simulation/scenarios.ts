import { initialConfiguration } from '../../src/core/configuration';
import { Rng } from './rng';
import type { Action } from './plan';
import { drawChange } from './simulation';
import type { FaultProfile } from './fault-profile';

/** Frequent membership changes. */
export const CHANGES: Partial<FaultProfile> = { nodes: 3, spares: 2, changeEveryMs: 15 };
/** No faults unless overridden. */
export const QUIET: Partial<FaultProfile> = {
  nodes: 3,
  spares: 0,
  loss: 0,
  duplication: 0,
  maxDelayMs: 5,
  maxSyncMs: 2,
  crashEveryMs: 0,
  crashAtWriteEveryMs: 0,
  partitionEveryMs: 0,
  holdEveryMs: 0,
  pauseEveryMs: 0,
  slowDiskEveryMs: 0,
  transferEveryMs: 0,
  changeEveryMs: 0,
  clockDrift: 0,
};
/** Constant reads at every node that considers itself leader. */
export const BUSY_READERS: Partial<FaultProfile> = { ...QUIET, readEveryMs: 2, proposeEveryMs: 5 };
/** For fixed schedules. */
export const STAGED: Partial<FaultProfile> = { ...QUIET, maxDelayMs: 2, maxSyncMs: 0.5, faultPhaseMs: 1300 };

/** n1 is leader. n2 is partitioned from it and keeps campaigning. n3 follows n1 and keeps restarting. */
export function restartsUnderALease(rng: Rng): Action[] {
  const restarts = Array.from({ length: 30 }, (_, i): Action => {
    const atMs = 620 + 20 * i + rng.between(0, 10);
    return { atMs, kind: 'crash', nodes: ['n3'], forMs: rng.between(0.5, 3) };
  });
  const reads = Array.from({ length: 400 }, (_, i): Action => ({ atMs: 500 + 2 * i, kind: 'read', byLease: true }));
  return [
    { atMs: 250, kind: 'transfer', to: 'n1' },
    { atMs: 350, kind: 'transfer', to: 'n1' },
    { atMs: 500, kind: 'cut', links: ['n1>n2', 'n2>n1'], forMs: 800 },
    ...restarts,
    ...reads,
  ];
}

/** Transfers leadership to n1 early in the run. */
export const N1_LEADS: readonly Action[] = [
  { atMs: 250, kind: 'transfer', to: 'n1' },
  { atMs: 350, kind: 'transfer', to: 'n1' },
];

export function leaseReads(fromMs: number, toMs: number): Action[] {
  return Array.from({ length: toMs - fromMs }, (_, i) => ({ atMs: fromMs + i, kind: 'read', byLease: true }));
}

/** n1 holds a lease from n3. n2 is partitioned from n1 and keeps campaigning. */
export function deafFollower(): Action[] {
  return [...N1_LEADS, { atMs: 500, kind: 'cut', links: ['n1>n2', 'n2>n1'], forMs: 700 }, ...leaseReads(500, 1200)];
}

/** n1 is isolated; the length of its lease depends on clock drift. */
export function cutOffLeader(): Action[] {
  const links = ['n1>n2', 'n2>n1', 'n1>n3', 'n3>n1'];
  return [...N1_LEADS, { atMs: 600, kind: 'cut', links, forMs: 600 }, ...leaseReads(580, 900)];
}

/** The last responses to n1 are delayed while the other two may elect a new leader. */
export function lateResponses(): Action[] {
  return [
    ...N1_LEADS,
    { atMs: 598, kind: 'hold', links: ['n3>n1'], forMs: 97 },
    { atMs: 600, kind: 'cut', links: ['n1>n2', 'n2>n1', 'n1>n3'], forMs: 600 },
    ...leaseReads(550, 900),
  ];
}

/** The same, with a delay of more than 64 heartbeat rounds. */
export function veryLateResponses(rng: Rng): Action[] {
  const reads = Array.from({ length: 450 }, (_, i): Action => ({ atMs: 450 + i, kind: 'read', byLease: false }));
  return [
    ...N1_LEADS,
    { atMs: 450, kind: 'hold', links: ['n3>n1'], forMs: rng.between(440, 460) },
    { atMs: 650, kind: 'cut', links: ['n1>n3'], forMs: 600 },
    { atMs: 800, kind: 'cut', links: ['n1>n2', 'n2>n1'], forMs: 600 },
    ...reads,
    ...leaseReads(820, 1100),
  ];
}

/** n3, in term 0, receives a heartbeat from n1 while n2 campaigns, and restarts before the term is durable. */
export function firstTermLost(rng: Rng): Action[] {
  return [
    ...N1_LEADS,
    { atMs: 0, kind: 'cut', links: ['n1>n3', 'n2>n3'], forMs: 440 },
    { atMs: 400, kind: 'cut', links: ['n1>n2', 'n2>n1'], forMs: 600 },
    { atMs: 430, kind: 'crash-at-write', node: 'n3', when: 'lost', forMs: rng.between(0.5, 1) },
    { atMs: 440, kind: 'slow-disk', node: 'n3', forMs: 30 },
    ...leaseReads(450, 900),
  ];
}

/** n1 makes n2 the only voter, which restarts before acknowledging the change. */
export function soleVoterRestarts(rng: Rng): Action[] {
  return [
    ...N1_LEADS,
    { atMs: 500, kind: 'crash-at-write', node: 'n2', when: 'durable', forMs: rng.between(0.5, 2) },
    { atMs: 500.5, kind: 'change', changeSeed: changeSeedOf('{"removed":["n1"]}') },
    ...leaseReads(480, 700),
  ];
}

/** n1 removes n2, and only n2 persists that entry. */
export function onlyTheRemovedKnows(): Action[] {
  return [
    ...N1_LEADS,
    { atMs: 500, kind: 'crash-at-write', node: 'n1', when: 'lost', forMs: 5 },
    { atMs: 500.5, kind: 'change', changeSeed: changeSeedOf('{"removed":["n2"]}') },
  ];
}

/** Finds a seed that produces this change in a group of n1 and n2. */
export function changeSeedOf(change: string): number {
  const members = initialConfiguration(['n1', 'n2'].map((id) => ({ id, address: `${id}:1` })));
  for (let changeSeed = 1; changeSeed < 1000; changeSeed++) {
    if (JSON.stringify(drawChange(new Rng(changeSeed), members, ['n1', 'n2'])) === change) return changeSeed;
  }
  throw new Error(`no lot leads to ${change}`);
}
