import { ClientError, type Admin, type Delivery } from '@batonmq/admin';
import { mapLimited, type RoutedQueue } from '@batonmq/admin/internals';
import { withAdvice } from '../cli/with-advice';
import { timeText } from '../output/view';

/** The offsets of a queue from `from` up to, but not including, `to`. */
export interface QueueSpan {
  readonly queue: RoutedQueue;
  readonly from: number;
  readonly to: number;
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

  const { minOffset, maxOffset } = await messages.range(queue);
  const from = begin === undefined ? minOffset : await messages.offsetAt(queue, begin);
  const to = end === undefined ? maxOffset : Math.min(maxOffset, await messages.offsetAt(queue, end + 1));
  return { queue, from, to };
}

/** What each queue of a topic has now of a period. @param parent for an LMQ, the topic that provides its route */
export async function spansOf(admin: Admin, topic: string, period: Period, parent?: string): Promise<QueueSpan[]> {
  await admin.messages.requireReadable(parent ?? topic);
  const queues = await admin.messages.queues(parent ?? topic);
  // An LMQ has one queue on each broker.
  const own = queues.filter(({ queueId }) => parent === undefined || queueId === 0);
  return mapLimited(own, (queue) => spanOf(admin, { ...queue, topic, routeTopic: parent }, period));
}

/** Reads one span after the other. */
export async function* readSpans(admin: Admin, spans: readonly QueueSpan[], tags?: string): AsyncGenerator<Delivery> {
  yield* failingIfExpired(async function* (onExpired) {
    for (const { queue, from, to } of spans) {
      yield* admin.messages.read(queue, from, to, tags, 'TAG', undefined, onExpired);
    }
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
