import { declareLimit, type Clock, type Host } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import type { MessageQueue } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import { Pool, retainedBytes, type Payer, type Reservation } from '@batonmq/remoting/internals';

/** Lock lifetime without renewal (rocketmq.broker.rebalance.lockMaxLiveTime). */
const LOCK_LIVES_MS = 60_000;
/** For a lock that ends with its connection. BatonMQ's client starts handlers for 5 s after it has asked for a lock. */
const OUTLIVES_CONNECTION_MS = 7000;

/** Limit across all groups. */
const MAX_LOCKS = 500_000;
/**
 * Each grant and removal writes a record, and all locks of a user can expire together. So one call changes only locks
 * of this total weight.
 */
const CHANGES_PER_REQUEST = 2048;
const REMOVALS_PER_REQUEST = 1000;
const REMOVALS_PER_ROUND = 25_000;
/** Snapshots have the names of all locks, so a user's lock counts once more for each so many bytes of them. */
const BYTES_PER_LOCK = 128;

/** Who has a lock. */
export interface LockHolder {
  readonly clientId: string;
  readonly user: string | undefined;
}

/** The connection on which a client has asked for locks that end with it. */
interface LockConnection {
  /** Monotonic; Infinity while it is open. */
  closedMs: number;
}

interface Lock extends LockHolder {
  readonly group: string;
  readonly queue: MessageQueue;
  /** Monotonic. */
  expiresMs: number;
  connection: LockConnection | undefined;
  /** How many times the lock counts towards the limits: 1, or more for long names. */
  readonly weight: number;
  reservation?: Reservation | undefined;
}

type Connection = Pick<Peer, 'closed'>;
/** By queue. */
type GroupLocks = Map<string, Lock>;

type LockListener = (group: string, queue: MessageQueue, holder: LockHolder | undefined) => void;

/**
 * Queue locks for ordered consumption. ReplicatedLocks carries them across a failover.
 * @source RebalanceLockManager
 */
export class QueueLocks {
  private readonly groups = new ChurnMap<string, GroupLocks>();
  private readonly connections = new WeakMap<Connection, LockConnection>();
  private readonly count: Pool;
  private readonly clock: Clock;
  private readonly listeners: LockListener[] = [];

  constructor({ clock, limits }: Pick<Host, 'clock' | 'limits'>) {
    this.clock = clock;
    this.count = new Pool(limits, declareLimit('queueLocks'), MAX_LOCKS);
  }

  /** Adds a listener that is called when a lock gets a holder or loses it; not for renewals. */
  onChange(listener: LockListener): void {
    this.listeners.push(listener);
  }

  /** The locks of all groups, weighted by the length of their names. */
  get weight(): number {
    return this.count.used;
  }

  /**
   * @param payer is charged for new locks, never for renewals
   * @param endsWith the locks end soon after this connection has closed, unless they are renewed without it
   * @returns those of `queues` that the client holds now. A user gets a limited number of new locks per call
   */
  lock(
    group: string,
    clientId: string,
    queues: readonly MessageQueue[],
    payer?: Payer,
    endsWith?: Connection,
  ): MessageQueue[] {
    if (!this.count.hasRoom(payer?.user)) this.expire(REMOVALS_PER_REQUEST);
    const locks = this.locksOf(group);
    const nowMs = this.clock.monotonicMs();
    const expiresMs = nowMs + LOCK_LIVES_MS;
    const connection =
      endsWith && this.connections.getOrInsert(endsWith, { closedMs: endsWith.closed ? nowMs : Infinity });
    const newLock = lockFactory(group, { clientId, user: payer?.user }, expiresMs, connection);

    const granted: MessageQueue[] = [];
    let weightLeft = payer?.user === undefined ? Infinity : CHANGES_PER_REQUEST;
    for (const queue of queues) {
      const key = keyOf(queue);
      const held = locks.get(key);
      const isFree = held === undefined || isExpired(held, nowMs);

      if (!isFree && held.clientId === clientId) {
        held.expiresMs = expiresMs;
        held.connection = connection;
        granted.push(queue);
      } else if (isFree && weightLeft > 0) {
        // The removal of an expired lock is a change too.
        weightLeft -= this.drop(locks, key);
        const lock = newLock(queue);
        if (!this.tryAdd(locks, key, lock, payer)) continue;
        weightLeft -= lock.weight;
        granted.push(queue);
      }
    }

    if (locks.size === 0) this.groups.delete(group);
    return granted;
  }

  /** Takes over a lock of an earlier master, even beyond the limits. Call it before any `lock`. */
  inherit(group: string, queue: MessageQueue, holder: LockHolder): void {
    const lock = lockFactory(group, holder, this.clock.monotonicMs() + LOCK_LIVES_MS)(queue);
    this.locksOf(group).set(keyOf(queue), lock);
    this.count.add(lock.user, lock.weight);
  }

