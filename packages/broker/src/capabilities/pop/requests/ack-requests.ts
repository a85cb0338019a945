import { Requests, parsePopHandle, ORDERED, markedTopic, type PopHandle, type BatchAck } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Response } from '@batonmq/remoting';
import type { Tenants } from '../../../core/limits/tenants';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import type { OrderedQueues } from '../ordered/ordered-queues';
import type { RequestValidator } from './request-validator';

export interface AckDeps {
  readonly clock: { wallMs(): number };
  readonly tenants: Pick<Tenants, 'userOf'>;
  readonly validator: RequestValidator;
  /** Used instead of the name in a handle, which is client text and, for static topics, not a real broker. */
  readonly brokerName: string;
  readonly points: CheckpointWriter;
  readonly ordered: OrderedQueues;
  /** Called when an ordered queue unblocks. */
  readonly freed: (topic: string, group: string, queueId: number) => void;
  /** Resolves with the response once the log is stored and replicated up to `logEnd`. */
  readonly whenSafe: (logEnd: number) => Promise<Response>;
}

/** A handle further in the future comes from a different clock, or is forged. */
const MAX_AHEAD_MS = 1000;

const DONE: Response = { code: ResponseCode.SUCCESS };

/**
 * Handles acks and invisible time changes for popped messages.
 * @source AckMessageProcessor, ChangeInvisibleTimeProcessor
 */
export class AckRequests {
  constructor(private readonly deps: AckDeps) {}

  /** ACK_MESSAGE */
  readonly ack = ({ header }: Incoming<typeof Requests.AckMessage>): Response | Promise<Response> => {
    const { topic, consumerGroup: group, queueId, offset, extraInfo } = header;
    this.deps.validator.requireMaster();
    this.deps.validator.validateNames(topic, group);
    this.deps.validator.validateOffset(topic, queueId, offset, 0);
    const handle = this.handleOf(extraInfo);
    const end =
      handle.reviveQueueId === ORDERED
        ? this.ackOrdered(topic, group, queueId, [offset], handle.popTime)
        : this.store(topic, group, queueId, handle, [offset]);
    return end === 0 ? DONE : this.deps.whenSafe(end);
  };

  /** BATCH_ACK_MESSAGE. Offsets that are no longer in the queue are ignored. */
  readonly batchAck = ({
    header,
    body,
    reply,
  }: Incoming<typeof Requests.BatchAckMessage>): Response | Promise<Response> => {
    const { acks } = body;
    this.deps.validator.requireMaster();
    if (acks.length === 0) return { code: ResponseCode.NO_MESSAGE, remark: 'nothing to acknowledge' };
    let end = 0;
    let count = 0;
    let failure: unknown;
    for (const ack of acks) {
      try {
        const stored = this.ackBatch(ack);
        end = Math.max(end, stored.end);
        count += stored.count;
      } catch (error) {
        failure ??= error;
      }
    }
    if (failure !== undefined) throw failure;
    const success = header.wantsCount ? reply({ count }) : DONE;
    return end === 0 ? success : this.confirmed(end, success);
  };

  /** @returns the log end offset that the response must wait for, and the number of acknowledged offsets */
  private ackBatch(ack: BatchAck): { end: number; count: number } {
    const { group, queueId, reviveQueueId, popTime } = ack;
    const topic = markedTopic(ack.topic, group, ack.retry);
    this.deps.validator.validateNames(topic, group);
    const { min, max } = this.deps.validator.bounds(topic, queueId);
    const offsets = ack.offsets.filter((offset) => offset >= min && offset <= max);
    const count = offsets.length;
    if (reviveQueueId === ORDERED) return { end: this.ackOrdered(topic, group, queueId, offsets, popTime), count };
    if (count === 0 || !this.deps.validator.hasReviveQueue(reviveQueueId)) return { end: 0, count: 0 };
    return { end: this.store(topic, group, queueId, ack, offsets), count };
  }

