import type { Prng } from '@batonmq/simulator';
import { DAMAGES, type Damage } from './damage';

/**
 * The fault model. Durations are in virtual ms. Except in `crash-all` and `site`, one SyncStateSet member keeps its
 * data:
 *
 * - Any process may be killed at any time, even all brokers at once, because the page cache survives.
 * - One broker may lose power, and unsynced data with it, if the set has another member. It may restart immediately.
 *   The next may follow only after recovery: with ASYNC_FLUSH, an ack only covers each member's page cache.
 * - All brokers of a group may lose power at once, unless one of them has not recovered from an earlier loss.
 * - A whole healthy site, with its controllers and name servers, may be stopped, be killed or lose power.
 * - One broker's disk may temporarily fail or fill up, or be replaced by an empty one, under the same rule as power
 *   loss.
 * - Other programs may fill any number of the brokers' disks for a while, without making a write fail.
 * - One file of one broker may be damaged, once in a run. If it is in the commit log, another member has the same
 *   records.
 * - Without controllers, only slaves may lose data.
 * - An operator may switch the master at any time, also to a replaced replica as soon as it is in sync (`promote`).
 * - Controllers and name servers may lose power at any time, because controllers sync before responding.
 * - A controller may lose its store while all others are voters.
 * - All controllers of a healthy group may lose their stores, together with the master's disk.
 * - Connections may be reset at any time, at one end or at both. A disk's syncs may hang while its writes succeed.
 * - A firewall may close a broker's ports, while its own connections still get out.
 * - All controllers may be paused at once, as with their virtual machines.
 * - A wall clock may temporarily jump by seconds or by a year.
 * - An untrusted peer may impersonate the master and a paused replica.
 *
 * Client machines never fail, but they can be partitioned.
 */
export type Fault =
  | { readonly kind: 'kill'; readonly target: Target; readonly downMs: number }
  | { readonly kind: 'stop'; readonly target: Target; readonly downMs: number }
  | { readonly kind: 'crash'; readonly target: Target; readonly downMs: number; readonly silent: boolean }
  | { readonly kind: 'kill-all'; readonly downMs: number }
  | { readonly kind: 'crash-all'; readonly downMs: number; readonly silent: boolean }
  | {
      readonly kind: 'site';
      readonly how: 'stop' | 'kill' | 'crash';
      readonly downMs: number;
      /** The machines start at random times within this period. */
      readonly spreadMs: number;
      readonly silent: boolean;
    }
  | { readonly kind: 'freeze'; readonly target: Target; readonly ms: number }
  | { readonly kind: 'isolate'; readonly target: Target; readonly from: Peers; readonly direction: Direction }
  | { readonly kind: 'split'; readonly mask: number; readonly direction: Direction }
  | { readonly kind: 'slow-link'; readonly target: Target; readonly ms: number }
  | { readonly kind: 'slow-disk'; readonly target: Target; readonly ms: number }
  | { readonly kind: 'bad-disk'; readonly target: Target; readonly ms: number; readonly failure: DiskFailure }
  | { readonly kind: 'full-disk'; readonly target: Target; readonly ms: number }
  | { readonly kind: 'crowded-disk'; readonly target: Target; readonly ms: number; readonly percent: number }
  | { readonly kind: 'replace-disk'; readonly target: Target; readonly downMs: number; readonly promote: boolean }
  | {
      readonly kind: 'damage';
      readonly target: Target;
      readonly isInLog: boolean;
      readonly how: Damage;
      readonly when: 'running' | 'killed' | 'stopped';
      /** The age of an older version, and the time for which the broker is down. */
      readonly ms: number;
      readonly promote: boolean;
    }
  | {
      readonly kind: 'reset';
      readonly target: Target;
      readonly from: Peers;
      readonly seenBy: 'node' | 'peers' | 'both';
    }
  | { readonly kind: 'hung-sync'; readonly target: Target; readonly ms: number }
  | { readonly kind: 'close-ports'; readonly target: Target; readonly ports: keyof typeof BROKER_PORTS }
  | {
      readonly kind: 'pause-controllers';
      readonly ms: number;
      /** For this long afterwards, they are slow to accept the connections that have waited. */
      readonly overloadMs: number;
    }
  | { readonly kind: 'lose-controllers' }
  | { readonly kind: 'switch' }
  | { readonly kind: 'lose-store'; readonly downMs: number }
  | { readonly kind: 'clock'; readonly target: Target; readonly aheadMs: number; readonly ms: number }
  | { readonly kind: 'impersonate'; readonly ms: number }
  | { readonly kind: 'heal' };

