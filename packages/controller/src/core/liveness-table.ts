import { RESTART_WAIT_MS } from './candidates';
import type { FitnessReport, LiveBroker, LiveView } from './live-view';

/** Identifies one replica across clusters. */
export interface BrokerKey {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly brokerId: number;
}

/** A broker heartbeat (controller.md 3.1). Epoch and offsets are -1 if not reported. */
export interface Heartbeat extends BrokerKey, FitnessReport {
  readonly brokerAddr: string;
  readonly epoch: number;
  readonly maxOffset: number;
  readonly confirmOffset: number;
  /** End of the last message that it knows to be acknowledged. BatonMQ brokers only. */
  readonly acknowledgedOffset?: number | undefined;
  /** See `LiveBroker`. */
  readonly sinceRestartMs?: number | undefined;
  readonly hasLostTail?: boolean | undefined;
  readonly assignedEpoch?: number | undefined;
  readonly isDamaged?: boolean | undefined;
  readonly hasKeptFiles?: boolean | undefined;
  /** Time until it expires. */
  readonly timeoutMs: number;
  readonly electionPriority: number;
  /** See `Requests.BrokerHeartbeat`. */
  readonly leaving?: string | undefined;
  readonly masterLostForMs?: number | undefined;
  readonly truncatedEpoch?: number | undefined;
  readonly truncatedBytes?: number | undefined;
  readonly truncatedConfirmedBytes?: number | undefined;
}

/** As a `logStart`: the least that is later than the 0 which a replica with all kept files reports. */
export const LACKS_KEPT_FILES = 1;

export const DEFAULT_HEARTBEAT_TIMEOUT_MS = 10_000;
export const LOWEST_PRIORITY = 2_147_483_647;
/** Bounds the memory that untrusted peers can use. */
const DEFAULT_LIMITS = { brokers: 200_000, brokersOfOneName: 1000 };
/** A view is written to the Raft log, and a heartbeat is untrusted input. */
const MAX_REASON_LENGTH = 32;
/** The broker is about to open a new one. */
const NO_CONNECTION = -1;

interface Entry {
  heartbeat: Heartbeat;
  lastMs: number;
  /** The newest connection that carried a heartbeat of this broker, or `NO_CONNECTION`. */
  connection: number;
  /** When the connection closed or the heartbeat expired. The entry is kept for one more timeout. */
  lostMs: number | undefined;
}

/**
 * Tracks broker liveness by heartbeats. Pure: callers pass monotonic milliseconds. Followers keep one too, so that a
 * new leader knows its brokers (controller.md 6.1). Differences from RocketMQ:
 * - The latest heartbeat always counts, even if it reports lower values (`stale-rank`).
 * - Only closing a broker's newest connection marks it dead (`late-close-deposes`).
 * - Brokers may share a connection and are then lost together (controller.md 15.13).
 */
export class LivenessTable {
  private readonly byName = new Map<string, Entry[]>();
  private readonly byConnection = new Map<number, Set<Entry>>();
  private count = 0;
  private graceUntilMs = Number.NEGATIVE_INFINITY;
  private deadlineMs = Number.POSITIVE_INFINITY;

  constructor(private readonly limits = DEFAULT_LIMITS) {}

  /** Earliest time at which a record can expire; Infinity if there is none. */
  get nextDeadlineMs(): number {
    return this.deadlineMs;
  }

  /** Until `untilMs`, brokers without any heartbeat are not treated as dead (`restart-of-all-controllers`). */
  startGracePeriod(untilMs: number): void {
    this.graceUntilMs = untilMs;
  }

  /** @returns whether the broker became alive; false if it was ignored because the table is full */
  heartbeat(heartbeat: Heartbeat, connection: number, nowMs: number): boolean {
    const entry = this.find(heartbeat);
    this.deadlineMs = Math.min(this.deadlineMs, nowMs + heartbeat.timeoutMs);
    if (entry === undefined) return this.add(heartbeat, connection, nowMs);
    const wasAlive = isAlive(entry, nowMs);
    entry.heartbeat = heartbeat;
    entry.lastMs = nowMs;
    // Connection ids ascend, so a late heartbeat on an older connection does not switch back to it.
    if (entry.lostMs !== undefined || connection > entry.connection) this.attach(entry, connection);
    entry.lostMs = undefined;
    return !wasAlive;
  }

