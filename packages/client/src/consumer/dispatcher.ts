import { ClientError } from '../errors';
import type { Buffered } from '../message/buffered';
import type { Delivery } from '../message/received';
import type { Session } from '../session/session';
import { parsedEntry, type Entry } from './entry';
import { FailedMessages, STORE_RETRY_MS, failureCodeOf, reasonOf } from './failed-messages';
import { HandlerCall, callSettingsOf, type CallSettings, type HandlerContext } from './handler-call';
import type { MemoryBudget } from './memory-budget';
import type { ConsumerOptions } from './options';
import type { ProcessQueue } from './process-queue';
import type { QueueReader } from './queue-reader';
import type { Failure } from './retry-policy';

/**
 * Runs the handler on buffered messages, taking the queues in turn. Within a queue, handlers start in offset order, so
 * once the running ones have ended, a commit covers everything that was processed.
 */
export class Dispatcher {
  private readonly ready = new Set<QueueReader>();
  /** The members of `ready` in their order. Moving them within the Set would keep rebuilding its table. */
  private readonly turns: QueueReader[] = [];
  private readonly failed: FailedMessages;
  private readonly calls: CallSettings;
  private readonly directCalls = new Set<HandlerCall>();
  /** By queue, the number of failed messages that are being returned to the broker. */
  private readonly storing = new WeakMap<QueueReader, number>();
  private readonly concurrency: number;
  private running = 0;

  constructor(
    private readonly session: Session,
    private readonly options: ConsumerOptions<unknown>,
    private readonly budget: MemoryBudget,
    private readonly batchSize: number,
    private readonly handler: (messages: Delivery[], context: HandlerContext) => unknown,
    private readonly isPaused: (queueTopic: string, messageTopic: string) => boolean,
  ) {
    this.failed = new FailedMessages(session, options);
    this.concurrency = options.concurrency ?? 20;
    this.calls = callSettingsOf(session, options);
  }

  get freeSlots(): number {
    return this.concurrency - this.running;
  }

  /** Starts as many handlers as the concurrency limit allows. */
  wake(woken: QueueReader): void {
    if (!this.ready.has(woken)) this.turns.push(woken);
    this.ready.add(woken);
    this.startHandlers();
  }

  private readonly startHandlers = (): void => {
    const { timeSlice } = this.session;
    while (this.turns.length > 0 && this.freeSlots > 0) {
      if (timeSlice.isUsedUp()) {
        timeSlice.afterwards(this.startHandlers);
        break;
      }
      const reader = this.turns.shift() as QueueReader;
      const processQueue = reader.available;
      if (processQueue === undefined || !this.mayStart(reader, processQueue)) {
        this.ready.delete(reader);
        continue;
      }
      this.turns.push(reader);
      void this.run(reader, processQueue, processQueue.take(this.batchSize));
    }
    this.budget.grant();
  };

  /** Runs the handler for an admin tool, without a retry or commit. @throws what the handler throws */
  async runDirectly(received: Buffered): Promise<void> {
    const { message, invalid } = await parsedEntry(received, this.options.schema, this.calls);
    if (invalid !== undefined) throw invalid;
    const call = new HandlerCall(this.calls, [message]);
    this.directCalls.add(call);
    await call.run(this.handler).finally(() => this.directCalls.delete(call));
  }

  abortDirectCalls(): void {
    for (const call of this.directCalls) call.abort(new ClientError('STOPPED', 'this client is stopped'));
  }

  private mayStart(reader: QueueReader, { head }: ProcessQueue): boolean {
    if (head === undefined || this.isPaused(reader.queue.topic, head.topic)) return false;
    return this.storingCountOf(reader) < this.concurrency && !reader.waitsToFill(this.batchSize);
  }

  private async run(reader: QueueReader, processQueue: ProcessQueue, entries: Entry[]): Promise<void> {
    const messages = entries.map(({ message }) => message);
    const call = new HandlerCall(this.calls, messages);
    this.running += 1;
    const callId = reader.handlerStarted(call);

    const first = entries[0] as Entry;
    let { failure } = first;
    let isConsumed = false;
    try {
      if (first.invalid !== undefined) throw first.invalid;
      if (failure === undefined) {
        await call.run(this.handler);
        isConsumed = !call.isAbandoned;
      }
    } catch (error) {
      if (!call.isAbandoned) failure = this.record(messages, error);
    }

    this.running -= 1;
    if (call.hasTimedOut && this.options.ordered) {
      // Other queues may use the slot. This queue, and its offset, must not move on while the handler can still act.
      this.wake(reader);
      await call.waitForReturn();
      if (this.session.stopped) return;
    }

    if (isConsumed) {
      for (const { queueOffset } of messages) processQueue.end(queueOffset);
    } else if (failure !== undefined) {
      await this.reschedule(reader, processQueue, first.message, failure);
    } else if (reader.isReading(processQueue)) {
      processQueue.putBack(await Promise.all(messages.map((message) => this.entryToRetry(message))));
    }

    reader.handlerEnded(callId);
    this.wake(reader);
  }

  /**
   * Reports a failed call.
   * @returns undefined for a batch. Its messages are tried alone, so that only the cause of the failure is retried.
   */
  private record(messages: readonly Buffered[], error: unknown): Failure | undefined {
    if (messages.length === 1) return this.failed.record(messages[0] as Buffered, error);
    const text = `a batch of ${messages.length} failed; retrying its messages one by one: ${reasonOf(error)}`;
    this.session.events.report(new ClientError(failureCodeOf(error), text, { cause: error }));
    return undefined;
  }

  /** Keeps trying to return a message to the broker until its retry is due, and then retries it locally. */
  private async reschedule(
    reader: QueueReader,
    processQueue: ProcessQueue,
    message: Buffered,
    failure: Failure,
  ): Promise<void> {
    if (await this.store(reader, message, failure)) return processQueue.end(message.queueOffset);
    const remainingMs = this.failed.remainingMs(failure);
    processQueue.isSuspended = this.options.ordered ?? false;
    void this.session.pause(Math.min(remainingMs, STORE_RETRY_MS)).then(async () => {
      const next = { ...message, reconsumeTimes: message.reconsumeTimes + 1 };
      processQueue.putBack([
        remainingMs > STORE_RETRY_MS ? { message, failure, alone: true } : await this.entryToRetry(next),
      ]);
      processQueue.isSuspended = false;
      this.wake(reader);
    });
  }

  /**
   * Returns a message to its broker without a handler's slot. Otherwise the messages of an unreachable broker would
   * take all slots, and stop the queues of the other brokers. `wake` limits these requests for each queue instead.
   */
  private async store(reader: QueueReader, message: Buffered, failure: Failure): Promise<boolean> {
    this.storing.set(reader, this.storingCountOf(reader) + 1);
    // `wake` can be the caller of this method, so a direct call would nest once for each unreadable message.
    void Promise.resolve().then(() => this.wake(reader));
    const isStored = await this.failed.store(reader.queue, message, failure);
    this.storing.set(reader, this.storingCountOf(reader) - 1);
    return isStored;
  }

  private storingCountOf(reader: QueueReader): number {
    return this.storing.get(reader) ?? 0;
  }

  /** Parses the payload again, because the handler may have modified the value. */
  private async entryToRetry(message: Buffered): Promise<Entry> {
    return { ...(await parsedEntry(message, this.options.schema, this.calls)), alone: true };
  }
}
