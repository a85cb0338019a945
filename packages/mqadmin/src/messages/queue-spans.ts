import { ClientError, type Admin, type Delivery } from '@batonmq/admin';
import { mapLimited, type RoutedQueue } from '@batonmq/admin/internals';
import { withAdvice } from '../cli/with-advice';
import { timeText } from '../output/view';

/** The offsets of a queue from `from` up to, but not including, `to`. */
export interface QueueSpan {
  readonly queue: RoutedQueue;
  readonly from: number;
  readonly to: number;
  /** Whether `to` is the end of the queue, and no limit that the user has set. */
  readonly isOpen?: boolean;
  /** Of a compacted queue: the messages that had been removed before the span was taken. */
  readonly removedCount?: number | undefined;
}

/** Store times in epoch ms, both inclusive. */
interface Period {
  readonly begin: number | undefined;
  readonly end: number | undefined;
}

/** What a queue has now of a period. @throws ClientError BAD_OPTION if the period ends before it begins */
export async function spanOf({ messages }: Admin, queue: RoutedQueue, { begin, end }: Period): Promise<QueueSpan> {
  if (begin !== undefined && end !== undefined && begin > end) {
    const found = `${timeText(begin)} to ${timeText(end)}`;
    throw new ClientError('BAD_OPTION', `expected a period that begins before it ends, found ${found}`, {
      hint: 'swap the two times',
    });
  }

  const removedCount = await messages.removedCount(queue);
  const { minOffset, maxOffset } = await messages.range(queue);
  const from = begin === undefined ? minOffset : await messages.offsetAt(queue, begin);
  const to = end === undefined ? maxOffset : Math.min(maxOffset, await messages.offsetAt(queue, end + 1));
  return { queue, from, to, isOpen: end === undefined, removedCount };
}

/** What each queue of a topic has now of a period. @param parent for an LMQ, the topic that provides its route */
export async function spansOf(admin: Admin, topic: string, period: Period, parent?: string): Promise<QueueSpan[]> {
  await admin.messages.requireReadable(parent ?? topic);
  const queues = await admin.messages.queues(parent ?? topic);
  // An LMQ has one queue on each broker.
  const own = queues.filter(({ queueId }) => parent === undefined || queueId === 0);
  return mapLimited(own, (queue) => spanOf(admin, { ...queue, topic, routeTopic: parent }, period));
}

/**
 * Compaction removes a message in favour of a later one with its key, which may lie behind the span. An open span is
 * therefore read on after a compaction, and any other is reported to `onExpired`.
 */
export async function* readSpan(
  { messages }: Admin,
  span: QueueSpan,
  tags: string | undefined,
  maxPerPull: number | undefined,
  onExpired: (error: ClientError) => void,
): AsyncGenerator<Delivery> {
  const { queue, isOpen = false } = span;
  let { from, to, removedCount } = span;
  // Gaps are the only sign at RocketMQ's brokers, but a filter leaves them too.
  let trustsGaps = isOpen && tags === undefined;
  const expire = (error: ClientError): void => {
    trustsGaps = false;
    onExpired(error);
  };

  for (;;) {
    let missing = to - from;
    for await (const message of messages.read(queue, from, to, tags, 'TAG', maxPerPull, expire)) {
      missing--;
      yield message;
    }
    if (missing <= 0) return;

    const removedNow = removedCount === undefined ? undefined : await messages.removedCount(queue);
    if (removedNow === removedCount && !trustsGaps) return;
    const { maxOffset } = await messages.range(queue);
    if (maxOffset <= to) return;
    if (!isOpen) return onExpired(compactedMeanwhile(queue));
    from = to;
    to = maxOffset;
    removedCount = removedNow;
  }
}

const compactedMeanwhile = ({ topic, brokerName, queueId }: RoutedQueue): ClientError =>
  new ClientError(
    'REQUEST_FAILED',
    `queue ${queueId} of ${topic} on ${brokerName} was compacted while it was read, so keys of the period may be missing`,
    { hint: 'leave out the end time to get every key, or repeat the command to get what is left of the period' },
  );

/** Reads one span after the other. */
export async function* readSpans(admin: Admin, spans: readonly QueueSpan[], tags?: string): AsyncGenerator<Delivery> {
  yield* failingIfExpired(async function* (onExpired) {
    for (const span of spans) yield* readSpan(admin, span, tags, undefined, onExpired);
  });
}

/** Fails only at the end, because the other messages may be about to expire too. */
export async function* failingIfExpired(
  read: (onExpired: (error: ClientError) => void) => AsyncIterable<Delivery>,
): AsyncGenerator<Delivery> {
  let first: ClientError | undefined;
  let count = 0;
  yield* read((error) => {
    first ??= error;
    count++;
  });
  if (first !== undefined) throw count === 1 ? first : withAdvice(first, `${count} ranges of offsets are missing`);
}
