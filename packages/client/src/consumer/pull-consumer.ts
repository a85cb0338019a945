import * as v from 'valibot';
import { ClientError, checkAborted } from '../errors';
import type { Buffered } from '../message/buffered';
import { deliveryOf, type Delivery } from '../message/received';
import { Client } from '../session/client';
import { validate } from '../validation';
import { registerAdminHandlers } from './admin-handlers';
import { AssignedQueues } from './assigned-queues';
import { FailedMessages } from './failed-messages';
import { keyOf, type MessageQueue } from './message-queue';
import { consumerDataOf, pullOptions, receiveOptions, type GroupOptions, type ReceiveOptions } from './options';
import type { ProcessQueue } from './process-queue';
import type { QueueReader } from './queue-reader';

interface Received {
  readonly message: Buffered;
  readonly processQueue: ProcessQueue;
  readonly reader: QueueReader;
}

/**
 * A consumer that returns messages on demand. Received messages count as processed at the next `receive` or `commit`,
 * or when an iteration of `for await` completes. `stop` waits for a running iteration.
 * @example
 * for await (const message of new PullConsumer({ nameServers, group: 'audit', topic: 'orders' })) await write(message);
 * @source DefaultLitePullConsumer
 */
export class PullConsumer
  extends Client<'error' | 'warning' | 'connect' | 'disconnect' | 'rebalance' | 'deadLetter'>
  implements AsyncIterable<Delivery>
{
  private readonly assigned: AssignedQueues;
  private readonly failed: FailedMessages;
  private readonly ready = new Set<QueueReader>();
  private received: Received[] = [];
  private starting: Promise<void> | undefined;
  private startFailure: unknown;
  /** Whether the last `receive` has found nothing, even if it has timed out since. */
  private wantsMessages = false;
  /** Set while a `receive` waits. */
  private wake: (() => void) | undefined;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(options: GroupOptions) {
    super(options, pullOptions);
    const data = consumerDataOf(options, 'CONSUME_ACTIVELY', this.session.host.clock.wallMs());
    this.assigned = new AssignedQueues(
      this.session,
      options,
      data,
      (reader) => {
        this.ready.add(reader);
        this.wake?.();
      },
      () => (this.wantsMessages && this.ready.size === 0 ? 1 : 0),
    );
    this.failed = new FailedMessages(this.session, options);
    registerAdminHandlers(this.session, this.assigned);
  }

  /** The queues currently assigned to this consumer. */
  get queues(): readonly MessageQueue[] {
    return this.assigned.readers.map(({ queue }) => queue);
  }

  /** Joins the group; see `Consumer.start`. Optional, because `receive` does the same. */
  start(): Promise<void> {
    return this.track(() => {
      this.starting ??= this.assigned.start().catch(async (error: unknown) => {
        this.startFailure = error;
        await this.stop();
        throw error;
      });
      return this.starting;
    });
  }

  /**
   * Waits for messages.
   * @returns up to `max` messages; empty on timeout
   * @throws ClientError ABORTED, STOPPED; BAD_OPTION while another `receive` waits; the errors of `start`
   */
  async receive(options: ReceiveOptions = {}): Promise<Delivery[]> {
    validate('options', receiveOptions, options);
    const { max = 32, timeoutMs = Infinity, signal } = options;
    const { timeSlice, host } = this.session;
    const { clock } = host;

    checkAborted(signal);
    if (this.wake !== undefined) {
      throw new ClientError('BAD_OPTION', 'another receive is still waiting', {
        hint: 'use SimpleConsumer for concurrent workers',
      });
    }

    this.markProcessed();
    if (this.starting === undefined) this.start().catch(() => {}); // thrown below

    for (const deadlineMs = clock.monotonicMs() + timeoutMs; ;) {
      if (this.isStopping) throw this.startFailure ?? new ClientError('STOPPED', 'this client is stopped');
      if (timeSlice.isUsedUp()) {
        // The caller's loop may be synchronous. Meanwhile, this call counts as waiting.
        this.wake = () => {};
        await timeSlice.next();
        this.wake = undefined;
        checkAborted(signal);
        continue;
      }

      this.take(max);
      this.wantsMessages = this.received.length === 0;
      this.assigned.budget.grant();
      const leftMs = deadlineMs - clock.monotonicMs();
      if (this.received.length > 0 || leftMs <= 0) return this.received.map(({ message }) => deliveryOf(message));

      const arrival = new Promise<void>((resolve) => {
        this.wake = resolve;
      });
      await this.session.within(leftMs, arrival, signal).finally(() => {
        this.wake = undefined;
      });
    }
  }

  /**
   * Marks all received messages as processed and commits the offsets. Without it, the last batch before `stop` is
   * redelivered.
   * @throws RemotingError, ClientError
   */
  commit(): Promise<void> {
    return this.track(() => {
      this.markProcessed();
      return this.assigned.commit();
    });
  }

  /**
   * Continues a queue at `offset`.
   * @throws ClientError NOT_FOUND if the queue is not assigned to this consumer; BAD_OPTION
   */
  seek(queue: MessageQueue, offset: number): void {
    validate('queue', v.object({}), queue);
    validate('offset', v.pipe(v.number(), v.safeInteger(), v.minValue(0)), offset);
    const reader = this.assigned.readerOf(queue);
    if (reader === undefined) {
      throw new ClientError('NOT_FOUND', `the queue ${keyOf(queue)} is not assigned to this consumer`);
    }
    reader.seek(offset);
  }

  /**
   * Yields one message at a time. A message counts as processed when the loop requests the next one, so not after
   * `break` or an exception. Leaving the loop stops the consumer, and `stop` ends the loop. Do not pass it to
   * `pipeline` or `Readable.from`: streams request messages ahead of writing them, which would commit unwritten ones.
   * @throws the errors of `receive`, including a failure to start
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<Delivery, void, undefined> {
    try {
      for (;;) {
        const [message] = (await this.receive({ max: 1 })) as [Delivery];
        if (this.isStopping) return;
        const { reader } = this.received[0] as Received;
        // The body of a loop has no signal.
        const iteration = reader.handlerStarted({ abort: () => {}, followReset: () => {} });
        try {
          yield message;
          this.markProcessed();
        } finally {
          reader.handlerEnded(iteration);
        }
      }
    } catch (error) {
      if (!this.isStopping || error === this.startFailure) throw error;
    } finally {
      await this.stop();
    }
  }

  protected findProblems(): Promise<string[]> {
    return this.assigned.findProblems();
  }

  protected drain(): Promise<void> {
    this.wake?.();
    return this.assigned.stop(this.stopTimeoutMs);
  }

  private take(max: number): void {
    for (const reader of this.ready) {
      if (this.received.length === max) return;
      this.ready.delete(reader);
      const processQueue = reader.available;
      if (processQueue?.head === undefined) continue;
      for (const { message, invalid } of processQueue.take(max - this.received.length)) {
        if (invalid === undefined) this.received.push({ message, processQueue, reader });
        else void this.skipUnreadable({ message, processQueue, reader });
      }
      this.ready.add(reader);
    }
  }

  private async skipUnreadable({ message, processQueue, reader }: Received): Promise<void> {
    const isStored = await this.failed.storeUnreadable(reader.queue, message, () => reader.isReading(processQueue));
    if (isStored) processQueue.end(message.queueOffset);
  }

  private markProcessed(): void {
    for (const { message, processQueue } of this.received) processQueue.end(message.queueOffset);
    this.received = [];
  }
}