  /** @returns the brokers whose newest connection this was */
  connectionClosed(connection: number, nowMs: number): BrokerKey[] {
    const entries = [...(this.byConnection.get(connection) ?? [])];
    this.byConnection.delete(connection);
    for (const entry of entries) entry.lostMs = nowMs;
    return entries.map(keyOf);
  }

  /** The broker has given up this connection, so that only the expiry of its heartbeat can show that it is gone. */
  release(key: BrokerKey, connection: number): void {
    const entry = this.find(key);
    if (entry?.connection !== connection) return;
    this.detach(entry);
    entry.connection = NO_CONNECTION;
  }

  /**
   * Marks a broker as lost although its connection is open, for example after it restarted.
   * @returns whether there was a live record
   */
  forget(key: BrokerKey, nowMs: number): boolean {
    const entry = this.find(key);
    if (entry === undefined || entry.lostMs !== undefined) return false;
    this.detach(entry);
    entry.lostMs = nowMs;
    return true;
  }

  /**
   * Marks brokers with expired heartbeats as lost.
   * @returns those brokers and their connections
   */
  expire(nowMs: number): { readonly key: BrokerKey; readonly connection: number }[] {
    const expired: { key: BrokerKey; connection: number }[] = [];
    this.deadlineMs = Number.POSITIVE_INFINITY;
    for (const [brokerName, entries] of this.byName) {
      for (const entry of entries) {
        if (entry.lostMs !== undefined || isAlive(entry, nowMs)) continue;
        expired.push({ key: keyOf(entry), connection: entry.connection });
        this.detach(entry);
        entry.lostMs = nowMs;
      }
      const kept = entries.filter((entry) => this.endMs(entry) >= nowMs);
      this.count -= entries.length - kept.length;
      if (kept.length === 0) this.byName.delete(brokerName);
      else if (kept.length < entries.length) this.byName.set(brokerName, kept);
      for (const entry of kept) this.deadlineMs = Math.min(this.deadlineMs, this.endMs(entry));
    }
    return expired;
  }

  /** Milliseconds since the last heartbeat; undefined unless the broker is alive. */
  silenceOf(key: BrokerKey, nowMs: number): number | undefined {
    const entry = this.find(key);
    return entry !== undefined && isAlive(entry, nowMs) ? nowMs - entry.lastMs : undefined;
  }

  /** The current connection; undefined unless the broker is alive and has one. */
  connectionOf(key: BrokerKey, nowMs: number): number | undefined {
    const entry = this.find(key);
    if (entry === undefined || entry.connection === NO_CONNECTION) return undefined;
    return isAlive(entry, nowMs) ? entry.connection : undefined;
  }

  /** Whether the broker is known and its heartbeat has not expired at `nowMs` (on the clock used for heartbeats). */
  isAlive(key: BrokerKey, nowMs: number): boolean {
    const entry = this.find(key);
    return entry !== undefined && isAlive(entry, nowMs);
  }

  /** Whether any live broker still uses this connection. */
  isUsed(connection: number): boolean {
    return (this.byConnection.get(connection)?.size ?? 0) > 0;
  }