  /** CHANGE_MESSAGE_INVISIBLETIME. The message gets a new checkpoint, so its receipt handle changes. */
  readonly changeInvisibleTime = ({
    header,
    request,
  }: Incoming<typeof Requests.ChangeMessageInvisibleTime>): Response | Promise<Response> => {
    const { topic, consumerGroup: group, queueId, offset, extraInfo, invisibleTime, suspend } = header;
    const { validator, clock, ordered, points, tenants } = this.deps;
    validator.requireMaster();
    validator.validateNames(topic, group);
    validator.validateOffset(topic, queueId, offset, -1);

    const handle = this.handleOf(extraInfo);
    const now = clock.wallMs();
    if (handle.reviveQueueId === ORDERED) {
      const { popTime } = handle;
      ordered.hide(topic, group, queueId, offset, popTime, now + invisibleTime, now, suspend);
      // A suspended pop would sleep until the old invisible time ends. Wake it, because the new time may be earlier.
      this.deps.freed(topic, group, queueId);
      return this.confirmed(ordered.logEnd, changed(popTime, Math.max(0, now + invisibleTime - popTime), ORDERED));
    }

    const { brokerName, reviveQueueId } = handle;
    // The pop time is part of a checkpoint's id. If this request arrives in the same millisecond as the pop, both
    // checkpoints would have the same id. The ack of the old checkpoint would then end the new one too, and the message
    // would never be redelivered.
    const popTime = now <= handle.popTime && handle.popTime - now < MAX_AHEAD_MS ? handle.popTime + 1 : now;
    const user = tenants.userOf(request);
    const id = { topic, group, queueId, startOffset: offset, popTime, brokerName };
    const longer = { ...handle, startOffset: offset, popTime, invisibleTime, queueId, queueOffset: offset };
    const end = points.putRenewal(
      { ...id, invisibleTime, offsets: [offset], rePutTimes: 0, suspend, user },
      longer,
      handle.popTime,
    );
    if (typeof end === 'string') throw new RequestRejected(ResponseCode.SYSTEM_ERROR, end);

    // If this ack fails, the message is also redelivered at its original revive time.
    const behind = points.ack(
      { topic, group, queueId, ...pointOf(handle), offsets: [offset] },
      reviveQueueId,
      handle.popTime + handle.invisibleTime,
    );
    return this.confirmed(
      typeof behind === 'string' ? end : Math.max(end, behind),
      changed(popTime, invisibleTime, reviveQueueId),
    );
  };

  private async confirmed(logEnd: number, success: Response): Promise<Response> {
    const response = await this.deps.whenSafe(logEnd);
    return response.code === ResponseCode.SUCCESS ? success : response;
  }

  /** @returns the log end offset that the response must wait for */
  private ackOrdered(
    topic: string,
    group: string,
    queueId: number,
    offsets: readonly number[],
    popTime: number,
  ): number {
    const { ordered, clock, freed } = this.deps;
    const unknown = ordered.ack(topic, group, queueId, offsets, popTime);
    if (ordered.blockedUntil(topic, group, queueId, clock.wallMs()) === undefined) freed(topic, group, queueId);
    if (unknown.length === 0) return ordered.logEnd;
    throw new RequestRejected(
      ResponseCode.MESSAGE_ILLEGAL,
      `offset is illegal: ${unknown[0]} is not in the popped batch`,
    );
  }

  private handleOf(extraInfo: string): PopHandle {
    const handle = parsePopHandle(extraInfo);
    if (handle !== undefined && this.deps.validator.hasReviveQueue(handle.reviveQueueId)) {
      return handle.brokerName === this.deps.brokerName ? handle : { ...handle, brokerName: this.deps.brokerName };
    }
    throw new RequestRejected(
      ResponseCode.INVALID_PARAMETER,
      `"${extraInfo.slice(0, 100)}" is not a valid receipt handle for this broker`,
    );
  }

  /** @returns the ack's log end offset; 0 if it was merged in the buffer */
  private store(
    topic: string,
    group: string,
    queueId: number,
    handle: Pick<PopHandle, 'startOffset' | 'popTime' | 'invisibleTime' | 'reviveQueueId'>,
    offsets: readonly number[],
  ): number {
    const { startOffset, popTime } = handle;
    const ack = { topic, group, queueId, startOffset, popTime, brokerName: this.deps.brokerName, offsets };
    const end = this.deps.points.ack(ack, handle.reviveQueueId, handle.popTime + handle.invisibleTime);
    if (typeof end === 'string') throw new RequestRejected(ResponseCode.SYSTEM_BUSY, end);
    return end;
  }
}

const pointOf = ({ startOffset, popTime, brokerName }: Pick<PopHandle, 'startOffset' | 'popTime' | 'brokerName'>) => ({
  startOffset,
  popTime,
  brokerName,
});

const changed = (popTime: number, invisibleTime: number, reviveQid: number): Response => ({
  code: ResponseCode.SUCCESS,
  header: Requests.ChangeMessageInvisibleTime.response.header.encode({ popTime, invisibleTime, reviveQid }),
});
