import type { Fault } from '../faults/fault';

/** Consumer progress is copied to slaves every second. */
const REPLICATION_LAG_MS = 2000;
/** It is saved every five seconds, so a restarted process may have lost that much more. */
const SAVE_LAG_MS = 5000 + REPLICATION_LAG_MS;
/**
 * A pop ack waits in the timer until the invisible time (at most 5 s here) ends, where a clock step delays it (decision
 * 17).
 */
const ACK_IN_TIMER_MS = 6000;
const LOSES_MEMORY: readonly Fault['kind'][] = [
  'kill',
  'kill-all',
  'crash',
  'crash-all',
  'bad-disk',
  'full-disk',
  'replace-disk',
  'damage',
];
/** These end invisible times or discard state without a change of master. */
const DISTURBS_MASTER: readonly Fault['kind'][] = ['clock', 'bad-disk', 'full-disk'];
/** One fault can have a message stored twice, and both copies delivered again. */
const DUPLICATES_PER_FAULT = 3;
/** After recovery: a queue lock, or a small clock step, can hold a message back for a minute. */
const LATEST_DUPLICATE_MS = 70_000;

/** These affect every replica, whichever node they name. */
const OF_ALL_NODES: readonly Fault['kind'][] = [
  'kill-all',
  'crash-all',
  'site',
  'split',
  'impersonate',
  'lose-controllers',
];
/** On a controller, these look like the failure of a broker. */
const DISCONNECTS: readonly Fault['kind'][] = ['isolate', 'reset'];
const PARTITIONS: readonly Fault['kind'][] = ['isolate', 'split', 'close-ports'];
/** A master that is healthy and reachable must keep its role despite these. */
const KEEPS_MASTER: readonly Fault['kind'][] = ['clock', 'slow-link'];
const PLANNED: readonly Fault['kind'][] = ['switch', 'stop'];

/**
 * Replicas that start this close together report within the wait of docs/internals/replication.md, whenever the
 * controllers return.
 */
const TOGETHER_MS = 5000;

/**
 * The time from a message's send or redelivery until the next confirmed commit, which is Infinity while there is none.
 */
export interface Exposure {
  readonly fromMs: number;
  committedMs: number;
}

interface Period {
  readonly kind: Fault['kind'];
  readonly node: { readonly name: string; readonly kind: string } | undefined;
  readonly fromMs: number;
  /** When the network was whole again, at the latest. */
  healedMs: number;
  toMs: number;
}

/** The periods of virtual time from each fault until the cluster had recovered from it. */
export class Disruptions {
  private readonly periods: Period[] = [];
  /** Polls that bring `masterChanged` up to date. */
  readonly beforeEachCheck: (() => void)[] = [];
  private masterChangedMs = -1;
  private masterUnlistedMs = -Infinity;
  private calmSinceMs = 0;
  private startsTogetherFromMs = Infinity;

  constructor(private readonly now: () => number) {}

  begin(kind: Fault['kind'], node?: Period['node']): void {
    this.periods.push({ kind, node, fromMs: this.now(), healedMs: Infinity, toMs: Infinity });
  }

  /** The machines of a site that is going down will start within `spreadMs`, after `downMs`. */
  restartsSite(downMs: number, spreadMs: number): void {
    if (spreadMs <= TOGETHER_MS) this.startsTogetherFromMs = this.now() + downMs;
  }

  /** Whether all replicas are starting together, and nothing else is wrong. */
  get areStartingTogether(): boolean {
    return this.now() >= this.startsTogetherFromMs;
  }

  networkHealed(): void {
    for (const period of this.periods) period.healedMs = Math.min(period.healedMs, this.now());
  }

  recovered(): void {
    this.networkHealed();
    this.startsTogetherFromMs = Infinity;
    this.calmSinceMs = this.now();
    for (const period of this.periods) period.toMs = Math.min(period.toMs, this.now());
  }

  /** Whether a fault, of any kind by default, was in effect at some time since `fromMs`. */
  since(fromMs: number, kind?: Fault['kind']): boolean {
    return this.periods.some((period) => period.toMs >= fromMs && (kind === undefined || period.kind === kind));
  }

  /** Whether a fault of this kind is in effect, on this node if one is named. */
  isInEffect(kind: Fault['kind'], nodeName?: string): boolean {
    return this.periods.some(
      (period) =>
        period.toMs === Infinity && period.kind === kind && (nodeName === undefined || affects(period, nodeName)),
    );
  }

  /** Whether this node has lost power during the last `ms`, even if the cluster has recovered since. */
  lostPowerWithin(ms: number, nodeName: string): boolean {
    return this.periods.some(
      (period) =>
        (period.kind === 'crash' || period.kind === 'crash-all') &&
        period.fromMs >= this.now() - ms &&
        affects(period, nodeName),
    );
  }

