import { RETRY_PREFIX } from '@batonmq/message';
import type { ConsumerData } from '@batonmq/protocol';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import * as v from 'valibot';
import { ClientError } from '../errors';
import { clientOptions, type ClientOptions } from '../session/options';
import { openTelemetryApi, type OpenTelemetryApi } from '../telemetry/open-telemetry';
import {
  abortSignal,
  count,
  durationMs,
  groupName,
  optionsOf,
  positiveMs,
  standardSchema,
  topicName,
} from '../validation';

/** A message filter: tags such as `red || blue`, `*` for all, or an SQL92 expression over properties. */
export type Expression = string | { readonly sql: string };

/** Options common to all consumer types. Members of a group must use the same subscriptions. */
export interface GroupOptions extends ClientOptions {
  /** Letters, digits and `_-%|`. */
  readonly group: string;
  /** One topic, with its `subscription`; for several use `topics`. */
  readonly topic?: string;
  /** Default `*`. */
  readonly subscription?: Expression;
  readonly topics?: Readonly<Record<string, Expression>>;
  /** Start position without a committed offset: the oldest message (default), the end of the queue, or a time. */
  readonly from?: 'first' | 'last' | Date;
  /** Maximum messages per pull. Default 32. */
  readonly pullBatchSize?: number;
  /** Route refresh interval. Default 1000. */
  readonly pollRouteMs?: number;
  /**
   * Limits the decompressed messages that wait for a handler or are being handled. Each queue gets an equal share. The
   * limit is exceeded only to give an idle handler one message. Default 64 MiB.
   */
  readonly maxBufferedBytes?: number;
}

/** Options of the consumers that call a handler. */
export interface HandlerOptions {
  /**
   * After this time the handler's signal fires, the attempt counts as failed, and its result is ignored. An ordered
   * queue or a lite topic still waits until the handler returns. Default 900,000 (15 minutes); Infinity disables it.
   * @source DefaultMQPushConsumer.consumeTimeout
   */
  readonly handlerTimeoutMs?: number;
  /** A handler that runs longer causes a `warning`. Default 30,000, or half of `handlerTimeoutMs` if that is less. */
  readonly slowHandlerMs?: number;
  /** The module `@opentelemetry/api`. Each call of the handler then has a span, which continues the sender's trace. */
  readonly telemetry?: OpenTelemetryApi;
}

/** Options of `Consumer`. */
export interface ConsumerOptions<T = undefined> extends GroupOptions, HandlerOptions {
  /** Maximum concurrent handler calls, across all queues. Default 20. */
  readonly concurrency?: number;
  /** Consume each queue in order. A failed message blocks its queue until it succeeds or exceeds `maxRetries`. */
  readonly ordered?: boolean;
  /** Deliver every message to every member, without dead letters, and with retries only if `ordered`. */
  readonly broadcast?: boolean;
  /**
   * With `broadcast`: persists offsets across restarts; its directory is created. By default each start begins at
   * `from`.
   */
  readonly offsetFile?: string;
  /** Retries before a message goes to `%DLQ%<group>`. Default 16; with `ordered`, Infinity. */
  readonly maxRetries?: number;
  /**
   * Delay before a retry; `attempt` is 1 after the first failure. Default: the broker's delay levels (10 s, 30 s, 1
   * min, up to 2 h); with `ordered`, 1000. Unordered consumers use timer messages for it (RocketMQ 5.0 or later).
   */
  readonly retryDelayMs?: number | ((attempt: number, error: unknown) => number);
  /** Parses each body as JSON into `message.value`. Invalid messages are dead-lettered without calling the handler. */
  readonly schema?: StandardSchemaV1<unknown, T>;
}

/** Options of `BatchConsumer`. */
export interface BatchConsumerOptions<T = undefined> extends ConsumerOptions<T> {
  /**
   * Maximum messages per handler call. Default 32. For larger batches, also set `batchWaitMs`, or raise `pullBatchSize`
   * and the broker's `maxTransferCountOnMessageInMemory`.
   */
  readonly batchSize?: number;
  /**
   * How long a received message may wait for others of its queue to fill a batch. The wait ends early if the queue's
   * share of `maxBufferedBytes` allows no more. A stop or a rebalance leaves waiting messages to the next owner.
   * Default 0: the handler gets the messages that have arrived.
   */
  readonly batchWaitMs?: number;
}

/** Options of `SimpleConsumer`. */
export interface SimpleConsumerOptions extends Omit<
  GroupOptions,
  'topics' | 'pullBatchSize' | 'pollRouteMs' | 'maxBufferedBytes' | 'from'
> {
  readonly topic: string;
  /** Invisible time: a received message is redelivered unless acknowledged within it. Default 30,000. */
  readonly invisibleMs?: number;
  /**
   * Start position without a committed offset: the oldest message (default), or the end when the consumer was created.
   */
  readonly from?: 'first' | 'last';
}

