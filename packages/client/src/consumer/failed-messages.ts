import { codeOf, textOf } from '@batonmq/host';
import { DLQ_PREFIX, RETRY_PREFIX, isCompressed } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ClientError, responseCodeOf, succeeded } from '../errors';
import { messageIdOf, type Buffered } from '../message/buffered';
import { FAILURE_REASON, deliveryOf, unreadableBodyError, type Delivery } from '../message/received';
import { copyOf, sendRequest } from '../message/send-request';
import { failureOf } from '../session/events';
import type { Session } from '../session/session';
import type { MessageQueue } from './message-queue';
import type { ConsumerOptions } from './options';
import { retryDelayOf, shouldRetry, type Failure } from './retry-policy';

/** Interval between attempts to return a failed message to the broker. */
export const STORE_RETRY_MS = 1000;
const ORDERED_RETRY_MS = 1000;
/** Default delay of a local retry if the broker does not take the message back. @source submitConsumeRequestLater */
const FALLBACK_RETRY_MS = 5000;
const MAX_REASON_LENGTH = 1000;
/** The consumer counts attempts, so the broker's own limit is disabled. */
const NO_LIMIT = 2 ** 31 - 1;

/** Schedules retries and stores dead letters (broker.md 5). */
export class FailedMessages {
  constructor(
    private readonly session: Session,
    private readonly options: ConsumerOptions<unknown>,
  ) {}

  /** Reports a failed attempt and applies the retry policy. */
  record(message: Buffered, error: unknown): Failure {
    const attempt = message.reconsumeTimes + 1;
    const { session, options } = this;
    const text = `attempt ${attempt} of message ${messageIdOf(message)} in ${message.topic} failed: ${reasonOf(error)}`;
    session.events.report(new ClientError(failureCodeOf(error), text, { cause: error }));
    if (isCompressed(message) || !shouldRetry(options, attempt, error)) {
      return { error, retryAtMs: Infinity, hasCustomDelay: false };
    }
    const customMs = this.delayOf(attempt, error);
    const delayMs = customMs ?? (options.ordered ? ORDERED_RETRY_MS : FALLBACK_RETRY_MS);
    return { error, retryAtMs: session.host.clock.monotonicMs() + delayMs, hasCustomDelay: customMs !== undefined };
  }

  /** Whole milliseconds until the retry is due; Infinity if there is none. */
  remainingMs({ retryAtMs }: Failure): number {
    return Math.max(0, Math.round(retryAtMs - this.session.host.clock.monotonicMs()));
  }

  /**
   * Stores the retry or dead letter on the broker. Ordered consumers retry locally instead. Never rejects.
   * @returns whether the offset may advance past the message
   */
  async store(queue: MessageQueue, failed: Buffered, failure: Failure): Promise<boolean> {
    const message = deliveryOf(failed);
    const { events } = this.session;
    const { error, hasCustomDelay } = failure;
    const delayMs = this.remainingMs(failure);
    // A group that reads its own dead letters would otherwise copy an unreadable one for ever.
    if (isCompressed(message) && queue.topic === DLQ_PREFIX + this.options.group) return true;

    const operation = `returning failed messages to ${queue.brokerName}`;
    try {
      if (delayMs !== Infinity) {
        if (this.options.ordered) return false;
        const timer: Record<string, string> = delayMs > 0 ? { TIMER_DELAY_MS: String(delayMs) } : {};
        if (!hasCustomDelay || !(await this.sendCopy(queue, message, timer, NO_LIMIT))) {
          await this.sendBack(queue, message, 0);
        }
      } else if (!this.options.broadcast) {
        if (!(await this.sendCopy(queue, message, { [FAILURE_REASON]: reasonOf(error) }, 0))) {
          await this.sendBack(queue, message, -1);
        }
        events.emit('deadLetter', { message, error });
      }

      events.recovered(operation);
      return true;
    } catch (cause) {
      events.failed(operation, cause);
      return false;
    }
  }

  /**
   * Reports a message whose body cannot be decompressed and stores it as a dead letter, for consumers without a
   * handler.
   * @param shouldRepeat whether to try again after the broker has not stored it
   * @returns whether it was stored
   */
  async storeUnreadable(queue: MessageQueue, message: Buffered, shouldRepeat = () => false): Promise<boolean> {
    const failure = this.record(message, unreadableBodyError());
    while (!(await this.store(queue, message, failure))) {
      await this.session.pause(STORE_RETRY_MS);
      if (!shouldRepeat()) return false;
    }
    return true;
  }

  private delayOf(attempt: number, error: unknown): number | undefined {
    try {
      return retryDelayOf(this.options, attempt, error);
    } catch (cause) {
      this.session.events.report(
        new ClientError('BAD_OPTION', `retryDelayMs failed, using the default: ${reasonOf(cause)}`, { cause }),
      );
      return undefined;
    }
  }

  /**
   * A send-back cannot carry a reason or an exact delay, but a copy sent to the retry topic can. Brokers move the copy
   * to the dead-letter queue if it exceeds `maxReconsumeTimes` (broker.md 5.3).
   * @returns false if the broker rejects it, for example because timer messages are disabled
   */
  private async sendCopy(
    queue: MessageQueue,
    message: Delivery,
    extra: Record<string, string>,
    maxReconsumeTimes: number,
  ): Promise<boolean> {
    const {
      session,
      options: { group },
    } = this;
    const origin = {
      RETRY_TOPIC: message.topic,
      ORIGIN_MESSAGE_ID: message.properties.get('ORIGIN_MESSAGE_ID') ?? message.messageId,
    };
    const copy = copyOf(message, RETRY_PREFIX + group, { ...origin, ...extra }, session.host.compression);
    const request = sendRequest(
      group,
      { ...copy, reconsumeTimes: message.attempt, maxReconsumeTimes },
      { ...queue, queueId: 0 },
    );
    try {
      succeeded(await session.invokeMaster(queue, request), 'the send');
      return true;
    } catch (error) {
      if (responseCodeOf(error) === undefined) throw error;
      session.events.report(
        failureOf(`storing the retry delay or failure reason of message ${message.messageId}`, error),
      );
      return false;
    }
  }

  /** @param delayLevel 0 for the broker's backoff, -1 for the dead-letter queue */
  private async sendBack(queue: MessageQueue, message: Delivery, delayLevel: 0 | -1): Promise<void> {
    const request = Requests.ConsumerSendMsgBack.request({
      offset: message.physicalOffset,
      group: this.options.group,
      delayLevel,
      originMsgId: message.messageId,
      originTopic: queue.topic.startsWith(RETRY_PREFIX) ? message.topic : queue.topic,
      unitMode: false,
      maxReconsumeTimes: NO_LIMIT,
      bname: queue.brokerName,
    });
    succeeded(await this.session.invokeMaster(queue, request), 'the send-back');
  }
}

/** The code of the `error` event for a failed attempt. */
export function failureCodeOf(error: unknown): 'HANDLER_TIMEOUT' | 'UNREADABLE_BODY' | 'HANDLER_FAILED' {
  const code = codeOf(error);
  return code === 'HANDLER_TIMEOUT' || code === 'UNREADABLE_BODY' ? code : 'HANDLER_FAILED';
}

/** The text of any thrown value, short and without control characters, so that it fits in a message property. */
export function reasonOf(error: unknown): string {
  try {
    return (
      textOf(error)
        .slice(0, MAX_REASON_LENGTH)
        .replace(/[\p{Cc}\p{Cs}]/gu, ' ') || 'no reason given'
    );
  } catch {
    return 'a value that cannot be converted to text';
  }
}
