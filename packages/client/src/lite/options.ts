import { LITE_POLICY, type LiteOffsetOption } from '@batonmq/protocol';
import * as v from 'valibot';
import type { HandlerContext } from '../consumer/handler-call';
import { byteLimit } from '../consumer/options';
import { leaseOptions, type LeaseOptions } from '../leases/options';
import type { Delivery } from '../message/received';
import { groupName, optionsOf, topicName } from '../validation';

/** Options of `LiteConsumer`. */
export interface LiteConsumerOptions<T = undefined> extends LeaseOptions<T> {
  /** A group with the attribute `lite.bind.topic`. */
  readonly group: string;
  /** The parent topic that the group is bound to. */
  readonly topic: string;
  /** Maximum concurrent handler calls, each for another lite topic. Default 100. */
  readonly concurrency?: number;
  /**
   * No more messages are fetched while those in memory take this much. One lite topic counts for at most a quarter of
   * it, so that it cannot stop the others. Default 64 MiB.
   */
  readonly maxBufferedBytes?: number;
  /** Delay before a retry; `attempt` is 1 after the first failure. The lite topic waits meanwhile. Default 1000. */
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
export type LiteHandler<T = undefined> = (
  message: LiteDelivery & { readonly value: T },
  context: HandlerContext,
) => unknown;

export const liteOptions = optionsOf(
  { ...leaseOptions, maxBufferedBytes: byteLimit },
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
