import * as v from 'valibot';
import { ClientError } from '../errors';
import type { Delivery } from '../message/received';
import { Client } from '../session/client';
import type { ClientEvents } from '../session/events';
import { validate } from '../validation';
import { registerAdminHandlers } from './admin-handlers';
import { AssignedQueues } from './assigned-queues';
import { Dispatcher } from './dispatcher';
import type { HandlerContext } from './handler-call';
import {
  DEFAULT_BATCH_SIZE,
  batchOptions,
  consumerDataOf,
  pushOptions,
  type BatchConsumerOptions,
  type ConsumerOptions,
} from './options';

/** A received message. `value` is its JSON payload if the consumer has a `schema`. */
export type TypedDelivery<T> = Delivery & { readonly value: T };
/** Processes one message, and may be async. Throwing or rejecting marks the delivery as failed. */
export type MessageHandler<T = undefined> = (message: TypedDelivery<T>, context: HandlerContext) => unknown;
/** Processes messages of one queue, given in offset order. */
export type BatchHandler<T = undefined> = (messages: TypedDelivery<T>[], context: HandlerContext) => unknown;

/** What `Consumer` and `BatchConsumer` have in common. The package exports only its type. */
export abstract class PushConsumer<T> extends Client<keyof ClientEvents> {
  private readonly assigned: AssignedQueues;
  private readonly dispatcher: Dispatcher;
  private readonly topics: readonly string[];
  private readonly paused = new Set<string>();

  protected constructor(
    options: ConsumerOptions<T>,
    schema: v.GenericSchema,
    batchSize: number,
    handler: BatchHandler<T>,
  ) {
    super(options, schema);
    const { session, paused } = this;
    const data = consumerDataOf(options, 'CONSUME_PASSIVELY', session.host.clock.wallMs());
    const handle = handler as (messages: Delivery[], context: HandlerContext) => unknown;
    this.topics = data.subscriptionDataSet.map(({ topic }) => topic);

    this.assigned = new AssignedQueues(
      session,
      options,
      data,
      (reader) => this.dispatcher.wake(reader),
      (topic) => (paused.has(topic) ? undefined : this.dispatcher.freeSlots),
    );

    this.dispatcher = new Dispatcher(
      session,
      options,
      this.assigned.budget,
      batchSize,
      handle,
      (queueTopic, topic) => paused.size > 0 && paused.has(this.topics.includes(topic) ? topic : queueTopic),
    );

    registerAdminHandlers(session, this.assigned, async (message) => {
      if (paused.has(message.topic)) throw new ClientError('STOPPED', 'this consumer is paused');
      await this.track(() => this.dispatcher.runDirectly(message));
    });
  }

  /**
   * Joins the group and resolves after the first rebalance attempt. If no server is reachable or the topic does not
   * exist yet, it keeps retrying in the background and emits `error`. The process stays alive until `stop`.
   * @throws ClientError REQUEST_FAILED if a broker rejects the group, filter or credentials, which also stops the
   *   consumer; STOPPED after `stop`
   */
  start(): Promise<void> {
    return this.startOnce(() => this.assigned.start());
  }

  /**
   * Starts no more handlers for these topics (default: all) until `resume`. The consumer keeps its queues.
   * @throws ClientError BAD_OPTION for a topic that is not subscribed
   */
  pause(topics: readonly string[] = this.topics): void {
    validate('topics', v.array(v.picklist(this.topics)), topics);
    for (const topic of topics) this.paused.add(topic);
  }

  /** Reverses `pause` for these topics (default: all). */
  resume(topics: readonly string[] = this.topics): void {
    validate('topics', v.array(v.picklist(this.topics)), topics);
    for (const topic of topics) this.paused.delete(topic);
    for (const reader of this.assigned.readers) this.dispatcher.wake(reader);
  }

  protected findProblems(): Promise<string[]> {
    return this.assigned.findProblems();
  }

  protected async drain(): Promise<void> {
    await this.assigned.stop(this.stopTimeoutMs);
    this.dispatcher.abortDirectCalls();
  }
}

/**
 * A push consumer. Shares its topics' queues with the rest of its group and calls the handler at least once per
 * message. Failed messages are retried with backoff and finally moved to the dead-letter topic `%DLQ%<group>`.
 * @example
 * const consumer = new Consumer({ nameServers, group: 'billing', topic: 'orders' }, (message) => bill(message));
 * await consumer.start();
 * @source DefaultMQPushConsumer
 */
export class Consumer<T = undefined> extends PushConsumer<T> {
  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(options: ConsumerOptions<T>, handler: MessageHandler<T>) {
    super(options, pushOptions, 1, (messages, context) => handler(messages[0] as TypedDelivery<T>, context));
    validate('handler', v.function(), handler);
  }
}

/**
 * A {@link Consumer} whose handler takes several messages. If it throws, it is called again with each message alone,
 * and only those that fail again are retried or dead-lettered.
 * @example
 * await new BatchConsumer({ nameServers, group: 'archive', topic: 'orders' }, (messages) => insert(messages)).start();
 */
export class BatchConsumer<T = undefined> extends PushConsumer<T> {
  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(options: BatchConsumerOptions<T>, handler: BatchHandler<T>) {
    super(options, batchOptions, options?.batchSize ?? DEFAULT_BATCH_SIZE, handler);
    validate('handler', v.function(), handler);
  }
}
