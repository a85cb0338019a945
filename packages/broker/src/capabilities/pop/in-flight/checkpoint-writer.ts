import type { MessageInput } from '@batonmq/broker-store';
import { formatPopHandle, renewalKey, type PopHandle } from '@batonmq/protocol';
import { MAX_CLOCK_SKEW_MS, aheadByMs } from '../../../state/countdown';
import type { UnackedMessages } from '../lag/unacked-messages';
import type { PopCounts } from '../pop-metrics';
import type { Ack } from '../records/ack';
import { reviveTime, type CheckPoint } from '../records/check-point';
import { ackMessage, pointMessage } from '../records/revive-message';
import type { CheckpointBuffer } from './checkpoint-buffer';
import type { InFlightBatches } from './in-flight-batches';

/**
 * Stores a message, through the timer if it is scheduled.
 * @returns its commit log end offset, or the reason for the failure
 */
export type PutRecord = (message: MessageInput) => number | string;

/** Records checkpoints and acks in the buffer or the log, so that unacked messages can be redelivered. */
export class CheckpointWriter {
  constructor(
    private readonly clock: { wallMs(): number },
    private readonly topic: string,
    private readonly inFlightBatches: InFlightBatches,
    private readonly buffer: CheckpointBuffer,
    private readonly put: PutRecord,
    private readonly counts: PopCounts,
    private readonly unacked: Pick<UnackedMessages, 'add' | 'remove' | 'renewalOf'>,
  ) {}

  /**
   * @param next offset of the first message after the batch
   * @returns the reason for a failure, in which case the messages must not be delivered
   */
  record(point: CheckPoint, reviveQueueId: number, next: number): string | undefined {
    const now = this.clock.wallMs();
    const { topic, group, queueId } = point;
    if (this.buffer.accepts(point, now)) {
      this.buffer.add(point, reviveQueueId, this.inFlightBatches.add(topic, group, queueId, next, Infinity));
      this.unacked.add(point);
      return undefined;
    }
    const end = this.putPoint(point, reviveQueueId);
    if (typeof end === 'string') return end;
    this.inFlightBatches.add(topic, group, queueId, next, end);
    return undefined;
  }

  putPoint(point: CheckPoint, reviveQueueId: number): number | string {
    const end = this.writePoint(point, reviveQueueId);
    if (typeof end === 'number') this.unacked.add(point);
    return end;
  }

  private writePoint(point: CheckPoint, reviveQueueId: number): number | string {
    const end = this.put(pointMessage(this.topic, reviveQueueId, point, this.clock.wallMs()));
    if (typeof end === 'number') this.counts.countStored('CK', point);
    return end;
  }

  /**
   * Writes the checkpoint for a changed invisible time, keyed so that the old handle can be resolved to the new one.
   *
   * A client that has lost the response repeats its request with the old handle, and will never acknowledge the
   * checkpoint of its first attempt. So a renewal also ends the one before it.
   * @param namedPopTime of the handle in the request, whose checkpoint the caller acknowledges
   */
  putRenewal(point: CheckPoint, handle: PopHandle, namedPopTime: number): number | string {
    const { topic, group, queueId, startOffset } = point;
    const before = this.unacked.renewalOf(point, startOffset);
    const message = pointMessage(this.topic, handle.reviveQueueId, point, this.clock.wallMs());
    const key = renewalKey(topic, group, queueId, startOffset);
    const end = this.put({
      ...message,
      properties: `${message.properties}KEYS\u0001${key}\u0002POP_CK\u0001${formatPopHandle(handle)}\u0002`,
    });
    if (typeof end === 'string') return end;

    this.unacked.add(point, true);
    if (before !== undefined && before.popTime !== namedPopTime && before.popTime !== point.popTime) {
      this.ack({ ...point, popTime: before.popTime }, handle.reviveQueueId, before.dueMs);
    }
    return end;
  }

  /**
   * @param dueMs the checkpoint's revive time
   * @returns the ack's log end offset, 0 if it was merged in the buffer, or the reason for the failure
   */
  ack(ack: Ack, reviveQueueId: number, dueMs: number): number | string {
    const end = this.buffer.ack(ack) ? 0 : this.putAck(ack, reviveQueueId, dueMs);
    if (typeof end === 'number') this.unacked.remove(ack, ack.offsets);
    return end;
  }

  private putAck(ack: Ack, reviveQueueId: number, dueMs: number): number | string {
    const now = this.clock.wallMs();
    const putFor = (atMs: number): number | string => this.put(ackMessage(this.topic, reviveQueueId, ack, atMs, now));
    let end = putFor(dueMs);
    // If the message was popped while the clock was ahead, the timer may reject the due time as too distant. Store the
    // ack with an earlier time then. `FutureCheckpoints` reads it from the timer topic, whatever its due time.
    if (typeof end === 'string' && aheadByMs(ack.popTime, now) > 0) end = putFor(now + MAX_CLOCK_SKEW_MS);
    if (typeof end === 'number') this.counts.countStored('ACK', ack);
    return end;
  }

  /** Writes expired buffered checkpoints. Called periodically. */
  flushExpired(): void {
    this.buffer.flushExpired(this.clock.wallMs(), (point, reviveQueueId, acked) => {
      const end = this.writePoint(point, reviveQueueId);
      if (typeof end === 'string' || acked.length === 0) return typeof end === 'string' ? undefined : end;
      const behind = this.putAck({ ...point, offsets: acked }, reviveQueueId, reviveTime(point));
      // Losing the acks only causes a redelivery, so the checkpoint is not written again.
      return typeof behind === 'string' ? end : behind;
    });
  }
}
