import { Requests } from '@batonmq/protocol';
import * as v from 'valibot';
import { ClientError } from '../errors';
import { parseValue } from '../message/json';
import { isDelayed, type Message } from '../message/message';
import type { Delivery } from '../message/received';
import { Client } from '../session/client';
import { HeartbeatSender } from '../session/heartbeat-sender';
import { connectionProblems } from '../session/status';
import { Spans } from '../telemetry/spans';
import { topicName, validate } from '../validation';
import { Accumulator } from './accumulator';
import { KeyedSerializer } from './keyed-serializer';
import {
  producerOptions,
  sendOptions,
  type ProducerOptions,
  type SendOptions,
  type SendReceipt,
  type TransactionResolution,
} from './options';
import { PendingReplies, type Reply } from './pending-replies';
import { Publisher, TRANSACTION_PREPARED, type OutgoingMessage } from './publisher';
import { onBroker } from './queue-selector';
import { Registrations } from './registrations';
import { ReplyPaths } from './reply-paths';
import { Transactions } from './transactions';

/**
 * Sends messages and retries them across failovers. Connects on first use; there is no `start`.
 * @typeParam T the type of `Message.value`
 * @example
 * await using producer = new Producer({ nameServers: '127.0.0.1:9876' });
 * const { messageId } = await producer.send({ topic: 'orders', body: 'a book' });
 * @source DefaultMQProducer
 */
export class Producer<T = unknown> extends Client {
  private readonly group: string;
  private readonly heartbeats: HeartbeatSender;
  private readonly publisher: Publisher;
  private readonly accumulator: Accumulator | undefined;
  private readonly transactions: Transactions;
  private readonly replies: PendingReplies;
  private readonly replyPaths: ReplyPaths;
  private readonly registrations: Registrations;
  private readonly spans: Spans | undefined;
  private readonly ordering = new KeyedSerializer();
  /** A send that was still being validated during a flush must not wait in a new batch. */
  private flushes = 0;

  /** @throws ClientError BAD_OPTION; NO_NAME_SERVER when none is given */
  constructor(private readonly options: ProducerOptions<T>) {
    super(options, producerOptions);
    const { session } = this;
    const { group = 'DEFAULT_PRODUCER', autoBatch } = options;
    this.group = group;
    this.heartbeats = new HeartbeatSender(session, { producerGroup: group });
    this.publisher = new Publisher(session, options, group, this.heartbeats);
    this.accumulator = autoBatch
      ? new Accumulator(session.host.timers, this.publisher, autoBatch === true ? {} : autoBatch)
      : undefined;
    this.transactions = new Transactions(session, this.publisher.sender, options, group);
    this.replies = new PendingReplies(session);
    this.replyPaths = new ReplyPaths(session, this.heartbeats);
    this.registrations = new Registrations(session, this.heartbeats, group);
    this.spans = options.telemetry && new Spans(options.telemetry, session.clientId);
  }

  /**
   * Sends a message and resolves when the broker has acknowledged it under its ack rule. Failed attempts are retried on
   * the current master, which can store duplicates with the same `messageId`.
   * @throws ClientError SEND_FAILED on timeout or a non-retryable error; BAD_OPTION, INVALID_PAYLOAD, BUFFER_FULL,
   *   ABORTED, STOPPED
   */
  send(message: Message<T>, options?: SendOptions): Promise<SendReceipt> {
    return this.run(options, () =>
      this.publish(message, undefined, (outgoing) => {
        const { flushes } = this;
        return this.inOrder([outgoing], options, () =>
          options === undefined && flushes === this.flushes && this.accumulator?.accepts(outgoing)
            ? this.accumulator.add(outgoing)
            : this.publisher.send(outgoing, options),
        );
      }),
    );
  }

  /**
   * Sends messages atomically and in order to one queue. At most 4 MiB in total.
   * @throws ClientError as `send`; BAD_OPTION if the destinations differ, or a message is delayed
   */
  sendBatch(messages: readonly Message<T>[], options?: SendOptions): Promise<SendReceipt[]> {
    return this.run(options, async () => {
      validate('messages', v.array(v.unknown()), messages);
      if (messages.length === 0) return [];
      const send = (batch: readonly Message[]) => this.publishBatch(batch, options);
      return this.spans === undefined ? send(messages) : this.spans.send(messages, send);
    });
  }