/** Options of one `receive` call. */
export interface ReceiveOptions {
  /** Maximum number of messages. Default 32. */
  readonly max?: number;
  /** Default: no timeout. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export const subscription = v.union([
  v.pipe(v.string(), v.regex(/^$|[^|\s]/, 'expected tags such as "a || b", or "*"')),
  v.strictObject({ sql: v.pipe(v.string(), v.nonEmpty()) }),
]);
export const position = v.picklist(['first', 'last']);
export const DEFAULT_BUFFERED_BYTES = 64 * 1024 * 1024;
export const DEFAULT_BATCH_SIZE = 32;
export const byteLimit = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
export const handlerOptions = { handlerTimeoutMs: positiveMs, slowHandlerMs: positiveMs, telemetry: openTelemetryApi };
const pull = {
  ...clientOptions,
  topic: topicName,
  subscription,
  topics: v.pipe(
    v.custom<Record<string, Expression>>(
      (one) => !(Symbol.iterator in Object(one)),
      "expected filters by topic, such as { orders: '*' }",
    ),
    v.record(topicName, subscription),
  ),
  from: v.union([position, v.date()]),
  pullBatchSize: count,
  pollRouteMs: positiveMs,
  maxBufferedBytes: byteLimit,
};
export const retryDelay = v.pipe(durationMs, v.finite());
const push = {
  ...pull,
  ...handlerOptions,
  concurrency: count,
  ordered: v.boolean(),
  broadcast: v.boolean(),
  offsetFile: v.string(),
  maxRetries: v.union([v.literal(Infinity), v.literal(0), count]),
  retryDelayMs: v.union([retryDelay, v.function()]),
  schema: standardSchema,
};
export const pullOptions = optionsOf(pull, { group: groupName });
export const pushOptions = optionsOf(push, { group: groupName });
export const batchOptions = optionsOf(
  { ...push, batchSize: count, batchWaitMs: v.pipe(durationMs, v.maxValue(2 ** 31 - 1)) },
  { group: groupName },
);
export const simpleOptions = optionsOf(
  { ...clientOptions, subscription, from: position, invisibleMs: count },
  { group: groupName, topic: topicName },
);
export const receiveOptions = optionsOf({ max: count, timeoutMs: durationMs, signal: abortSignal });

/**
 * Describes a consumer for its heartbeats.
 * @throws ClientError BAD_OPTION without a topic, or for an option that would have no effect
 */
export function consumerDataOf(
  options: ConsumerOptions<unknown>,
  consumeType: 'CONSUME_PASSIVELY' | 'CONSUME_ACTIVELY' | 'CONSUME_POP',
  subVersion: number,
): ConsumerData {
  const { topic, topics, group, broadcast, from } = options;
  const filters = { ...topics, ...(topic === undefined ? {} : { [topic]: options.subscription ?? '*' }) };
  if (Object.keys(filters).length === 0) {
    throw new ClientError('BAD_OPTION', `the consumer of group ${group} has no topic`, {
      hint: "topic: 'orders', or topics: { orders: '*' }",
    });
  }

  if (options.subscription !== undefined && topic === undefined) {
    throw new ClientError('BAD_OPTION', 'subscription applies only to topic', { hint: "topics: { orders: 'a || b' }" });
  }
  if (options.offsetFile !== undefined && !broadcast) throw new ClientError('BAD_OPTION', 'offsetFile needs broadcast');
  if (broadcast && !options.ordered && (options.maxRetries || options.retryDelayMs !== undefined)) {
    throw new ClientError('BAD_OPTION', 'a broadcast consumer retries only if it is ordered');
  }

  if (consumeType === 'CONSUME_PASSIVELY' && !broadcast) filters[RETRY_PREFIX + group] = '*';
  return {
    groupName: group,
    consumeType,
    messageModel: broadcast ? 'BROADCASTING' : 'CLUSTERING',
    consumeFromWhere: startPositionOf(from),
    subscriptionDataSet: Object.entries(filters).map(([name, expression]) => ({
      classFilterMode: false,
      codeSet: [],
      tagsSet: [],
      topic: name,
      subString: typeof expression === 'string' ? expression : expression.sql,
      expressionType: typeof expression === 'string' ? 'TAG' : 'SQL92',
      subVersion,
    })),
    unitMode: false,
  };
}

function startPositionOf(from: GroupOptions['from'] = 'first'): string {
  if (from === 'first') return 'CONSUME_FROM_FIRST_OFFSET';
  return from === 'last' ? 'CONSUME_FROM_LAST_OFFSET' : 'CONSUME_FROM_TIMESTAMP';
}
