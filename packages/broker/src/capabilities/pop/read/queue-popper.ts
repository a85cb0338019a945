import type { MessageStore } from '@batonmq/broker-store';
import type { GetResult } from '@batonmq/broker-store/internals';
import { readdressed, withMoreProperties } from '@batonmq/message';
import { formatPopHandle, retryMark } from '@batonmq/protocol';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import type { InFlightBatches, GroupOffsets } from '../in-flight/in-flight-batches';
import type { InheritedInFlight } from '../in-flight/inherited-in-flight';
import type { OrderedQueues } from '../ordered/ordered-queues';
import type { CheckPoint } from '../records/check-point';
import type { RetryTopics } from '../revive/retry-topics';
import type { MessagesRead } from './message-reader';
import { recordsOf, type PopCall, type PopAccumulator } from './pop-accumulator';

export interface QueuePopperDeps {
  readonly store: Pick<MessageStore, 'getMessages' | 'minOffsetInQueue' | 'maxOffsetInQueue'>;
  readonly isCold: MessageStore['isCold'];
  readonly offsets: GroupOffsets;
  readonly inFlightBatches: InFlightBatches;
  readonly out: Pick<InheritedInFlight, 'filter' | 'begin'>;
  readonly points: CheckpointWriter;
  readonly ordered: OrderedQueues;
  readonly retryTopics: RetryTopics;
  readonly brokerName: string;
  /** Replicates the first offsets of a group that starts at the end of its queues. */
  readonly recordStarts: (starts: PopAccumulator['starts']) => void;
}

export interface QueuePopperSettings {
  /** Return retry messages under the retry topic's name. */
  readonly popResponseReturnActualRetryTopic: boolean;
  readonly initPopOffsetByCheckMsgInMem: boolean;
}

/** Leaves room for the header within the maximum frame size. */
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

/**
 * Pops messages from one queue for one group.
 * @source PopMessageProcessor.popMsgFromQueue
 */
export class QueuePopper {
  constructor(
    private readonly deps: QueuePopperDeps,
    private readonly settings: () => QueuePopperSettings,
  ) {}

  take(call: PopCall, topic: string, queueId: number, popped: PopAccumulator): void {
    const { inFlightBatches, ordered, store } = this.deps;
    const { group } = call;
    if (call.order) {
      const until = ordered.blockedUntil(topic, group, queueId, call.popTime, call.attemptId);
      if (until !== undefined) {
        popped.blockedUntil = Math.min(popped.blockedUntil, until);
        return;
      }
    }

    // Create no consumer offset for an empty retry queue. Another group that shares the retry topic can give it many
    // queues, and each offset would count against this user's limit.
    if (topic !== call.topic && queueId > 0 && store.maxOffsetInQueue(topic, queueId) === 0) return;
    const from = inFlightBatches.next(topic, group, queueId) ?? this.begin(call, topic, queueId, popped);

    if (
      popped.count >= call.maxCount ||
      popped.bytes >= MAX_RESPONSE_BYTES ||
      popped.isSpent ||
      popped.isLoading ||
      popped.rejection !== undefined ||
      inFlightBatches.isFull(topic, group, queueId)
    ) {
      popped.rest += Math.max(0, store.maxOffsetInQueue(topic, queueId) - from);
      return;
    }

    const { result, start } = this.read(call, topic, queueId, from, popped);
    popped.skippedBytes += result.skippedBytes ?? 0;
    if (result.count > 0) {
      this.deliver(call, topic, queueId, start, result, popped);
    } else if (result.nextBeginOffset > start) {
      this.advance(call, topic, queueId, result.nextBeginOffset);
      popped.hasUnscanned ||= result.nextBeginOffset < result.maxOffset;
    }
    popped.rest += Math.max(0, result.maxOffset - result.nextBeginOffset);
  }

  /**
   * Writes the start offsets that this pop has chosen to the log. Call it after the last `take` of a pop. Each such
   * record makes every replica save all offsets of the group, so the starts of all queues share one record.
   */
  recordStarts({ starts }: PopAccumulator): void {
    if (starts.length > 0) this.deps.recordStarts(starts.splice(0));
  }

  /** Returns the offset of the group's next pop, without initializing it. */
  position(topic: string, group: string, queueId: number): number {
    return this.deps.inFlightBatches.next(topic, group, queueId) ?? this.deps.store.minOffsetInQueue(topic, queueId);
  }

