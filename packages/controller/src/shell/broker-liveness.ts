import type { Cancel, Host, Scope } from '@batonmq/host';
import type { Peer } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS, LivenessTable, type BrokerKey, type Heartbeat } from '../core/liveness-table';
import type { LiveView } from '../core/live-view';
import { withLossOfMaster, type Departure } from '../core/departure';
import { ObserverClock } from '../core/observer-clock';
import { ConflictingHeartbeats, nameOf } from './conflicting-heartbeats';
import { Departures } from './departures';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { staleReplicas, markStale, type StaleReplica } from '../core/stale-replicas';

/** A pause of this process is noticed with this precision. */
const TICK_MS = 100;
const MAX_LAST_HEARTBEATS = 20_000;

export interface LivenessListener {
  /** Connection closed or heartbeats too old. */
  lost(brokers: readonly BrokerKey[]): void;
  /** A broker that was not alive before. */
  appeared(broker: BrokerKey): void;
  /** Probes the broker at its registered address, or at the reported one if it is not registered. */
  isReachable(broker: BrokerKey, reportedAddress: string): Promise<boolean>;
  groupOf(brokerName: string): ReplicaGroupState | undefined;
}

/**
 * Drives the liveness table from connections and timers, on every controller. A broker is bound to the connection of
 * its first heartbeat. Other connections count only after that one ends and a probe finds the broker, so forged
 * heartbeats cannot keep a dead master alive, and a late close cannot depose a reconnected one.
 */
