import type { MembershipChange } from '../../src/core/configuration';
import type { Rng } from './rng';
import type { FaultProfile } from './fault-profile';

/** A client operation, admin operation or fault. A run's whole schedule is generated in advance. */
export type ActionPayload =
  | { readonly kind: 'propose'; readonly count: number }
  | { readonly kind: 'read'; readonly byLease: boolean }
  | { readonly kind: 'crash'; readonly nodes: readonly string[]; readonly forMs: number }
  | { readonly kind: 'crash-at-write'; readonly node: string; readonly when: CrashPoint; readonly forMs: number }
  | { readonly kind: 'cut'; readonly links: readonly string[]; readonly forMs: number }
  /** Delays all messages on these links until the fault ends, beyond any retransmission timeout. */
  | { readonly kind: 'hold'; readonly links: readonly string[]; readonly forMs: number }
  /** Partitions the current leader; `ways` selects the directions. */
  | { readonly kind: 'cut-leader'; readonly ways: 'in' | 'out' | 'both'; readonly forMs: number }
  | { readonly kind: 'pause'; readonly node: string; readonly forMs: number }
  | { readonly kind: 'slow-disk'; readonly node: string; readonly forMs: number }
  /** Writes that begin during the fault finish just after it. Only scenarios use it. */
  | { readonly kind: 'stall-disk'; readonly node: string; readonly forMs: number }
  | { readonly kind: 'transfer'; readonly to: string | undefined }
  /** Sends `node` a forged or corrupted message. */
  | { readonly kind: 'forge'; readonly node: string; readonly from: string; readonly changeSeed: number }
  /** A seeded choice among the membership changes possible at that time. */
  | { readonly kind: 'change'; readonly changeSeed: number }
  | { readonly kind: 'given-change'; readonly change: MembershipChange };

/** Crash during the next write: before it, with a torn tail, or after it but before its completion is reported. */
export type CrashPoint = 'lost' | 'torn' | 'durable';

export type Action = ActionPayload & { readonly atMs: number };

/** Uses a separate generator, so that the rest of the run is unaffected. */
export function drawForgeries(rng: Rng, { faultPhaseMs }: FaultProfile, ids: readonly string[]): Action[] {
  if (rng.chance(0.7)) return [];
  const from = [...ids, 'x'];
  return Array.from({ length: rng.whole(1, 6) }, (): Action => {
    const atMs = rng.between(0, faultPhaseMs);
    return { atMs, kind: 'forge', node: rng.pick(ids), from: rng.pick(from), changeSeed: rng.whole(0, 1_000_000) };
  });
}

/** Generates the schedule. Any subset is also a valid schedule; see shrink. */
export function drawPlan(rng: Rng, faults: FaultProfile, ids: readonly string[]): Action[] {
  const actions: Action[] = [];
  const every = (meanMs: number, step: () => ActionPayload | undefined): void => {
    if (meanMs === 0) return;
    for (let atMs = rng.between(0, 2 * meanMs); atMs < faults.faultPhaseMs; atMs += rng.between(0, 2 * meanMs)) {
      const drawn = step();
      if (drawn !== undefined) actions.push({ ...drawn, atMs });
    }
  };
  every(faults.proposeEveryMs, () => ({ kind: 'propose', count: rng.pick([1, 1, 2, 5]) }));
  every(faults.readEveryMs, () => ({ kind: 'read', byLease: rng.chance(0.5) }));
  every(faults.crashEveryMs, () => {
    const nodes = rng.chance(0.2) ? ids : [rng.pick(ids)];
    // Often restart immediately, as a supervisor would, while leases and messages are still valid.
    return { kind: 'crash', nodes, forMs: rng.chance(0.4) ? rng.between(0.5, 20) : rng.between(1, 400) };
  });
  every(faults.crashAtWriteEveryMs, () => {
    const when = rng.pick(['lost', 'torn', 'durable'] as const);
    return { kind: 'crash-at-write', node: rng.pick(ids), when, forMs: rng.between(1, 300) };
  });
  every(faults.partitionEveryMs, () => drawPartition(rng, ids));
  every(faults.holdEveryMs, () => {
    const links = drawLinks(rng, ids);
    return links.length === 0 ? undefined : { kind: 'hold', links, forMs: rng.between(20, 450) };
  });
  every(faults.pauseEveryMs, () => ({ kind: 'pause', node: rng.pick(ids), forMs: rng.between(5, 400) }));
  every(faults.slowDiskEveryMs, () => ({ kind: 'slow-disk', node: rng.pick(ids), forMs: rng.between(50, 500) }));
  every(faults.transferEveryMs, () => ({ kind: 'transfer', to: rng.chance(0.5) ? rng.pick(ids) : undefined }));
  every(faults.changeEveryMs, () => ({ kind: 'change', changeSeed: rng.whole(1, 1_000_000) }));
  return actions.sort((a, b) => a.atMs - b.atMs);
}

function drawPartition(rng: Rng, ids: readonly string[]): ActionPayload | undefined {
  if (rng.chance(0.3)) {
    return {
      kind: 'cut-leader',
      ways: rng.pick(['in', 'out', 'both', 'both'] as const),
      forMs: rng.between(20, 500),
    };
  }
  const links = drawLinks(rng, ids);
  return links.length === 0 ? undefined : { kind: 'cut', links, forMs: rng.between(20, 700) };
}

/** Partitions a subset from the rest, or only two nodes from each other, in one or both directions. */
function drawLinks(rng: Rng, ids: readonly string[]): string[] {
  const side = rng.chance(0.5) ? [rng.pick(ids)] : ids.filter(() => rng.chance(0.5));
  const others = ids.filter((id) => !side.includes(id));
  const justTwo = others.length > 0 && side.length > 0 && rng.chance(0.3);
  const oneWay = rng.chance(0.4);
  const links: string[] = [];
  for (const a of justTwo ? [rng.pick(side)] : side) {
    for (const b of justTwo ? [rng.pick(others)] : others) {
      links.push(`${a}>${b}`);
      if (!oneWay) links.push(`${b}>${a}`);
    }
  }
  return links;
}