  /**
   * Sends a half message, runs `work`, and commits or rolls back according to its result. If `work` throws, the message
   * is rolled back and the error rethrown. If the producer crashes, the broker calls `checkTransaction` on any producer
   * of the group; see `register`. A commit also delivers a message that a check has rolled back in the meantime.
   *
   * If this call rejects after `work` has returned, do not repeat `work`. A check then decides, unless one has already
   * rolled the message back. So `checkTransaction` must answer `unknown` for as long as `work` can run.
   * @throws ClientError as `send`; BAD_OPTION without `group` or `checkTransaction`, with an `orderKey`, or if `work`
   *   returns no resolution
   */
  sendInTransaction(
    message: Message<T>,
    work: (receipt: SendReceipt) => Promise<TransactionResolution>,
    options?: SendOptions,
  ): Promise<SendReceipt & { readonly resolution: TransactionResolution }> {
    return this.run(options, async () => {
      if (this.options.checkTransaction === undefined || this.options.group === undefined) {
        throw new ClientError('BAD_OPTION', 'transactions need the options group and checkTransaction', {
          hint: 'the broker checks pending transactions with any producer of the group',
        });
      }
      validate('work', v.function(), work);
      const topic = message?.topic;
      const receipt = await this.publish(message, { TRAN_MSG: 'true', PGROUP: this.group }, (half) =>
        this.inOrder([half], options, () => this.publisher.send(half, options, TRANSACTION_PREPARED)),
      );
      let resolution: TransactionResolution;
      try {
        resolution = await work(receipt);
      } catch (error) {
        await this.transactions.end(topic, receipt, 'rollback').catch(() => {});
        throw error;
      }
      await this.transactions.end(topic, receipt, resolution);
      return { ...receipt, resolution };
    });
  }

  /**
   * Receives the transaction checks of these topics without sending first. Call it at startup, so that transactions
   * that a crash left pending are resolved before the broker discards them. If no server is reachable or a topic
   * does not exist yet, it resolves, keeps trying in the background and emits `error`.
   * @throws ClientError REQUEST_FAILED if the credentials are rejected; BAD_OPTION, STOPPED
   * @source the `topics` of TransactionMQProducer
   */
  register(topics: readonly string[]): Promise<void> {
    return this.track(async () => {
      validate('topics', v.array(topicName), topics);
      await Promise.all(topics.map((topic) => this.registrations.add(topic)));
    });
  }

  /**
   * Sends a message and waits for a consumer's `reply`. The default timeout is 10,000 ms.
   * @throws ClientError as `send`; TIMEOUT; NO_NAME_SERVER or NO_ROUTE if the topic's route is unavailable
   */
  request(message: Message<T>, options?: SendOptions): Promise<Reply> {
    const send = async (properties: Record<string, string>): Promise<unknown> =>
      this.publish(message, properties, async (outgoing) => {
        await this.replyPaths.open(outgoing.message.topic);
        return this.inOrder([outgoing], options, () => this.publisher.send({ ...outgoing, isRequest: true }, options));
      });
    const exchange = (): Promise<Reply> => this.replies.exchange(send, options?.timeoutMs ?? 10_000, options?.signal);
    return this.run(options, () => this.replyPaths.keepOpen(message?.topic, exchange));
  }

  /**
   * Replies to a message sent with `request`.
   * @throws ClientError as `send`; BAD_OPTION if the message is not a request
   */
  reply(request: Delivery, body: Uint8Array | string, options?: SendOptions): Promise<void> {
    return this.run(options, async () => {
      const property = (name: string): string => {
        const value = request?.properties?.get?.(name);
        if (value !== undefined) return value;
        throw new ClientError('BAD_OPTION', 'this message is not a request', {
          hint: 'only messages sent by producer.request can be replied to',
        });
      };
      const copied = Object.fromEntries(
        ['CORRELATION_ID', 'REPLY_TO_CLIENT', 'TTL'].map((name) => [name, property(name)]),
      );
      // That master has just served both clients, so it responds and knows the requester.
      const preferredBroker = request.brokerName;
      await this.publish(
        { topic: `${property('CLUSTER')}_REPLY_TOPIC`, body },
        { ...copied, MSG_TYPE: 'reply' },
        (outgoing) => this.publisher.send({ ...outgoing, preferredBroker }, options, 0, Requests.SendReplyMessageV2),
      );
    });
  }

