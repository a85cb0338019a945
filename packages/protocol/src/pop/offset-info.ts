import type { ReceivedMessage } from '@batonmq/message';
import { formatPopHandle, parsePopHandle } from './handle';
import { ownAttempts, retryMark, type RetryMark } from './retry-topic';

/**
 * Builds the offset fields of a pop response header, with at most one entry per queue (broker.md 14.2):
 *
 *     startOffsetInfo   mark queueId startOffset;…
 *     msgOffsetInfo     mark queueId offset,offset,…;…
 *     orderCountInfo    mark queueId times;mark qo<queueId>%<offset> times;…
 *
 * @source ExtraInfoUtil
 */
export class OffsetInfo {
  startOffsets = '';
  messageOffsets = '';
  /** Previous delivery counts of ordered messages. */
  orderCounts = '';

  /**
   * Appends the messages popped from one queue. Offsets are queue offsets, not bytes.
   * @param mark whether the queue belongs to the topic or to one of its retry topics
   * @param startOffset where the batch starts
   * @param offsets of the returned messages
   */
  add(mark: RetryMark, queueId: number, startOffset: number, offsets: readonly number[]): void {
    this.startOffsets = joined(this.startOffsets, `${mark} ${queueId} ${startOffset}`);
    this.messageOffsets = joined(this.messageOffsets, `${mark} ${queueId} ${offsets.join(',')}`);
  }

  /**
   * @param counts previous deliveries, by queue offset
   * @param least minimum over all messages, which old clients read
   */
  addCounts(mark: RetryMark, queueId: number, counts: ReadonlyMap<number, number>, least: number): void {
    for (const [offset, times] of counts) {
      this.orderCounts = joined(this.orderCounts, `${mark} qo${queueId}%${offset} ${times}`);
    }
    this.orderCounts = joined(this.orderCounts, `${mark} ${queueId} ${least}`);
  }
}

const joined = (text: string, entry: string): string => (text === '' ? entry : `${text};${entry}`);

/** The pop response header fields from which handles are built; see `PopHandle` for units. */
export interface PopResponse {
  readonly popTime: number;
  readonly invisibleTime: number;
  readonly reviveQid: number;
  readonly startOffsetInfo?: string | undefined;
  readonly orderCountInfo?: string | undefined;
}

/** A popped message with its receipt handle. */
export interface PoppedMessage {
  readonly message: ReceivedMessage;
  /** The receipt handle (`extraInfo`). */
  readonly handle: string;
  /** Number of previous deliveries. */
  readonly reconsumeTimes: number;
}

/**
 * Attaches a receipt handle to each message of a pop response. The broker stores one only in redelivered messages.
 * @returns the messages, except those without a checkpoint in the header; these are redelivered later
 * @source MQClientAPIImpl.processPopResponse
 */
export function withHandles(
  messages: readonly ReceivedMessage[],
  response: PopResponse,
  brokerName: string,
): PoppedMessage[] {
  const starts = entriesOf(response.startOffsetInfo);
  const counts = entriesOf(response.orderCountInfo);
  return messages.flatMap((message) => {
    const { topic, queueId, queueOffset, properties } = message;
    const own = properties.get('POP_CK');
    if (own !== undefined && parsePopHandle(own) !== undefined) {
      return [{ message, handle: own, reconsumeTimes: message.reconsumeTimes }];
    }

    const retry = retryMark(topic);
    const startOffset = starts.get(`${retry} ${queueId}`);
    if (startOffset === undefined) return [];

    const { popTime, invisibleTime, reviveQid: reviveQueueId } = response;
    const times = counts.get(`${retry} qo${queueId}%${queueOffset}`) ?? counts.get(`${retry} ${queueId}`) ?? 0;
    return [
      {
        message,
        handle: formatPopHandle({
          startOffset,
          popTime,
          invisibleTime,
          reviveQueueId,
          retry,
          brokerName,
          queueId,
          queueOffset,
        }),
        reconsumeTimes: times > 0 ? times : ownAttempts(message),
      },
    ];
  });
}

function entriesOf(info: string | undefined): Map<string, number> {
  const entries = new Map<string, number>();
  for (const entry of info?.split(';') ?? []) {
    const split = entry.lastIndexOf(' ');
    if (split > 0) entries.set(entry.slice(0, split), Number(entry.slice(split + 1)));
  }
  return entries;
}
