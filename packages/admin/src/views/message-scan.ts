import type { Delivery, MessageQueue } from '@batonmq/client/internals';
import type { MessageAdmin } from '../messages';

/** A message matches if it was stored in `[beginMs, endMs]` and meets every given condition. Case matters. */
export interface ScanFilter {
  readonly beginMs: number;
  readonly endMs: number;
  readonly tag?: string | undefined;
  readonly key?: string | undefined;
  /** Text that the body contains, in UTF-8. */
  readonly body?: string | undefined;
}

/** Where a scan continues. Without `offset`, it continues at the start of the queue. */
export interface ScanCursor {
  readonly brokerName: string;
  readonly queueId: number;
  readonly offset?: number | undefined;
}

/** Options of one step of a scan. */
export interface ScanOptions {
  /** The most matches to return. */
  readonly max: number;
  /** The `next` of the previous step. */
  readonly cursor?: ScanCursor | undefined;
  /** Once it is aborted, no further pull is sent and the step rejects. */
  readonly signal?: AbortSignal | undefined;
}

/** The result of one step of a scan. It may have no matches although later steps do. */
export interface ScanStep {
  readonly items: Delivery[];
  /** How many messages this step examined. */
  readonly scanned: number;
  /** From 0 to 1, for the whole scan. Each queue has an equal share. */
  readonly progress: number;
  /** Undefined at the end. */
  readonly next: ScanCursor | undefined;
}

const MAX_MESSAGES = 2000;
const MAX_BYTES = 16 * 1024 * 1024;
const MAX_QUEUES = 16;

const compare = (a: ScanCursor, b: ScanCursor): number =>
  a.brokerName === b.brokerName ? a.queueId - b.queueId : a.brokerName < b.brokerName ? -1 : 1;

const matches = (message: Delivery, { beginMs, endMs, tag, key, body }: ScanFilter): boolean =>
  message.storeTimestamp >= beginMs &&
  message.storeTimestamp <= endMs &&
  (tag === undefined || message.tags === tag) &&
  (key === undefined || message.keys.includes(key)) &&
  (body === undefined || message.body.includes(body));

/**
 * Reads the queues one after another, so that the cursor has a constant size and nothing is kept between steps. The tag
 * is not passed to the broker, because a filtered pull can skip any number of messages and the step would be unbounded.
 */
export async function scanQueues(
  messages: Pick<MessageAdmin, 'offsetAt' | 'read'>,
  queues: readonly MessageQueue[],
  filter: ScanFilter,
  { max, cursor, signal }: ScanOptions,
): Promise<ScanStep> {
  const items: Delivery[] = [];
  let scanned = 0;
  let bytes = 0;
  let opened = 0;
  const isFull = (): boolean => items.length >= max || scanned >= MAX_MESSAGES || bytes >= MAX_BYTES;

  for (const [index, queue] of [...queues].sort(compare).entries()) {
    const order = cursor === undefined ? 1 : compare(queue, cursor);
    if (order < 0) continue;

    const stopAt = (share: number, offset?: number): ScanStep => {
      const next = { brokerName: queue.brokerName, queueId: queue.queueId, offset };
      return { items, scanned, progress: (index + share) / queues.length, next };
    };
    if (isFull() || opened++ === MAX_QUEUES) return stopAt(0);

    signal?.throwIfAborted();
    const [first, end] = await Promise.all([
      messages.offsetAt(queue, filter.beginMs),
      messages.offsetAt(queue, filter.endMs + 1),
    ]);
    signal?.throwIfAborted();

    let offset = Math.max(first, order === 0 ? (cursor?.offset ?? 0) : 0);
    for await (const message of messages.read(queue, offset, end)) {
      signal?.throwIfAborted();
      scanned += 1;
      bytes += message.body.length;
      if (matches(message, filter)) items.push(message);
      offset = message.queueOffset + 1;
      if (isFull() && offset < end) return stopAt((offset - first) / (end - first), offset);
    }
  }

  return { items, scanned, progress: 1, next: undefined };
}
