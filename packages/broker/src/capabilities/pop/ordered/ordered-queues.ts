import type { Clock } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { Now } from '../../../state/state-machine';
import type { Affected, GroupQueue } from '../history';
import { keyOf, type GroupOffsets } from '../in-flight/in-flight-batches';
import { OrderedBatch } from './ordered-batch';

export interface LockedQueue extends GroupQueue {
  readonly batch: OrderedBatch;
}

/** Carries the batches across restarts and failovers. */
export interface BatchLog {
  /** @returns the log end offset of the record, or why it was not stored */
  append(queue: GroupQueue, batch: OrderedBatch | undefined): number | string;
  /** The batches left by earlier masters; undefined until the log has been read. */
  inherited(): readonly LockedQueue[] | undefined;
}

/** How long a pop waits before it checks again whether the locks are restored. */
const RESTORE_POLL_MS = 20;

/** The master's FIFO locks: one in-flight batch per group and queue. Each change is logged before it takes effect. */
export class OrderedQueues {
  /** Responses must wait until the log is replicated up to this offset. */
  logEnd = 0;
  private readonly queues = new ChurnMap<string, LockedQueue>();
  private isRestored = false;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly offsets: GroupOffsets,
    private readonly log: BatchLog,
  ) {}

  /** Takes over the locks of earlier masters, once. @returns false if they are not known yet */
  restore(): boolean {
    const inherited = this.isRestored ? [] : this.log.inherited();
    if (inherited === undefined) return false;
    for (const queue of inherited) {
      const { topic, group, queueId, batch } = queue;
      // Consumer offsets are replicated separately from the locks, so either may know of acks that the other lacks.
      // Take the later position of the two, so that no acknowledged message is delivered again.
      const committed = this.offsets.query(topic, group, queueId) ?? -1;
      for (const offset of batch.offsets) if (offset < committed) batch.ack(offset, batch.popTime);
      if (committed < batch.next) this.offsets.commit(topic, group, queueId, batch.next);
      if (batch.next < batch.end) this.queues.set(keyOf(topic, group, queueId), queue);
    }
    this.isRestored = true;
    return true;
  }

  /** @returns when the queue can be popped again, in epoch ms; undefined if it can be now */
  blockedUntil(topic: string, group: string, queueId: number, nowMs: number, attemptId?: string): number | undefined {
    if (!this.restore()) return nowMs + RESTORE_POLL_MS;
    return this.get(topic, group, queueId)?.blockedUntil(this.at(nowMs), attemptId);
  }

  /** Locks the queue. @throws RequestRejected SYSTEM_BUSY if the change cannot be logged, as do `ack` and `hide` */
  give(
    topic: string,
    group: string,
    queueId: number,
    attemptId: string | undefined,
    popTime: number,
    invisibleTime: number,
    offsets: readonly number[],
  ): OrderedBatch {
    const former = this.get(topic, group, queueId);
    const batch = OrderedBatch.after(former, attemptId, this.at(popTime), invisibleTime, offsets);
    this.set({ topic, group, queueId, batch });
    return batch;
  }

  /**
   * Advances the consumer offset to the first unacked message. Acks of an earlier batch are ignored.
   * @returns the offsets that are not in the batch
   */
  ack(topic: string, group: string, queueId: number, offsets: readonly number[], popTime: number): number[] {
    const batch = this.get(topic, group, queueId)?.copy();
    if (batch?.popTime !== popTime) return [];
    const { next } = batch;
    const current = offsets.filter((offset) => offset >= next);
    const unknown = current.filter((offset) => batch.ack(offset, popTime).kind === 'unknown');
    if (unknown.length < current.length) this.set({ topic, group, queueId, batch });
    return unknown;
  }

  /** Changes the invisible time of a message; see {@link OrderedBatch.hide}. */
  hide(
    topic: string,
    group: string,
    queueId: number,
    offset: number,
    popTime: number,
    untilMs: number,
    nowMs: number,
    suspend = false,
  ): void {
    const batch = this.get(topic, group, queueId)?.copy();
    if (batch === undefined) return;
    batch.hide(offset, popTime, untilMs, this.at(nowMs), suspend);
    this.set({ topic, group, queueId, batch });
  }

  /** Unlocks a queue whose batch was not sent to the consumer. */
  withdraw(topic: string, group: string, queueId: number, popTime: number): void {
    const queue = this.queues.get(keyOf(topic, group, queueId));
    if (queue?.batch.popTime !== popTime) return;
    for (const offset of queue.batch.offsets) queue.batch.hide(offset, popTime, 0, this.at(popTime), true);
    // A failure to log this is harmless: the next master would keep the queue locked until the invisible time ends.
    this.log.append(queue, queue.batch);
  }

  /** @param key see `keyOf` */
  forgetQueue(key: string): void {
    this.queues.delete(key);
  }

  forget(isAffected: Affected): void {
    for (const [key, queue] of this.queues) if (isAffected(queue)) this.queues.delete(key);
  }

  clear(): void {
    this.queues.clear();
    this.isRestored = false;
    this.logEnd = 0;
  }

  /** @param wallMs the request's reading of the wall clock */
  private at(wallMs: number): Now {
    return { wallMs, monotonicMs: this.clock.monotonicMs() };
  }

  private get(topic: string, group: string, queueId: number): OrderedBatch | undefined {
    if (!this.restore()) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, 'the FIFO locks are being restored; retry');
    }
    const key = keyOf(topic, group, queueId);
    const queue = this.queues.get(key);
    if (queue === undefined || this.offsets.query(topic, group, queueId) === queue.batch.next) return queue?.batch;
    // The consumer offset was moved without a reset, for example by UPDATE_CONSUMER_OFFSET. Drop the lock, or a late
    // ack of its batch would overwrite the new offset.
    this.queues.delete(key);
    this.log.append(queue, undefined);
    return undefined;
  }

  private set(queue: LockedQueue): void {
    const { topic, group, queueId, batch } = queue;
    const end = this.log.append(queue, batch);
    if (typeof end === 'string') throw new RequestRejected(ResponseCode.SYSTEM_BUSY, end);
    this.logEnd = end;
    if (batch.next < batch.end) this.queues.set(keyOf(topic, group, queueId), queue);
    else this.queues.delete(keyOf(topic, group, queueId));
    this.offsets.commit(topic, group, queueId, batch.next);
  }
}
