import type { StandardSchemaV1 } from '@standard-schema/spec';
import * as v from 'valibot';
import { handlerOptions, retryDelay, type HandlerOptions } from '../consumer/options';
import { clientOptions, type ClientOptions } from '../session/options';
import { count, standardSchema } from '../validation';

/** Options of `Worker` and `LiteConsumer`, which pop messages and keep them invisible while the handler runs. */
export interface LeaseOptions<T = undefined> extends ClientOptions, HandlerOptions {
  /**
   * If this consumer dies, or blocks its event loop, its messages are redelivered after at most this time, which counts
   * as a failed attempt. Renewed while the handler runs. Default 10,000.
   */
  readonly invisibleMs?: number;
  /** Retries before a message goes to `%DLQ%<group>`. Default 16. */
  readonly maxRetries?: number;
  /** Parses each body as JSON into `message.value`. Invalid messages are dead-lettered without calling the handler. */
  readonly schema?: StandardSchemaV1<unknown, T>;
}

/** The most messages that brokers give to one pop. */
export const MAX_PER_POP = 32;

export const leaseOptions = {
  ...clientOptions,
  ...handlerOptions,
  concurrency: count,
  invisibleMs: v.pipe(count, v.minValue(1000)),
  maxRetries: v.union([v.literal(Infinity), v.literal(0), count]),
  retryDelayMs: v.union([retryDelay, v.function()]),
  schema: standardSchema,
};