  /** Whether a fault of this kind is in effect on a controller. */
  isInEffectOnController(kind: Fault['kind']): boolean {
    return this.periods.some((one) => one.toMs === Infinity && one.kind === kind && one.node?.kind === 'controller');
  }

  /**
   * Whether a fault in effect is a reason to replace this master.
   * @param silenceMs after a partition, heartbeats may wait for TCP's next retransmission: for as long again as the
   * partition can have lasted, which is until the end of the round's faults, but at most for this time
   */
  mayDepose(master: string, silenceMs: number): boolean {
    return this.periods.some((period) => {
      const { kind, node, fromMs, healedMs, toMs } = period;
      const backoffMs = PARTITIONS.includes(kind) ? Math.min(healedMs - fromMs, silenceMs) : 0;
      const endMs = Math.max(toMs, healedMs + backoffMs);
      if (endMs <= this.now() || KEEPS_MASTER.includes(kind)) return false;
      const isByOperator = kind === 'switch' || kind === 'replace-disk' || kind === 'damage';
      return isByOperator || affects(period, master) || (DISCONNECTS.includes(kind) && node?.kind === 'controller');
    });
  }

  /** Whether a fault of one of these kinds hit the node in this period. */
  began(kinds: readonly Fault['kind'][], nodeName: string, fromMs: number, toMs: number): boolean {
    return this.on(kinds, nodeName).some((period) => period.fromMs >= fromMs && period.fromMs <= toMs);
  }

  /** Whether a fault of one of these kinds was in effect on the node at this time. */
  wasInEffect(kinds: readonly Fault['kind'][], nodeName: string, atMs: number): boolean {
    return this.on(kinds, nodeName).some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
  }

  /**
   * Whether a fault can have kept a master from handing over in a planned election at `atMs`: one of these brokers
   * failed, or a controller could not ask the master in time.
   */
  mayPreventHandover(brokers: readonly (string | undefined)[], atMs: number): boolean {
    return this.periods.some((period) => {
      const { kind, node, toMs } = period;
      if (toMs < atMs || PLANNED.includes(kind) || KEEPS_MASTER.includes(kind)) return false;
      if (node?.kind === 'controller' && [...DISCONNECTS, 'freeze', 'pause-controllers'].includes(kind)) return true;
      return brokers.some((name) => name !== undefined && affects(period, name));
    });
  }

  private on(kinds: readonly Fault['kind'][], nodeName: string): Period[] {
    return this.periods.filter((period) => kinds.includes(period.kind) && affects(period, nodeName));
  }

  /** Call while a replica group has no master or several, and when its master changes or restarts. */
  masterChanged(): void {
    this.masterChangedMs = this.now();
  }

  /** Call after a change of master, until all running name servers list the new one. */
  masterUnlisted(): void {
    this.masterUnlistedMs = this.now();
  }

  /** Whether a client that asked for a route at `fromMs` or later may not have been told of a new master. */
  mayHaveHiddenMaster(fromMs: number): boolean {
    return (this.since(fromMs) && this.hasMasterChanged(fromMs)) || this.masterUnlistedMs >= fromMs;
  }

  /** Call when consumers resume after an idle period, during which duplicates could not arrive. */
  resumed(): void {
    this.calmSinceMs = this.now();
  }

  /** Whether a master has changed or restarted since `fromMs`. */
  hasMasterChanged(fromMs: number): boolean {
    for (const poll of this.beforeEachCheck) poll();
    return this.masterChangedMs >= Math.max(0, fromMs);
  }

  /**
   * How many duplicates of a message are acceptable by now. Only faults count that were in effect during an exposure,
   * or before its commit was replicated and saved. After a commit was lost, that of the redelivery can be lost in turn.
   * @param wasInFlight whether a request for the message was slow or unconfirmed. If not, only lost broker state
   * explains one.
   */
  allowedDuplicates(sentMs: number, exposures: readonly Exposure[], wasInFlight: boolean): number {
    const hasMasterChanged = this.hasMasterChanged(sentMs);
    const isCalm = !this.since(Infinity);
    const causes = this.periods.filter(({ kind, fromMs, toMs }) => {
      const lagMs = kind === 'clock' ? ACK_IN_TIMER_MS : LOSES_MEMORY.includes(kind) ? SAVE_LAG_MS : REPLICATION_LAG_MS;
      if (!exposures.some((one) => toMs >= one.fromMs && fromMs <= one.committedMs + lagMs)) return false;
      if (isCalm && this.now() > this.calmSinceMs + LATEST_DUPLICATE_MS) return false;
      return wasInFlight || hasMasterChanged || DISTURBS_MASTER.includes(kind);
    });
    return causes.length * DUPLICATES_PER_FAULT;
  }
}

const affects = ({ kind, node }: Period, name: string): boolean => node?.name === name || OF_ALL_NODES.includes(kind);