/** The ports that a firewall closes, relative to `listenPort`. */
export const BROKER_PORTS = { all: [-2, 0, 1], clients: [-2, 0], replication: [1] };

/** What a lasting `slow` fault adds to each round trip. */
export const SLOW_ROUND_TRIP_MS = 300;

/**
 * A fault that does not heal by itself. A slow broker is slow towards the other brokers; other nodes, towards all
 * nodes.
 */
export interface LastingFault {
  /** `controllers`: all of them. */
  readonly target: 'master' | 'replica' | 'controller-leader' | 'controllers' | 'namesrv';
  readonly how: 'dead' | 'partitioned' | 'slow';
  /**
   * As in the failure of a zone, it also hits the largest minority of the controllers, and all name servers but one.
   */
  readonly withMinority?: boolean;
}

/** The columns of the coverage table. */
export const FAULT_KINDS = Object.keys({
  kill: 0,
  'kill-all': 0,
  stop: 0,
  crash: 0,
  freeze: 0,
  isolate: 0,
  split: 0,
  'slow-link': 0,
  'slow-disk': 0,
  'bad-disk': 0,
  'full-disk': 0,
  'crowded-disk': 0,
  'replace-disk': 0,
  switch: 0,
  'lose-store': 0,
  clock: 0,
  impersonate: 0,
  'crash-all': 0,
  site: 0,
  damage: 0,
  reset: 0,
  'hung-sync': 0,
  'lose-controllers': 0,
  'close-ports': 0,
  'pause-controllers': 0,
} satisfies Record<Exclude<Fault['kind'], 'heal'>, 0>);

/** The role of the affected node, resolved when the fault is injected. */
export type Target = 'master' | 'replica' | 'other-group' | 'controller-leader' | 'controller' | 'namesrv';
/** The machines that a node is isolated from. */
export type Peers = 'all' | 'servers' | 'brokers' | 'controllers' | 'clients';
/** The direction of the traffic that a partition drops. */
export type Direction = 'both' | 'out' | 'in';
/** Failing writes, or failing syncs (whose data is lost on power loss). */
export type DiskFailure = 'writes' | 'syncs';

/** A fault scheduled `atMs` virtual ms after the start of the fault phase. */
export interface PlannedFault {
  readonly atMs: number;
  readonly fault: Fault;
  /** A number in [0, 1) that selects the node at injection time. */
  readonly random: number;
}

const TARGETS: readonly Target[] = [
  'master',
  'master',
  'replica',
  'replica',
  'controller-leader',
  'controller',
  'namesrv',
];
const BROKERS: readonly Target[] = ['master', 'master', 'replica'];
const PEERS: readonly Peers[] = ['all', 'all', 'brokers', 'controllers', 'clients'];
const DISK_FAILURES: readonly DiskFailure[] = ['writes', 'syncs'];
const DIRECTIONS: readonly Direction[] = ['both', 'both', 'out', 'in'];

/** @param forMs duration of the fault phase */
export function generateFaults(prng: Prng, forMs: number): PlannedFault[] {
  const planned: PlannedFault[] = [];
  const count = 3 + prng.int(8);
  for (let index = 0; index < count; index += 1) {
    const atMs = prng.next() * forMs;
    planned.push({ atMs, fault: randomFault(prng), random: prng.next() });
    // Overlapping faults find more bugs than isolated ones.
    if (prng.chance(0.4)) {
      planned.push({ atMs: atMs + prng.next() * 300, fault: randomFault(prng), random: prng.next() });
    }
  }
  planned.sort((a, b) => a.atMs - b.atMs);
  // Separate random streams keep the other faults of existing seeds unchanged.
  const clocks = prng.split('clocks');
  if (clocks.chance(0.3)) {
    planned.push({ atMs: clocks.next() * forMs, fault: randomClockFault(clocks), random: clocks.next() });
  }
  const untrustedPeers = prng.split('strangers');
  if (untrustedPeers.chance(0.2)) {
    planned.push({
      atMs: untrustedPeers.next() * forMs,
      fault: { kind: 'impersonate', ms: untrustedPeers.between(300, 2500) },
      random: untrustedPeers.next(),
    });
  }
  return planned;
}

/** Planned switches, disk replacements, and restarts in the second replica group. */
export function generateOperatorActions(prng: Prng, forMs: number, hasOtherGroup: boolean): PlannedFault[] {
  const faults: Fault[] = Array.from({ length: prng.int(3) }, () => ({ kind: 'switch' }));
  const downMs = prng.between(1, 2000);
  if (prng.chance(0.35)) {
    faults.push({
      kind: 'replace-disk',
      target: prng.pick(['master', 'replica', 'replica']),
      downMs,
      promote: prng.chance(0.7),
    });
  }
  if (hasOtherGroup) faults.push({ kind: prng.pick(['kill', 'stop']), target: 'other-group', downMs });
  return faults.map((fault) => ({ atMs: prng.next() * forMs, fault, random: prng.next() }));
}

