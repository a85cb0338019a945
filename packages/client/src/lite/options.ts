import { LITE_POLICY, type LiteOffsetOption } from '@batonmq/protocol';
import * as v from 'valibot';
import type { HandlerContext } from '../consumer/handler-call';
import { byteLimit, handlerOptions, retryDelay, type HandlerOptions } from '../consumer/options';
import type { Delivery } from '../message/received';
import { clientOptions, type ClientOptions } from '../session/options';
import { count, groupName, optionsOf, topicName, validate } from '../validation';

/** Options of `LiteConsumer`. */
export interface LiteConsumerOptions extends ClientOptions, HandlerOptions {
  /** A group with the attribute `lite.bind.topic`. */
  readonly group: string;
  /** The parent topic that the group is bound to. */
  readonly topic: string;
  /** No more messages are fetched while this many lite topics are being handled. Default 100. */
  readonly concurrency?: number;
  /**
   * No more messages are fetched while those in memory take this much. One lite topic counts for at most a quarter of
   * it, so that it cannot stop the others. Default 64 MiB.
   */
  readonly maxBufferedBytes?: number;
  /**
   * If this consumer dies, its messages are redelivered within this time. Renewed while the handler runs. Default
   * 10,000.
   */
  readonly invisibleMs?: number;
  /** Retries before a message goes to `%DLQ%<group>`. Its lite topic waits meanwhile. Default 16. */
  readonly maxRetries?: number;
  /** Delay before a retry; `attempt` is 1 after the first failure. Default 1000. */
  readonly retryDelayMs?: number | ((attempt: number, error: unknown) => number);
}

/** Options of `LiteConsumer.subscribe`. */
export interface LiteSubscribeOptions {
  /**
   * Moves the whole group to the oldest message, the end, a time or an offset, and ends the batch that another consumer
   * has in flight. By default the group continues after its last acknowledgement, and a new one starts at the oldest
   * message.
   */
  readonly from?: 'first' | 'last' | Date | number;
}

/** A message of a lite topic. `queueOffset` is its offset there. */
export interface LiteDelivery extends Delivery {
  readonly liteTopic: string;
}

/** Processes one message, and may be async. Throwing or rejecting marks the delivery as failed. */
export type LiteHandler = (message: LiteDelivery, context: HandlerContext) => unknown;

/** Throw it from the handler of a `LiteConsumer` to postpone the lite topic. It does not count as a failed attempt. */
export class SuspendError extends Error {
  override readonly name = 'SuspendError';
  readonly code = 'SUSPEND';

  /** @throws ClientError BAD_OPTION unless `delayMs` is finite and not negative */
  constructor(readonly delayMs: number) {
    super(`suspended for ${delayMs} ms`);
    validate('delayMs', retryDelay, delayMs);
  }
}

export const liteOptions = optionsOf(
  {
    ...clientOptions,
    ...handlerOptions,
    maxBufferedBytes: byteLimit,
    concurrency: count,
    invisibleMs: v.pipe(count, v.minValue(1000)),
    maxRetries: v.union([v.literal(Infinity), v.literal(0), count]),
    retryDelayMs: v.union([retryDelay, v.function()]),
  },
  { group: groupName, topic: topicName },
);

export const subscribeOptions = optionsOf({
  from: v.union([v.picklist(['first', 'last']), v.date(), v.pipe(v.number(), v.safeInteger(), v.minValue(0))]),
});

export function offsetOptionOf({ from }: LiteSubscribeOptions): LiteOffsetOption | undefined {
  if (from === undefined) return undefined;
  if (typeof from === 'string') {
    return { type: 'POLICY', value: from === 'first' ? LITE_POLICY.first : LITE_POLICY.end };
  }
  return typeof from === 'number' ? { type: 'OFFSET', value: from } : { type: 'TIMESTAMP', value: from.getTime() };
}
