import { RETRY_PREFIX } from '@batonmq/message';
import { Requests, type SubscriptionData } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { succeeded } from '../errors';
import { decodeLazily, type Buffered } from '../message/buffered';
import type { Session } from '../session/session';
import type { MessageQueue } from './message-queue';
import type { ConsumerOptions } from './options';
import type { ProcessQueue } from './process-queue';
import { tagMatcher } from './tag-matcher';

/** Bits of PullSysFlag. */
const COMMIT = 1;
const SUSPEND = 2;
const SUBSCRIPTION = 4;
const SUSPEND_MS = 15_000;
/** Response codes other than SUCCESS that carry nextBeginOffset. */
const NO_MESSAGE_CODES = new Set<number>([
  ResponseCode.PULL_NOT_FOUND,
  ResponseCode.PULL_RETRY_IMMEDIATELY,
  ResponseCode.PULL_OFFSET_MOVED,
]);

export interface PullResult {
  /** Decompressed one by one during the iteration. */
  readonly messages: Iterable<Buffered>;
  readonly nextOffset: number;
  /** The queue has messages from `nextOffset` on. */
  readonly hasMore: boolean;
  /** The requested offset is outside the queue, or was reset. */
  readonly offsetMoved: boolean;
  /** The queue has the requested offset, or ends there. Only a reset moves such an offset. */
  readonly isInRange: boolean;
}

/** The requests that read one queue. */
export class PullRequests {
  private readonly matches: ReturnType<typeof tagMatcher>;

  constructor(
    private readonly session: Session,
    private readonly options: ConsumerOptions<unknown>,
    private readonly queue: MessageQueue,
    private readonly subscription: SubscriptionData,
  ) {
    this.matches = tagMatcher(subscription);
  }

  /** Pulls from `nextOffset`, and commits `commitOffset` unless offsets are local. */
  async pull(address: string, processQueue: ProcessQueue, isLongPoll: boolean, room: number): Promise<PullResult> {
    const { session, options, queue, subscription } = this;
    const { nextOffset: queueOffset, commitOffset } = processQueue;

    const request = Requests.PullMessage.request({
      consumerGroup: options.group,
      topic: queue.topic,
      queueId: queue.queueId,
      bname: queue.brokerName,
      queueOffset,
      maxMsgNums: Math.min(room, options.pullBatchSize ?? 32),
      sysFlag: (options.broadcast ? 0 : COMMIT) | (isLongPoll ? SUSPEND : 0) | SUBSCRIPTION,
      commitOffset,
      suspendTimeoutMillis: SUSPEND_MS,
      subscription: subscription.subString,
      subVersion: subscription.subVersion,
      expressionType: subscription.expressionType,
    });

    const response = await session.invoke(address, request, SUSPEND_MS * 2);
    if (!NO_MESSAGE_CODES.has(response.code)) succeeded(response, Requests.PullMessage.name);
    const header = Requests.PullMessage.response.header.of(response);
    const { nextBeginOffset, minOffset, maxOffset, offsetDelta = 0 } = header;
    return {
      messages: this.messagesOf(response.body, queueOffset, offsetDelta),
      nextOffset: nextBeginOffset,
      hasMore: nextBeginOffset < maxOffset,
      offsetMoved: response.code === ResponseCode.PULL_OFFSET_MOVED,
      isInRange: minOffset <= queueOffset && queueOffset <= maxOffset,
    };
  }

  /** The position of a group without a committed offset. */
  async startOffset(address: string): Promise<number> {
    const { topic, queueId, brokerName: bname } = this.queue;
    const from = topic.startsWith(RETRY_PREFIX) ? 'first' : (this.options.from ?? 'first');
    // `last` is the end as of the consumer's creation, so that nothing sent since then is skipped, even in a new queue.
    const timestamp = typeof from === 'string' ? this.subscription.subVersion : from.getTime();
    const { header } = await (from === 'first'
      ? this.session.call(address, Requests.GetMinOffset, { topic, queueId, bname })
      : this.session.call(address, Requests.SearchOffsetByTimestamp, { topic, queueId, bname, timestamp }));
    return Math.max(0, header.offset);
  }

  private *messagesOf(body: Buffer | undefined, fromOffset: number, offsetDelta: number): Generator<Buffered, void> {
    for (const message of decodeLazily(body, this.queue.brokerName, this.session.host.compression)) {
      if (!message || this.matches?.(message) === false) continue;
      // Records of a static topic hold physical offsets, but commits need logical ones.
      const queueOffset = message.queueOffset + offsetDelta;
      // A pull that starts inside an inner batch returns the whole batch.
      if (queueOffset >= fromOffset) yield offsetDelta === 0 ? message : { ...message, queueOffset };
    }
  }
}