export function generateDamage(prng: Prng): Extract<Fault, { kind: 'damage' }> {
  const target = prng.pick(BROKERS);
  const how = prng.pick([...DAMAGES, 'a flipped bit'] as const);
  const when = prng.pick(['running', 'killed', 'stopped'] as const);
  return {
    kind: 'damage',
    target,
    isInLog: prng.chance(0.35),
    how,
    when,
    ms: prng.between(1, 1500),
    promote: prng.chance(0.7),
  };
}

export function generateReset(prng: Prng): Extract<Fault, { kind: 'reset' }> {
  const seenBy = prng.pick(['node', 'peers', 'both'] as const);
  return { kind: 'reset', target: prng.pick(TARGETS), from: prng.pick(PEERS), seenBy };
}

export function generateHungSync(prng: Prng): Fault {
  return { kind: 'hung-sync', target: prng.pick(BROKERS), ms: prng.between(500, 4000) };
}

export function generateClosedPorts(prng: Prng): Fault {
  return {
    kind: 'close-ports',
    target: prng.pick(BROKERS),
    ports: prng.pick(['all', 'all', 'clients', 'replication']),
  };
}

export function generateControllerPause(prng: Prng): Fault {
  return { kind: 'pause-controllers', ms: prng.between(200, 4000), overloadMs: 0 };
}

export function generateSiteFault(prng: Prng): Extract<Fault, { kind: 'site' }> {
  return {
    kind: 'site',
    how: prng.pick(['stop', 'kill', 'crash', 'crash']),
    downMs: prng.between(0.1, 1) * prng.pick([3000, 3000, 3000, 30_000, 30_000, 150_000]),
    spreadMs: prng.pick([100, 5000, 5000, 5000, 30_000]),
    silent: prng.chance(0.5),
  };
}

export function generateLastingFault(prng: Prng): LastingFault {
  const target = prng.pick([
    ...(['master', 'master', 'master', 'master', 'replica', 'replica'] as const),
    ...(['controller-leader', 'controllers', 'controllers', 'namesrv'] as const),
  ]);
  const how = target !== 'controllers' && prng.chance(0.25) ? 'slow' : prng.pick(['dead', 'partitioned'] as const);
  return { target, how, withMinority: prng.chance(0.5) };
}

function randomClockFault(prng: Prng): Fault {
  const target = prng.pick(TARGETS);
  const aheadMs = prng.chance(0.5) ? prng.between(-60_000, 60_000) : prng.between(1, 400) * 86_400_000;
  return { kind: 'clock', target, aheadMs: Math.round(aheadMs), ms: prng.between(50, 3000) };
}

function randomFault(prng: Prng): Fault {
  const downMs = prng.chance(0.3) ? prng.between(1, 50) : prng.between(50, 3000);
  const choice = prng.int(23);
  if (choice < 5) return { kind: 'kill', target: prng.pick(TARGETS), downMs };
  if (choice < 6) return { kind: 'stop', target: prng.pick(BROKERS), downMs };
  if (choice < 8) return { kind: 'crash', target: prng.pick(TARGETS), downMs, silent: prng.chance(0.5) };
  if (choice < 9) return { kind: 'kill-all', downMs };
  if (choice < 11) return { kind: 'freeze', target: prng.pick(TARGETS), ms: prng.between(20, 3500) };
  if (choice < 14) {
    return { kind: 'isolate', target: prng.pick(TARGETS), from: prng.pick(PEERS), direction: prng.pick(DIRECTIONS) };
  }
  if (choice < 16) return { kind: 'split', mask: prng.int(1 << 16), direction: prng.pick(DIRECTIONS) };
  if (choice < 17) return { kind: 'slow-link', target: prng.pick(BROKERS), ms: prng.between(5, 150) };
  if (choice < 18) return { kind: 'slow-disk', target: prng.pick(TARGETS), ms: prng.between(5, 200) };
  if (choice === 21) return { kind: 'full-disk', target: prng.pick(BROKERS), ms: prng.between(50, 2500) };
  if (choice < 19) {
    return {
      kind: 'bad-disk',
      target: prng.pick(BROKERS),
      ms: prng.between(50, 2500),
      failure: prng.pick(DISK_FAILURES),
    };
  }
  if (choice < 20) return { kind: 'lose-store', downMs };
  return { kind: 'heal' };
}
