import { ChurnMap } from '@batonmq/host/internals';
import type { Ack } from '../records/ack';
import { pointKey, reviveTime, type CheckPoint } from '../records/check-point';
import { keyOf, type InFlightBatch } from './in-flight-batches';

export interface BufferLimits {
  readonly enablePopBufferMerge: boolean;
  /** How long a checkpoint stays buffered, in ms. */
  readonly popCkStayBufferTime: number;
  /** A checkpoint is written at the latest this many ms before its revive time. */
  readonly popCkStayBufferTimeOut: number;
  /** Maximum number of buffered checkpoints. */
  readonly popCkMaxBufferSize: number;
}

interface Buffered {
  readonly point: CheckPoint;
  readonly reviveQueueId: number;
  readonly inFlightBatch: InFlightBatch;
  readonly acked: number[];
}

/** A checkpoint that would stay buffered for less than this is written immediately. */
const MARGIN_MS = 1500;
/** A consumer can make all its checkpoints expire at once, and writing them in one call would block the event loop. */
const MAX_PER_FLUSH = 10_000;

/**
 * Buffers checkpoints when `enablePopBufferMerge` is set. A checkpoint that is fully acked while buffered is never
 * written. A failover loses the buffer, but the messages are redelivered because their offsets were not committed.
 * Pure.
 * @source PopBufferMergeService
 */
export class CheckpointBuffer {
  private readonly points = new Map<string, Buffered>();
  /**
   * The keys of `points` for each queue (see `keyOf`). One offset reset can affect 65,536 queues, and without this
   * index each of them would scan the whole buffer.
   */
  private readonly byQueue = new ChurnMap<string, Set<string>>();

  constructor(private readonly limits: () => BufferLimits) {}

  get size(): number {
    return this.points.size;
  }

  /** Whether the checkpoint can be buffered. Call before `add`. */
  accepts(point: CheckPoint, nowMs: number): boolean {
    const { enablePopBufferMerge, popCkStayBufferTimeOut, popCkMaxBufferSize } = this.limits();
    return (
      enablePopBufferMerge &&
      this.points.size < popCkMaxBufferSize &&
      reviveTime(point) - nowMs >= popCkStayBufferTimeOut + MARGIN_MS &&
      !this.points.has(pointKey(point))
    );
  }

  add(point: CheckPoint, reviveQueueId: number, inFlightBatch: InFlightBatch): void {
    const key = pointKey(point);
    const queue = keyOf(point.topic, point.group, point.queueId);
    this.points.set(key, { point, reviveQueueId, inFlightBatch, acked: [] });
    this.byQueue.set(queue, (this.byQueue.get(queue) ?? new Set<string>()).add(key));
  }

  /** @param logEnd of the checkpoint's record; 0 if it needs none */
  private remove(key: string, { point, inFlightBatch }: Buffered, logEnd = 0): void {
    const queue = keyOf(point.topic, point.group, point.queueId);
    const keys = this.byQueue.get(queue);
    inFlightBatch.logEnd = logEnd;
    this.points.delete(key);
    if (keys?.delete(key) && keys.size === 0) this.byQueue.delete(queue);
  }

  /** @returns false if the checkpoint is not buffered, so the ack must be written to the log */
  ack(ack: Ack): boolean {
    if (this.points.size === 0) return false;
    const key = pointKey(ack);
    const buffered = this.points.get(key);
    if (buffered === undefined) return false;
    const { point, acked } = buffered;
    for (const offset of ack.offsets) if (point.offsets.includes(offset) && !acked.includes(offset)) acked.push(offset);
    if (acked.length === point.offsets.length) this.remove(key, buffered);
    return true;
  }

  /**
   * Writes the checkpoints whose buffer time has expired.
   * @param store appends a checkpoint and its acks; returns the log end offset, or undefined to retry on the next call
   */
  flushExpired(
    nowMs: number,
    store: (point: CheckPoint, reviveQueueId: number, acked: readonly number[]) => number | undefined,
  ): void {
    const { popCkStayBufferTime, popCkStayBufferTimeOut, enablePopBufferMerge } = this.limits();
    let count = 0;
    for (const [key, buffered] of this.points) {
      const { point, reviveQueueId, acked } = buffered;
      const isOld = Math.abs(nowMs - point.popTime) >= popCkStayBufferTime || !enablePopBufferMerge;
      if (!isOld && reviveTime(point) - nowMs >= popCkStayBufferTimeOut) continue;
      if (++count > MAX_PER_FLUSH) return;
      const logEnd = store(point, reviveQueueId, acked);
      this.points.delete(key);
      // A rejected checkpoint moves to the end, so that it does not block the others.
      if (logEnd === undefined) return void this.points.set(key, buffered);
      this.remove(key, buffered, logEnd);
    }
  }

  clear(): void {
    this.points.clear();
    this.byQueue.clear();
  }

  /**
   * Removes the messages at or after the queue offset `from` from the buffered checkpoints of one queue.
   * @param queue see `keyOf`
   */
  forgetFrom(queue: string, from: number): void {
    const isKept = (offset: number): boolean => offset < from;
    for (const key of this.byQueue.get(queue) ?? []) {
      const buffered = this.points.get(key) as Buffered;
      const point = { ...buffered.point, offsets: buffered.point.offsets.filter(isKept) };
      if (point.offsets.length === 0) this.remove(key, buffered);
      else this.points.set(key, { ...buffered, point, acked: buffered.acked.filter(isKept) });
    }
  }

  forget(isAffected: (point: CheckPoint) => boolean): void {
    for (const [key, buffered] of this.points) if (isAffected(buffered.point)) this.remove(key, buffered);
  }
}