  private read(
    call: PopCall,
    topic: string,
    queueId: number,
    from: number,
    popped: PopAccumulator,
  ): { result: GetResult; start: number } {
    const { store, out, retryTopics } = this.deps;
    const count = call.maxCount - popped.count;
    const room = MAX_RESPONSE_BYTES - popped.bytes;
    const get = (at: number): GetResult => {
      const filter = call.order ? call.filter : out.filter(topic, call.group, queueId, at, call.filter);
      return store.getMessages(topic, queueId, at, count, room, retryTopics.filter(topic, call.group, filter));
    };
    const result = get(from);
    const isLost = ['OFFSET_TOO_SMALL', 'OFFSET_OVERFLOW_BADLY', 'OFFSET_FOUND_NULL'].includes(result.status);
    if (!isLost) return { result, start: from };
    const start = result.nextBeginOffset;
    this.advance(call, topic, queueId, start);
    return { result: get(start), start };
  }

  private deliver(
    call: PopCall,
    topic: string,
    queueId: number,
    start: number,
    result: MessagesRead,
    popped: PopAccumulator,
  ): void {
    const { group, popTime, invisibleTime } = call;
    const { brokerName, points, ordered } = this.deps;
    const offsets = result.chunks.flatMap((bytes) => [...recordsOf(bytes)].map(({ queueOffset }) => queueOffset));
    const mark = retryMark(topic);

    this.recordStarts(popped);
    if (call.order) {
      call.chargeLock(queueId, offsets.length);
      const batch = ordered.give(topic, group, queueId, call.attemptId, popTime, invisibleTime, offsets);
      popped.locked.push(queueId);
      popped.info.addCounts(mark, queueId, batch.counts, batch.leastCount);
    } else {
      const point: CheckPoint = {
        topic,
        group,
        queueId,
        startOffset: start,
        popTime,
        brokerName,
        invisibleTime,
        offsets,
        rePutTimes: 0,
        user: call.user,
      };

      const rejection = points.record(point, call.reviveQueueId, result.nextBeginOffset);
      if (rejection !== undefined) {
        popped.rejection = rejection;
        return;
      }
    }

    popped.info.add(mark, queueId, start, offsets);
    popped.count += result.count;
    popped.bytes += result.bytes;
    const asTheyAre = mark === '0' || this.settings().popResponseReturnActualRetryTopic;
    if (asTheyAre) popped.messages.push(...result.chunks);
    else for (const bytes of result.chunks) this.addRetryMessages(call, bytes, start, mark, popped);
  }

  /** Rewrites retry messages to carry the original topic and their receipt handle. */
  private addRetryMessages(
    call: PopCall,
    bytes: Buffer,
    startOffset: number,
    retry: '1' | '2' | '0',
    popped: PopAccumulator,
  ): void {
    const { popTime, invisibleTime, reviveQueueId } = call;
    const { brokerName } = this.deps;
    for (const { at, size, queueOffset } of recordsOf(bytes)) {
      const record = bytes.subarray(at, at + size);
      const queueId = record.readInt32BE(12);
      const place = { startOffset, popTime, invisibleTime, reviveQueueId, retry, brokerName, queueId, queueOffset };
      const marked = withMoreProperties(record, `POP_CK\u0001${formatPopHandle(place)}\u0002`);
      // If the property does not fit, the message keeps the retry topic and the client builds the handle.
      popped.messages.push(marked === undefined ? record : readdressed(marked, call.topic, queueId));
    }
  }

  /** Moves the group past filtered or missing messages, but not before the batches in flight are committed. */
  private advance(call: PopCall, topic: string, queueId: number, next: number): void {
    const { inFlightBatches, offsets } = this.deps;
    if (call.order) offsets.commit(topic, call.group, queueId, next);
    else inFlightBatches.add(topic, call.group, queueId, next, 0);
  }

  /**
   * Initializes a group's offset to the first or last message. A queue with only recent messages starts at the first.
   */
  private begin(call: PopCall, topic: string, queueId: number, popped: PopAccumulator): number {
    const { store, offsets, out } = this.deps;
    const first = store.minOffsetInQueue(topic, queueId);
    let offset = retryMark(topic) === '0' ? first : this.deps.retryTopics.initialOffset(topic, call.group, queueId);
    if (call.begin === 'last' && retryMark(topic) === '0' && !this.isRecent(topic, queueId, first)) {
      offset = out.begin(topic, call.group, queueId) ?? Math.max(0, store.maxOffsetInQueue(topic, queueId) - 1);
    }
    call.chargeOffset(topic, queueId);
    offsets.commit(topic, call.group, queueId, offset);
    if (call.begin === 'last' && retryMark(topic) === '0') {
      popped.starts.push({ topic, group: call.group, queueId, offset });
    }
    return offset;
  }

  private isRecent(topic: string, queueId: number, first: number): boolean {
    return this.settings().initPopOffsetByCheckMsgInMem && first <= 0 && !this.deps.isCold(topic, queueId, 0);
  }
}