export class BrokerLiveness {
  private readonly table = new LivenessTable();
  /** Connections that carry heartbeats. */
  private readonly peers = new Map<number, Peer>();
  private readonly conflicts = new ConflictingHeartbeats();
  /** Last heartbeats of lost brokers, for election previews. */
  private readonly lastHeartbeats = new LRUCache<string, Heartbeat>({
    maxSize: MAX_LAST_HEARTBEATS,
    sizeCalculation: () => 1,
  });
  /** Called after each heartbeat, by broker name. */
  private readonly waiters = new Map<string, Set<() => void>>();
  private cancelCheck: Cancel = () => {};
  private readonly clock = new ObserverClock();
  private isTicking = false;
  /** When each connection closed, if that was while this controller listened. Its broker may have reconnected. */
  private readonly unjudgedCloses = new Map<number, number>();
  private stopped = false;
  private readonly departures: Departures;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly maxCheckIntervalMs: number,
    private readonly listener: LivenessListener,
  ) {
    this.departures = new Departures(host.clock);
  }

  heartbeat(heartbeat: Heartbeat, peer: Peer): void {
    if (peer.closed || this.stopped) return;
    this.peers.set(peer.id, peer);
    const primary = this.table.connectionOf(heartbeat, this.effectiveNowMs());
    if (primary === undefined || primary === peer.id || this.unjudgedCloses.has(primary)) {
      // The broker has moved to this connection, so the heartbeats that arrived on it earlier were no conflict.
      if (primary !== undefined && primary !== peer.id) this.conflicts.forget(heartbeat);
      return this.count(heartbeat, peer);
    }
    if (this.conflicts.add({ heartbeat, peer, heardMs: this.now() })) void this.checkConflict(heartbeat, peer);
  }

  /** The broker is closing this connection because it got no responses, as during a pause of this controller. */
  reconnects(key: BrokerKey, peer: Peer): void {
    this.table.release(key, peer.id);
    this.conflicts.release(key, peer);
  }

  /** If a live broker cannot be probed from here, probes prove nothing, and the newest connection counts. */
  private async checkConflict(heartbeat: Heartbeat, peer: Peer): Promise<void> {
    if ((await this.listener.isReachable(heartbeat, heartbeat.brokerAddr)) || this.stopped) return;
    this.conflicts.forget(heartbeat);
    if (!peer.closed) this.count(heartbeat, peer);
  }

  private count(heartbeat: Heartbeat, peer: Peer): void {
    const appeared = this.table.heartbeat(heartbeat, peer.id, this.now());
    this.departures.heard(heartbeat);
    if (!this.isTicking) this.armCheck();
    if (appeared) this.listener.appeared(heartbeat);
    for (const check of this.waiters.get(heartbeat.brokerName) ?? []) check();
  }

  /** Resolves when `condition` holds after a heartbeat of that group, or after `limitMs`. */
  async until(brokerName: string, condition: () => boolean, limitMs: number, scope: Scope): Promise<void> {
    if (condition()) return;
    const waiting = scope.child(`waiting for heartbeats of ${brokerName}`);
    const waiters = this.waiters.get(brokerName) ?? new Set();
    const check = (): void => void (condition() && waiting.end());
    this.waiters.set(brokerName, waiters.add(check));
    waiting.timers.after(limitMs, () => waiting.end());
    await new Promise<void>((resolve) => waiting.onEnd(resolve));
    waiters.delete(check);
    if (waiters.size === 0) this.waiters.delete(brokerName);
  }

  peerClosed(peer: Peer): void {
    if (!this.peers.delete(peer.id)) return;
    if (this.isListening) this.unjudgedCloses.set(peer.id, this.now());
    else this.lost(this.table.connectionClosed(peer.id, this.now()));
  }

  /** Whether this controller has just been paused, so that the silence of a broker proves nothing. */
  get isListening(): boolean {
    return this.clock.isListening(this.host.clock.monotonicMs());
  }

  /** Whether the broker is bound to a connection other than `peer`. */
  hasOtherConnection(key: BrokerKey, peer: Peer): boolean {
    const primary = this.table.connectionOf(key, this.effectiveNowMs());
    return primary !== undefined && primary !== peer.id;
  }

  /** @param silentMs how long ago its last heartbeat was; by default its timeout */
  private noteSilence(key: BrokerKey, silentMs?: number): void {
    const last = this.lastHeartbeatOf(key);
    if (last !== undefined) this.departures.add(last, 'unresponsive', silentMs ?? last.timeoutMs);
  }

  /** Reports brokers as lost; those with heartbeats on another connection are probed first. */
  private lost(brokers: readonly BrokerKey[]): void {
    const nowMs = this.now();
    for (const last of brokers.flatMap((key) => this.lastHeartbeatOf(key) ?? [])) {
      this.departures.add(last, 'disconnected');
    }
    this.retainLastHeartbeats(brokers);
    const ended = this.isListening ? [] : this.conflicts.ended(nowMs);
    const contested = ended.filter((key) => this.table.isAlive(key, nowMs));
    if (this.stopped) return;
    const gone = brokers.filter((key) => {
      const isContested = this.conflicts.latest(key, nowMs) !== undefined;
      if (isContested) contested.push(key);
      return !isContested;
    });
    if (gone.length > 0) this.listener.lost(gone);
    for (const key of contested) void this.resolveConflict(key);
  }

  private async resolveConflict(key: BrokerKey): Promise<void> {
    const reportedAddress = this.conflicts.latest(key, this.now())?.heartbeat.brokerAddr ?? '';
    const isReachable = await this.listener.isReachable(key, reportedAddress);
    if (this.stopped) return;
    const received = this.conflicts.latest(key, this.now());
    if (isReachable) {
      if (received !== undefined && !this.isAlive(key)) this.heartbeat(received.heartbeat, received.peer);
      return;
    }
    this.conflicts.forget(key);
    this.table.forget(key, this.now());
    this.host.log.warn({ ...key, peer: received?.peer.remote }, 'ignoring heartbeats for an unreachable broker');
    this.listener.lost([key]);
  }

  /** Milliseconds since the last heartbeat; undefined unless the broker is alive. */
  silenceOf(key: BrokerKey): number | undefined {
    return this.table.silenceOf(key, this.effectiveNowMs());
  }

  /** Treats a hung broker as lost and closes its connection. */
  markDead(key: BrokerKey, silentMs: number): void {
    this.noteSilence(key, silentMs);
    const connection = this.table.connectionOf(key, this.effectiveNowMs());
    this.table.forget(key, this.now());
    if (connection !== undefined) this.dropConnection(key, connection);
    this.lost([key]);
  }

  /** Discards the liveness of a broker's previous process. */
  forget(key: BrokerKey): void {
    this.table.forget(key, this.now());
  }

  isAlive(key: BrokerKey): boolean {
    return this.table.isAlive(key, this.effectiveNowMs());
  }

  /** Whether heartbeats arrive on a connection that does not count yet. A probe then decides, and may report a loss. */
  isContested(key: BrokerKey): boolean {
    return this.conflicts.latest(key, this.now()) !== undefined;
  }

  view(brokerName: string): LiveView {
    const view = this.table.view(brokerName, this.effectiveNowMs());
    const atMs = this.host.clock.wallMs();
    return { ...view, atMs, departures: this.departuresIn(brokerName, atMs) };
  }

  private departuresIn(brokerName: string, atMs: number): readonly Departure[] | undefined {
    const departures = this.departures.of(brokerName);
    const group = this.listener.groupOf(brokerName);
    if (group?.masterBrokerId === undefined) return departures;
    const master = { clusterName: group.clusterName, brokerName, brokerId: group.masterBrokerId };
    if (this.isAlive(master)) return departures;

    const slaves = this.heartbeatsOf(brokerName).filter(({ brokerId }) => group.syncStateSet.includes(brokerId));
    const lostForMs = slaves.map((one) => one.masterLostForMs && one.masterLostForMs + this.ageOf(one));
    const wasHeard = this.lastHeartbeatOf(master) !== undefined;
    return withLossOfMaster(departures, { brokerId: master.brokerId, wasHeard, lostForMs, atMs });
  }

  private ageOf(heartbeat: Heartbeat): number {
    return this.table.silenceOf(heartbeat, this.now()) ?? 0;
  }

  /** The members that must not be elected because another one has more acknowledged messages. */
  staleReplicas(group: ReplicaGroupState): StaleReplica[] {
    const { clusterName, brokerName } = group;
    return staleReplicas(group, this.view(brokerName), (brokerId) =>
      this.lastHeartbeatOf({ clusterName, brokerName, brokerId }),
    );
  }

  /** As `view`, for a command that may elect a master. */
  electionView(group: ReplicaGroupState): LiveView {
    return markStale(this.view(group.brokerName), this.staleReplicas(group));
  }

  /** The last heartbeat, even if the broker died long ago. */
  lastHeartbeatOf(key: BrokerKey): Heartbeat | undefined {
    const { clusterName, brokerName, brokerId } = key;
    const entry = this.table
      .lastHeartbeatsOf(brokerName)
      .find(({ heartbeat }) => heartbeat.brokerId === brokerId && heartbeat.clusterName === clusterName);
    return entry?.heartbeat ?? this.lastHeartbeats.get(nameOf(key));
  }

  private retainLastHeartbeats(brokers: readonly BrokerKey[]): void {
    for (const key of brokers) {
      const last = this.lastHeartbeatOf(key);
      if (last === undefined) continue;
      this.lastHeartbeats.set(nameOf(key), last);
    }
  }

  /** Last heartbeats of the group's live brokers. */
  heartbeatsOf(brokerName: string): Heartbeat[] {
    return this.table.lastHeartbeatsOf(brokerName).flatMap(({ heartbeat, isLost }) => (isLost ? [] : [heartbeat]));
  }

  /**
   * For one heartbeat timeout, brokers not yet seen are not treated as dead.
   * @returns the duration in ms
   */
  startGracePeriod(): number {
    this.table.startGracePeriod(this.now() + DEFAULT_HEARTBEAT_TIMEOUT_MS);
    return DEFAULT_HEARTBEAT_TIMEOUT_MS;
  }

  living(): Iterable<Heartbeat> {
    return this.table.living(this.effectiveNowMs());
  }

  stop(): void {
    this.stopped = true;
    this.cancelCheck();
  }

  private now(): number {
    return this.clock.now(this.host.clock.monotonicMs());
  }

  /** The time at which liveness is evaluated. */
  private effectiveNowMs(): number {
    return this.clock.judgedUntil(this.host.clock.monotonicMs());
  }

  private armCheck(): void {
    if (this.stopped) return;
    const untilDeadlineMs = this.isListening ? Infinity : Math.max(0, this.table.nextDeadlineMs - this.now()) + 1;
    const waitMs = Math.min(untilDeadlineMs, TICK_MS, this.maxCheckIntervalMs);
    this.isTicking = true;
    this.clock.expectTick(this.host.clock.monotonicMs(), waitMs);
    this.cancelCheck = this.host.timers.after(waitMs, () => this.check());
  }

  private check(): void {
    const lateMs = Math.round(this.clock.tick(this.host.clock.monotonicMs()));
    if (lateMs > 0) {
      this.host.log.warn({ lateMs }, 'event loop stalled; reading pending heartbeats before expiring brokers');
    }

    const untilMs = this.effectiveNowMs();
    const closed = this.judgeCloses(untilMs);
    const expired = this.table.nextDeadlineMs < untilMs ? this.table.expire(untilMs) : [];
    this.armCheck();
    for (const { key, connection } of expired) {
      this.noteSilence(key);
      this.dropConnection(key, connection);
    }
    this.lost([...closed, ...expired.map(({ key }) => key)]);
  }

  /** @returns the brokers that have not moved to another connection */
  private judgeCloses(untilMs: number): BrokerKey[] {
    const due = [...this.unjudgedCloses].filter(([, closedMs]) => closedMs <= untilMs).map(([id]) => id);
    for (const id of due) this.unjudgedCloses.delete(id);
    return due.flatMap((id) => this.table.connectionClosed(id, this.now()));
  }

  /** A slow broker reconnects; a dead one must not leak its connection. */
  private dropConnection(key: BrokerKey, connection: number): void {
    const peer = this.peers.get(connection);
    this.host.log.warn({ ...key, peer: peer?.remote }, 'The broker channel expired');
    if (peer === undefined || this.table.isUsed(connection)) return;
    this.peers.delete(connection);
    peer.close(new Error(`no heartbeat of ${key.brokerName} ${key.brokerId} in time`));
  }
}
