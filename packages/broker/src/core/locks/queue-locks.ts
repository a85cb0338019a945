import type { Clock } from '@batonmq/host';
import type { MessageQueue } from '@batonmq/protocol';
import { SharedCount, retainedBytes, type Payer, type Reservation } from '@batonmq/remoting/internals';

/** Lock lifetime without renewal (rocketmq.broker.rebalance.lockMaxLiveTime). */
const LOCK_LIVES_MS = 60_000;

/** Limit across all groups. */
const MAX_LOCKS = 500_000;
/** Each removal writes a record, and all locks of a user can expire together. */
const REMOVALS_PER_REQUEST = 1000;
const REMOVALS_PER_ROUND = 25_000;

interface Lock {
  readonly group: string;
  readonly queue: MessageQueue;
  readonly clientId: string;
  readonly renewedMs: number;
  readonly reservation: Reservation | undefined;
}

/** By queue, in the order of their renewal. */
type GroupLocks = Map<string, Lock>;

/**
 * Queue locks for ordered consumption. ReplicatedLocks carries them across a failover.
 * @source RebalanceLockManager
 */
export class QueueLocks {
  /** Least recently used first. */
  private readonly groups = new Map<string, GroupLocks>();
  private count = new SharedCount();
  /** Called when a lock gets a holder or loses it; not for renewals. */
  onChange: (group: string, queue: MessageQueue, clientId: string | undefined) => void = () => {};

  constructor(private readonly clock: Clock) {}

  /**
   * @param payer is charged for new locks, never for renewals. Undefined for the locks of an earlier master
   * @returns those of `queues` that the client holds now
   */
  lock(
    group: string,
    clientId: string,
    queues: readonly MessageQueue[],
    payer?: Payer,
    livesMs = LOCK_LIVES_MS,
  ): MessageQueue[] {
    this.forgetGroups();
    const locks = this.groups.get(group) ?? new Map<string, Lock>();
    this.forgetOld(locks);
    this.groups.delete(group);
    const renewedMs = this.clock.monotonicMs() - (LOCK_LIVES_MS - livesMs);
    const granted = queues.filter((queue) => {
      const key = keyOf(queue);
      if (this.isExpired(locks.get(key))) this.drop(locks, key);
      const held = locks.get(key);
      if (held === undefined ? !this.count.allows(payer?.user, MAX_LOCKS) : held.clientId !== clientId) return false;
      if (held !== undefined) {
        locks.delete(key);
        locks.set(key, { ...held, renewedMs });
        return true;
      }
      const reservation = payer?.tryReserve(retainedBytes([key, group, queue, clientId]));
      if (payer !== undefined && reservation === undefined) return false;
      locks.set(key, { group, queue, clientId, renewedMs, reservation });
      this.count.add(reservation?.user, 1);
      this.onChange(group, queue, clientId);
      return true;
    });
    if (locks.size > 0) this.groups.set(group, locks);
    return granted;
  }

  unlock(group: string, clientId: string, queues: readonly MessageQueue[]): void {
    const locks = this.groups.get(group);
    if (locks === undefined) return;
    for (const queue of queues) if (locks.get(keyOf(queue))?.clientId === clientId) this.drop(locks, keyOf(queue));
  }

  /** Whether the group holds any unexpired lock. */
  anyHeld(group: string): boolean {
    const locks = this.groups.get(group);
    if (locks === undefined) return false;
    this.forgetOld(locks);
    for (const lock of locks.values()) if (!this.isExpired(lock)) return true;
    return false;
  }

  /** Removes a bounded number of expired locks. */
  expire(): void {
    let left = REMOVALS_PER_ROUND;
    for (const locks of this.groups.values()) left = this.forgetOld(locks, left);
  }

  removeTopic(topic: string): void {
    for (const locks of this.groups.values())
      for (const [key, { queue }] of locks) if (queue.topic === topic) this.drop(locks, key);
  }

  clear(): void {
    for (const locks of this.groups.values()) for (const { reservation } of locks.values()) reservation?.release();
    this.groups.clear();
    this.count = new SharedCount();
  }

  private drop(locks: GroupLocks, key: string): void {
    const lock = locks.get(key);
    if (lock === undefined) return;
    locks.delete(key);
    lock.reservation?.release();
    this.count.add(lock.reservation?.user, -1);
    this.onChange(lock.group, lock.queue, undefined);
  }

  private isExpired(lock: Lock | undefined): boolean {
    return lock !== undefined && this.clock.monotonicMs() - lock.renewedMs > LOCK_LIVES_MS;
  }

  /** @returns how many more locks may be removed */
  private forgetOld(locks: GroupLocks, left = REMOVALS_PER_REQUEST): number {
    for (const [key, lock] of locks) {
      if (left === 0 || !this.isExpired(lock)) break;
      this.drop(locks, key);
      left--;
    }
    return left;
  }

  /** Evicts groups without locks, stopping at the first group that has one. */
  private forgetGroups(): void {
    let left = REMOVALS_PER_REQUEST;
    for (const [group, locks] of this.groups) {
      left = this.forgetOld(locks, left);
      if (locks.size > 0) return;
      this.groups.delete(group);
    }
  }
}

const keyOf = (queue: MessageQueue): string => `${queue.topic}@${queue.brokerName}@${queue.queueId}`;
