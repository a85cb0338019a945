import type { StandardSchemaV1 } from '@standard-schema/spec';
import * as v from 'valibot';
import type { Delivery } from '../message/received';
import { clientOptions, type ClientOptions } from '../session/options';
import { openTelemetryApi, type OpenTelemetryApi } from '../telemetry/open-telemetry';
import { abortSignal, count, durationMs, groupName, optionsOf, positiveMs, standardSchema } from '../validation';

/** Options of `Producer`. */
export interface ProducerOptions<T = unknown> extends ClientOptions {
  /** Default `DEFAULT_PRODUCER`. Transactions need a dedicated group, because brokers check back with any member. */
  readonly group?: string;
  /** Timeout of one attempt. Default 3000. */
  readonly attemptTimeoutMs?: number;
  /** Timeout of a send, including retries, but not the wait for earlier sends with its order key. Default 10,000. */
  readonly sendTimeoutMs?: number;
  /**
   * Delay after a failed attempt, before the route is refreshed and the send retried. Default 20. At a master that
   * keeps rejecting sends, it grows to 1 s.
   */
  readonly retryPauseMs?: number;
  /** Bodies of at least this size are deflated. Default 4096; Infinity disables compression. */
  readonly compressFromBytes?: number;
  /** The module `@opentelemetry/api`. Each send then has a span, whose context travels with the message. */
  readonly telemetry?: OpenTelemetryApi;
  /** Can add properties to each message before it is sent, such as the id of the current request. */
  readonly inject?: (properties: Record<string, string>) => void;
  /** Write RocketMQ's message traces to the topic RMQ_SYS_TRACE_TOPIC. Default: no. */
  readonly trace?: boolean;
  /** Resolves a pending transaction when the broker checks back. May be called on any producer of the group. */
  readonly checkTransaction?: (message: Delivery) => Promise<TransactionResolution>;
  /**
   * Types `Message.value`, and validates each payload as a consumer would parse it. Transformations are not applied.
   */
  readonly schema?: StandardSchemaV1<T, unknown>;
  /**
   * Combines concurrent sends into uncompressed batches. Messages with an order key, a queue, a delay or send options
   * are sent alone. Default: off.
   */
  readonly autoBatch?: boolean | AutoBatchOptions;
  /** Further calls reject with BUFFER_FULL. Default 100,000. */
  readonly maxPendingSends?: number;
}

/** A batch is sent when the first of these limits is reached. */
export interface AutoBatchOptions {
  /** Default 128. */
  readonly maxMessages?: number;
  /** Default 128 KiB; at most 4 MiB. */
  readonly maxBytes?: number;
  /** How long to wait for more messages. Default 0: until the end of the event-loop tick. */
  readonly lingerMs?: number;
}

export const producerOptions = optionsOf({
  ...clientOptions,
  group: groupName,
  attemptTimeoutMs: positiveMs,
  sendTimeoutMs: positiveMs,
  retryPauseMs: durationMs,
  compressFromBytes: v.number(),
  telemetry: openTelemetryApi,
  inject: v.function(),
  trace: v.boolean(),
  checkTransaction: v.function(),
  schema: standardSchema,
  autoBatch: v.lazy((value) =>
    typeof value === 'object'
      ? optionsOf({ maxMessages: count, maxBytes: v.pipe(count, v.maxValue(4 * 1024 * 1024)), lingerMs: durationMs })
      : v.boolean(),
  ),
  maxPendingSends: count,
});
export const sendOptions = optionsOf({ timeoutMs: durationMs, signal: abortSignal });

/** Outcome of a local transaction. After `unknown`, the broker checks back later. */
export type TransactionResolution = 'commit' | 'rollback' | 'unknown';

/** Options of one send. */
export interface SendOptions {
  /** Overrides the producer's `sendTimeoutMs`. */
  readonly timeoutMs?: number;
  /** Aborts the wait. The message may still be stored. */
  readonly signal?: AbortSignal;
}

/**
 * Result of an acknowledged send.
 * @source SendResult
 */
export interface SendReceipt {
  /** The id that consumers see; the same for duplicates. Accepted by `mqadmin queryMsgById`. */
  readonly messageId: string;
  /** Broker address and commit log offset, in hex. Also accepted by `mqadmin queryMsgById`. */
  readonly offsetMessageId: string;
  readonly brokerName: string;
  readonly queueId: number;
  readonly queueOffset: number;
  /** Number of attempts. If greater than 1, duplicates may have been stored. */
  readonly attempts: number;
  /**
   * Handle for `producer.recall`. Set for timer messages if the broker has `recallMessageEnable=true`. RocketMQ's
   * brokers set it without that key too, and then reject the recall.
   */
  readonly recallHandle: string | undefined;
}
