import { ClientError } from '../errors';
import type { Delivery } from '../message/received';
import type { Session } from '../session/session';
import { FailedMessages, reasonOf } from './failed-messages';
import type { ConsumerOptions } from './options';
import { parsedEntry, type Entry, type ProcessQueue } from './process-queue';
import type { QueueReader } from './queue-reader';
import type { Failure } from './retry-policy';

/** Interval between attempts to return a failed message to the broker. */
const STORE_RETRY_MS = 1000;

/**
 * Runs the handler on buffered messages, taking the queues in turn. Within a queue, handlers start in offset order, so
 * once the running ones have ended, a commit covers everything that was processed.
 */
export class Dispatcher {
  private readonly ready = new Set<QueueReader>();
  private readonly failed: FailedMessages;
  private running = 0;

  constructor(
    private readonly session: Session,
    private readonly options: ConsumerOptions<unknown>,
    private readonly batchSize: number,
    private readonly handler: (messages: Delivery[]) => unknown,
    private readonly isPaused: (queueTopic: string, messageTopic: string) => boolean,
  ) {
    this.failed = new FailedMessages(session, options);
  }

  /** Starts as many handlers as the concurrency limit allows. */
  wake(woken: QueueReader): void {
    this.ready.add(woken);
    for (const reader of this.ready) {
      if (this.running >= (this.options.concurrency ?? 20)) return;
      this.ready.delete(reader);
      const processQueue = reader.available;
      if (processQueue?.head === undefined || this.isPaused(reader.queue.topic, processQueue.head.topic)) continue;
      this.ready.add(reader);
      void this.run(reader, processQueue, processQueue.take(this.batchSize));
    }
  }

  private async run(reader: QueueReader, processQueue: ProcessQueue, entries: Entry[]): Promise<void> {
    this.running += 1;
    reader.handlerStarted();
    const first = entries[0] as Entry;
    try {
      if (first.invalid !== undefined) throw first.invalid;
      if (first.failure !== undefined) {
        await this.reschedule(reader, processQueue, first.message, first.failure);
      } else {
        // Copies, so that a handler that assigns to a field does not change the retry, dead letter or commit.
        await this.handler(entries.map(({ message }) => ({ ...message })));
        for (const { message } of entries) processQueue.end(message.queueOffset);
      }
    } catch (error) {
      await this.onFailure(reader, processQueue, entries, error);
    }
    this.running -= 1;
    reader.handlerEnded();
    this.wake(reader);
  }

  private async onFailure(
    reader: QueueReader,
    processQueue: ProcessQueue,
    entries: Entry[],
    error: unknown,
  ): Promise<void> {
    if (entries.length > 1) {
      // Find the message that caused the failure, so that the others are not dead-lettered with it.
      this.session.events.report(
        new ClientError(
          'HANDLER_FAILED',
          `a batch of ${entries.length} failed; retrying its messages one by one: ${reasonOf(error)}`,
          { cause: error },
        ),
      );
      return processQueue.putBack(await Promise.all(entries.map(({ message }) => this.entryToRetry(message))));
    }
    const { message } = entries[0] as Entry;
    await this.reschedule(reader, processQueue, message, this.failed.record(message, error));
  }

  /** Keeps trying to return a message to the broker until its retry is due, and then retries it locally. */
  private async reschedule(
    reader: QueueReader,
    processQueue: ProcessQueue,
    message: Delivery,
    failure: Failure,
  ): Promise<void> {
    if (await this.failed.store(reader.queue, message, failure)) return processQueue.end(message.queueOffset);
    const remainingMs = this.failed.remainingMs(failure);
    processQueue.isSuspended = this.options.ordered ?? false;
    void this.session.pause(Math.min(remainingMs, STORE_RETRY_MS)).then(async () => {
      const next = { ...message, attempt: message.attempt + 1, reconsumeTimes: message.attempt };
      processQueue.putBack([
        remainingMs > STORE_RETRY_MS ? { message, failure, alone: true } : await this.entryToRetry(next),
      ]);
      processQueue.isSuspended = false;
      this.wake(reader);
    });
  }

  /** Parses the payload again, because the handler may have modified the value. */
  private async entryToRetry(message: Delivery): Promise<Entry> {
    const { schema } = this.options;
    return { ...(schema === undefined ? { message } : await parsedEntry(message, schema)), alone: true };
  }
}
