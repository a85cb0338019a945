import { codeOf } from '@batonmq/host';
import { validate } from '../validation';
import { retryDelay, type ConsumerOptions } from './options';

/** Throw it from a handler to dead-letter the message without further retries. */
export class NonRetryableError extends Error {
  override readonly name = 'NonRetryableError';
  readonly code = 'NON_RETRYABLE';
}

/** Throw it from a handler to choose the delay of the next retry, which counts against `maxRetries`. */
export class RetryLaterError extends Error {
  override readonly name = 'RetryLaterError';
  readonly code = 'RETRY_LATER';

  /** @throws ClientError BAD_OPTION unless `delayMs` is finite and not negative */
  constructor(
    readonly delayMs: number,
    message = `retry in ${delayMs} ms`,
    options?: ErrorOptions,
  ) {
    super(message, options);
    validate('delayMs', retryDelay, delayMs);
  }
}

/**
 * Throw it from the handler of a `LiteConsumer` to postpone the lite topic, or from that of a `Worker` to postpone the
 * job. It does not count as a failed attempt.
 */
export class SuspendError extends Error {
  override readonly name = 'SuspendError';
  readonly code = 'SUSPEND';

  /** @throws ClientError BAD_OPTION unless `delayMs` is finite and not negative */
  constructor(readonly delayMs: number) {
    super(`suspended for ${delayMs} ms`);
    validate('delayMs', retryDelay, delayMs);
  }
}

/** @source DefaultMQPushConsumerImpl.popDelayLevel */
const BACKOFF_SECONDS = [10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200] as const;

/** The delay after a failed attempt, as the brokers' default delay levels give it to a `Consumer`. */
export const backoffMs = (attempt: number): number =>
  1000 * (BACKOFF_SECONDS[Math.min(attempt, BACKOFF_SECONDS.length) - 1] as number);

/** A failed attempt, and what the retry policy decided. */
export interface Failure {
  readonly error: unknown;
  /** When a local retry is due, on the monotonic clock; Infinity if the message is not retried. */
  readonly retryAtMs: number;
  /** If false, the broker chooses the backoff. */
  readonly hasCustomDelay: boolean;
}

type RetryOptions = Pick<ConsumerOptions, 'ordered' | 'broadcast' | 'maxRetries' | 'retryDelayMs'>;

/** Whether a message is delivered again after `attempt` failed with `error`. */
export function shouldRetry(
  { ordered, broadcast, maxRetries }: RetryOptions,
  attempt: number,
  error: unknown,
): boolean {
  return codeOf(error) !== 'NON_RETRYABLE' && attempt <= (maxRetries ?? (ordered ? Infinity : broadcast ? 0 : 16));
}

/**
 * @returns whole milliseconds; undefined for the default backoff
 * @throws if the `retryDelayMs` function throws or returns an invalid delay
 */
export function retryDelayOf({ retryDelayMs }: RetryOptions, attempt: number, error: unknown): number | undefined {
  const rule = codeOf(error) === 'RETRY_LATER' ? (error as RetryLaterError).delayMs : retryDelayMs;
  if (rule === undefined) return undefined;
  const delayMs = typeof rule === 'function' ? rule(attempt, error) : rule;
  validate('retry delay', retryDelay, delayMs);
  return Math.ceil(delayMs);
}