  /**
   * Cancels a timer message.
   * @throws ClientError SEND_FAILED if it was already delivered or recall is disabled; BAD_OPTION without a handle
   */
  recall(topic: string, receipt: SendReceipt, options?: SendOptions): Promise<void> {
    return this.run(options, async () => {
      validate('topic', topicName, topic);
      if (typeof receipt?.recallHandle !== 'string') {
        throw new ClientError('BAD_OPTION', 'the receipt has no recall handle', {
          hint: 'recall needs delayMs or deliverAtMs on the message, and recallMessageEnable=true on the broker',
        });
      }
      const { recallHandle, brokerName: bname } = receipt;
      const request = Requests.RecallMessage.request({ producerGroup: this.group, topic, recallHandle, bname });
      await this.publisher.sender.untilAcknowledged(topic, onBroker(bname), () => request, options);
    });
  }

  /** Sends open batches now, and resolves when all earlier calls have settled. Each call reports its own failure. */
  async flush(): Promise<void> {
    this.flushes += 1;
    this.accumulator?.flush();
    await Promise.allSettled(this.pending);
  }

  protected findProblems(): Promise<string[]> {
    return connectionProblems(this.session, this.heartbeats, this.heartbeats.watchedTopics);
  }

  protected async drain(): Promise<void> {
    await this.session.within(
      this.stopTimeoutMs,
      this.flush().then(() => this.publisher.traces?.flush()),
    );
    this.publisher.stop();
    await this.heartbeats.unregister();
  }

  private run<R>(options: SendOptions | undefined, call: () => Promise<R>): Promise<R> {
    return this.track(async () => {
      if (options !== undefined) validate('options', sendOptions, options);
      if (this.pending.size >= (this.options.maxPendingSends ?? 100_000)) {
        throw new ClientError('BUFFER_FULL', `${this.pending.size} sends are pending`, {
          hint: 'await earlier sends, or raise maxPendingSends',
        });
      }
      return await call();
    });
  }

  /** Encodes a message and passes it to `send`, within a span if the producer has `telemetry`. */
  private publish(
    message: Message,
    systemProperties: Record<string, string> | undefined,
    send: (outgoing: OutgoingMessage) => Promise<SendReceipt>,
  ): Promise<SendReceipt> {
    const { spans, publisher } = this;
    if (spans === undefined) return send(publisher.prepare(message, systemProperties));
    return spans.send([message], ([traced]) => send(publisher.prepare(traced as Message, systemProperties)));
  }

  private publishBatch(messages: readonly Message[], options: SendOptions | undefined): Promise<SendReceipt[]> {
    const batch = Array.from(messages, (message) => this.publisher.prepare(message));
    const differs = (key: keyof Message): boolean => messages.some((one) => one[key] !== messages[0]?.[key]);
    const hasDelay = batch.some(({ message }) => isDelayed(message));
    if ((['topic', 'orderKey', 'queueId', 'brokerName'] as const).some(differs) || hasDelay) {
      throw new ClientError('BAD_OPTION', 'messages of a batch must have one topic, order key and queue, and no delay');
    }
    if (messages.some(({ liteTopic }) => liteTopic !== undefined)) {
      throw new ClientError('BAD_OPTION', 'messages with a lite topic must be sent one by one');
    }
    return this.inOrder(batch, options, () => this.publisher.sendBatch(batch, options));
  }

  /** Waits for earlier messages with the same order key. Schemas can be asynchronous, so they run after that wait. */
  private inOrder<R>(
    batch: readonly OutgoingMessage[],
    options: SendOptions | undefined,
    send: () => Promise<R>,
  ): Promise<R> {
    const { schema } = this.options;
    const { topic, liteTopic, orderKey = liteTopic } = (batch[0] as OutgoingMessage).message;
    const task =
      schema === undefined ? send : () => Promise.all(batch.map((one) => parseValue(one, schema))).then(send);
    if (orderKey === undefined) return task();
    const result = this.ordering.run(`${topic}\n${orderKey}`, task);
    // An aborted send keeps its position, so later ones cannot overtake earlier ones.
    return options?.signal ? this.session.within(Infinity, result, options.signal).then(() => result) : result;
  }
}
