import type { Ack } from '../records/ack';
import { pointKey, reviveTime, type CheckPoint } from '../records/check-point';
import type { InFlightBatch } from './in-flight-batches';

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
/** A consumer can make all of its checkpoints expire at once. */
const MAX_PER_FLUSH = 10_000;

/**
 * Buffers checkpoints when `enablePopBufferMerge` is set. A checkpoint that is fully acked while buffered is never
 * written. A failover loses the buffer, but the messages are redelivered because their offsets were not committed.
 * Pure.
 * @source PopBufferMergeService
 */
export class CheckpointBuffer {
  private readonly points = new Map<string, Buffered>();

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
    this.points.set(pointKey(point), { point, reviveQueueId, inFlightBatch, acked: [] });
  }

  /** @returns false if the checkpoint is not buffered, so the ack must be written to the log */
  ack(ack: Ack): boolean {
    if (this.points.size === 0) return false;
    const key = pointKey(ack);
    const buffered = this.points.get(key);
    if (buffered === undefined) return false;
    const { point, acked, inFlightBatch } = buffered;
    for (const offset of ack.offsets) if (point.offsets.includes(offset) && !acked.includes(offset)) acked.push(offset);
    if (acked.length === point.offsets.length) {
      inFlightBatch.logEnd = 0;
      this.points.delete(key);
    }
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
    for (const [key, { point, reviveQueueId, inFlightBatch, acked }] of this.points) {
      const isOld = Math.abs(nowMs - point.popTime) >= popCkStayBufferTime || !enablePopBufferMerge;
      if (!isOld && reviveTime(point) - nowMs >= popCkStayBufferTimeOut) continue;
      if (++count > MAX_PER_FLUSH) return;
      const logEnd = store(point, reviveQueueId, acked);
      this.points.delete(key);
      // A rejected checkpoint moves to the end, so that it does not block the others.
      if (logEnd === undefined) return void this.points.set(key, { point, reviveQueueId, inFlightBatch, acked });
      inFlightBatch.logEnd = logEnd;
    }
  }

  clear(): void {
    this.points.clear();
  }

  /** Removes the messages from a queue offset on from the affected checkpoints. */
  forgetFrom(isAffected: (point: CheckPoint) => boolean, from: number): void {
    const isKept = (offset: number): boolean => offset < from;
    for (const [key, buffered] of this.points) {
      if (!isAffected(buffered.point)) continue;
      const point = { ...buffered.point, offsets: buffered.point.offsets.filter(isKept) };
      this.points.set(key, { ...buffered, point, acked: buffered.acked.filter(isKept) });
    }
    this.forget((point) => point.offsets.length === 0);
  }

  forget(isAffected: (point: CheckPoint) => boolean): void {
    for (const [key, { point, inFlightBatch }] of this.points) {
      if (!isAffected(point)) continue;
      inFlightBatch.logEnd = 0;
      this.points.delete(key);
    }
  }
}