  /** All that is known about the brokers of one name, for a command. */
  view(brokerName: string, nowMs: number): LiveView {
    const alive: LiveBroker[] = [];
    const lost: { clusterName: string; brokerId: number; silentMs: number }[] = [];
    const entries = this.byName.get(brokerName) ?? [];
    const hasKeptFiles = entries.some((entry) => entry.heartbeat.hasKeptFiles === true && isAlive(entry, nowMs));
    for (const entry of entries) {
      const { clusterName, brokerId, epoch, maxOffset, electionPriority } = entry.heartbeat;
      const { assignedEpoch, isDamaged, hasLostTail, sinceRestartMs } = entry.heartbeat;
      const isStopping = entry.heartbeat.leaving !== undefined || undefined;
      const extensions = { assignedEpoch, isStopping, isDamaged, hasLostTail, sinceRestartMs };
      if (isAlive(entry, nowMs)) {
        const fitness = fitnessOf(entry, hasKeptFiles);
        alive.push({ clusterName, brokerId, epoch, maxOffset, electionPriority, ...extensions, ...fitness });
      } else {
        lost.push({ clusterName, brokerId, silentMs: Math.round(nowMs - entry.lastMs) });
      }
    }
    return { alive, lost, isInGracePeriod: nowMs < this.graceUntilMs };
  }

  /** The last heartbeats in one group, including those of recently lost brokers. */
  lastHeartbeatsOf(brokerName: string): { readonly heartbeat: Heartbeat; readonly isLost: boolean }[] {
    return (this.byName.get(brokerName) ?? []).map(({ heartbeat, lostMs }) => ({
      heartbeat,
      isLost: lostMs !== undefined,
    }));
  }

  /** The last heartbeat of every live broker. */
  *living(nowMs: number): Generator<Heartbeat> {
    for (const entries of this.byName.values()) {
      for (const entry of entries) if (isAlive(entry, nowMs)) yield entry.heartbeat;
    }
  }

  private find({ clusterName, brokerName, brokerId }: BrokerKey): Entry | undefined {
    return this.byName
      .get(brokerName)
      ?.find(({ heartbeat }) => heartbeat.brokerId === brokerId && heartbeat.clusterName === clusterName);
  }

  private add(heartbeat: Heartbeat, connection: number, nowMs: number): boolean {
    const named = this.byName.get(heartbeat.brokerName);
    if (this.count >= this.limits.brokers || (named?.length ?? 0) >= this.limits.brokersOfOneName) return false;
    const entry: Entry = { heartbeat, lastMs: nowMs, connection, lostMs: undefined };
    if (named === undefined) this.byName.set(heartbeat.brokerName, [entry]);
    else named.push(entry);
    this.count += 1;
    this.attach(entry, connection);
    return true;
  }

  private attach(entry: Entry, connection: number): void {
    this.detach(entry);
    entry.connection = connection;
    this.byConnection.getOrInsertComputed(connection, () => new Set()).add(entry);
  }

  /**
   * When the entry expires or is deleted. Lost entries outlast the grace period, or they would count as not yet seen.
   * They also outlast the time for which an unclean election waits for them.
   */ private endMs({ heartbeat, lastMs, lostMs }: Entry): number {
    if (lostMs === undefined) return lastMs + heartbeat.timeoutMs;
    return Math.max(lostMs + heartbeat.timeoutMs, lastMs + RESTART_WAIT_MS, this.graceUntilMs);
  }

  private detach(entry: Entry): void {
    const sharing = this.byConnection.get(entry.connection);
    sharing?.delete(entry);
    if (sharing?.size === 0) this.byConnection.delete(entry.connection);
  }
}

/** last + timeout = now is alive (controller.md 6.1). */
function isAlive({ heartbeat, lastMs, lostMs }: Entry, nowMs: number): boolean {
  return lostMs === undefined && lastMs + heartbeat.timeoutMs >= nowMs;
}

/** A RocketMQ broker reports nothing, and lacks whatever its group has in kept files. */
function fitnessOf({ heartbeat }: Entry, groupHasKeptFiles: boolean): FitnessReport {
  const { unfit, wasUnreachable, isLowOnSpace, unexpiredStart, assignedEpoch } = heartbeat;
  const logStart = groupHasKeptFiles && assignedEpoch === undefined ? LACKS_KEPT_FILES : heartbeat.logStart;
  return { unfit: unfit?.slice(0, MAX_REASON_LENGTH), wasUnreachable, isLowOnSpace, logStart, unexpiredStart };
}

function keyOf({ heartbeat: { clusterName, brokerName, brokerId } }: Entry): BrokerKey {
  return { clusterName, brokerName, brokerId };
}