  /** Ends the client's locks. If a user has many, `expire` removes the rest. */
  unlock(group: string, clientId: string, queues: readonly MessageQueue[]): void {
    const locks = this.groups.get(group);
    if (locks === undefined) return;
    let weightLeft = CHANGES_PER_REQUEST;
    for (const key of queues.map(keyOf)) {
      const lock = locks.get(key);
      if (lock?.clientId !== clientId) continue;
      lock.expiresMs = -Infinity;
      if (weightLeft > 0 || lock.user === undefined) weightLeft -= this.drop(locks, key);
    }
    if (locks.size === 0) this.groups.delete(group);
  }

  connectionClosed(peer: Connection): void {
    const connection = this.connections.get(peer);
    if (connection !== undefined) connection.closedMs = this.clock.monotonicMs();
  }

  /** The client id of a queue's holder. */
  holderOf(group: string, queue: MessageQueue): string | undefined {
    const lock = this.groups.get(group)?.get(keyOf(queue));
    return lock === undefined || isExpired(lock, this.clock.monotonicMs()) ? undefined : lock.clientId;
  }

  isHeld(group: string, queue: MessageQueue): boolean {
    return this.holderOf(group, queue) !== undefined;
  }

  /** Whether the group holds any unexpired lock. */
  anyHeld(group: string): boolean {
    const nowMs = this.clock.monotonicMs();
    for (const lock of this.groups.get(group)?.values() ?? []) if (!isExpired(lock, nowMs)) return true;
    return false;
  }

  /** Removes a bounded number of expired locks. */
  expire(weightLeft = REMOVALS_PER_ROUND): void {
    const nowMs = this.clock.monotonicMs();
    for (const [group, locks] of this.groups) {
      for (const [key, lock] of locks) {
        if (isExpired(lock, nowMs) && weightLeft > 0) weightLeft -= this.drop(locks, key);
      }
      if (locks.size === 0) this.groups.delete(group);
    }
  }

  /** Ends the locks of a topic. If there are many, `expire` removes the rest. */
  removeTopic(topic: string): void {
    let weightLeft = REMOVALS_PER_REQUEST;
    for (const locks of this.groups.values()) {
      for (const [key, lock] of locks) {
        if (lock.queue.topic !== topic) continue;
        lock.expiresMs = -Infinity;
        if (weightLeft > 0) weightLeft -= this.drop(locks, key);
      }
    }
  }

  clear(): void {
    for (const locks of this.groups.values()) {
      for (const { reservation, user, weight } of locks.values()) {
        reservation?.release();
        this.count.add(user, -weight);
      }
    }
    this.groups.clear();
  }

  /** Charges a new lock to its user, and adds it. @returns false if the user may have no more locks or memory */
  private tryAdd(locks: GroupLocks, key: string, lock: Lock, payer: Payer | undefined): boolean {
    const { group, queue, clientId, user, weight } = lock;
    if (!this.count.admits(user, weight)) return false;
    if (payer !== undefined) {
      lock.reservation = payer.tryReserve(retainedBytes([key, group, queue, clientId]));
      if (lock.reservation === undefined) return false;
    }

    locks.set(key, lock);
    this.count.add(user, weight);
    for (const listener of this.listeners) listener(group, queue, lock);
    return true;
  }

  /** @returns the weight that was removed */
  private drop(locks: GroupLocks, key: string): number {
    const lock = locks.get(key);
    if (lock === undefined) return 0;
    locks.delete(key);
    lock.reservation?.release();
    this.count.add(lock.user, -lock.weight);
    for (const listener of this.listeners) listener(lock.group, lock.queue, undefined);
    return lock.weight;
  }

  private locksOf(group: string): GroupLocks {
    const locks = this.groups.get(group) ?? new ChurnMap<string, Lock>();
    this.groups.set(group, locks);
    return locks;
  }
}

const jsonBytes = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/** Measures the holder's names once for all queues of a request. */
function lockFactory(
  group: string,
  { clientId, user }: LockHolder,
  expiresMs: number,
  connection?: LockConnection,
): (queue: MessageQueue) => Lock {
  const holderBytes = jsonBytes(group + clientId) - jsonBytes('');
  return (queue) => {
    const bytes = user === undefined ? 0 : holderBytes + jsonBytes(queue.topic);
    return { group, queue, clientId, user, expiresMs, connection, weight: 1 + Math.floor(bytes / BYTES_PER_LOCK) };
  };
}

const isExpired = ({ expiresMs, connection }: Lock, nowMs: number): boolean =>
  nowMs > Math.min(expiresMs, (connection?.closedMs ?? Infinity) + OUTLIVES_CONNECTION_MS);

const keyOf = (queue: MessageQueue): string => `${queue.topic}@${queue.brokerName}@${queue.queueId}`;
