import { masterOf } from '@batonmq/cluster-client';
import { decodeMessages, isCompressed } from '@batonmq/message';
import {
  Requests,
  parsePopHandle,
  withHandles,
  batchAcksOf,
  formatPopHandle,
  markedTopic,
  releasePopped,
  type PopHandle,
  type SubscriptionData,
  type ConsumerData,
} from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { ClientError, checkAborted, succeeded } from '../errors';
import { inBatches } from '../in-batches';
import { unpack, type Buffered } from '../message/buffered';
import { deliveryOf, type Delivery } from '../message/received';
import { Client } from '../session/client';
import { isPermanent } from '../session/events';
import { HeartbeatSender } from '../session/heartbeat-sender';
import { REQUEST_TIMEOUT_MS } from '../session/session';
import { connectionProblems } from '../session/status';
import { validate } from '../validation';
import { FailedMessages } from './failed-messages';
import { LateAcks } from './late-acks';
import {
  consumerDataOf,
  receiveOptions,
  retryDelay,
  simpleOptions,
  type ReceiveOptions,
  type SimpleConsumerOptions,
} from './options';
import { PopStartOffsets } from './pop-start-offsets';
import { SubscriptionCheck } from './subscription-check';
import { tagMatcher } from './tag-matcher';
import { verifySubscriptions } from './verify-subscriptions';

/** A popped message, invisible to the rest of the group until its invisible time ends. */
export interface LeasedDelivery extends Delivery {
  /** The receipt handle. `extend` replaces it. */
  readonly handle: string;
}

type Popped = Buffered<Pick<LeasedDelivery, 'handle'>>;

const MAX_PER_REQUEST = 32;
/** Maximum duration of one long poll. */
const MAX_POLL_MS = 15_000;
const RETRY_MS = 100;
const SUBSCRIPTION_CHECK_MS = 30_000;
const NO_MESSAGE_CODES = new Set<number>([
  ResponseCode.POLLING_TIMEOUT,
  ResponseCode.POLLING_FULL,
  ResponseCode.PULL_NOT_FOUND,
]);

/**
 * Receives messages by pop. Each is redelivered unless acknowledged within its invisible time. Queues are not assigned,
 * so any number of consumers can share a topic and a slow one does not block the others. Needs RocketMQ 5.0 or later.
 * @example
 * const consumer = new SimpleConsumer({ nameServers, group: 'thumbnails', topic: 'images' });
 * for (const message of await consumer.receive()) await consumer.acknowledge(message);
 */
export class SimpleConsumer extends Client<'error' | 'warning' | 'connect' | 'disconnect' | 'deadLetter'> {
  private readonly data: ConsumerData;
  private readonly heartbeats: HeartbeatSender;
  private readonly failed: FailedMessages;
  private readonly lateAcks: LateAcks;
  private readonly subscriptionCheck: SubscriptionCheck;
  private readonly subscription: SubscriptionData;
  private readonly matches: ReturnType<typeof tagMatcher>;
  private readonly startOffsets: PopStartOffsets | undefined;
  private readonly receives = new Set<AbortController>();
  private starting: Promise<void> | undefined;
  private started = false;
  private roundRobin = 0;
  private nextCheckMs = -Infinity;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(private readonly options: SimpleConsumerOptions) {
    super(options, simpleOptions);
    this.data = consumerDataOf(options, 'CONSUME_POP', this.session.host.clock.wallMs());
    this.heartbeats = new HeartbeatSender(this.session, { consumer: this.data });
    this.failed = new FailedMessages(this.session, options);
    this.lateAcks = new LateAcks(this.session, options);
    this.subscriptionCheck = new SubscriptionCheck(this.session, this.data);
    this.subscription = this.data.subscriptionDataSet[0] as SubscriptionData;
    this.matches = tagMatcher(this.subscription);
    if (options.from === 'last') {
      this.startOffsets = new PopStartOffsets(this.session, this.heartbeats, options, this.subscription);
    }
  }

  /**
   * Checks the group, filter and credentials with a broker. Optional, because `receive` does the same.
   * @throws ClientError REQUEST_FAILED, STOPPED
   */
  start(): Promise<void> {
    return this.track(async () => {
      this.starting ??= verifySubscriptions(this.session, this.heartbeats, this.data).finally(() => {
        this.starting = undefined;
      });
      await this.starting;
      this.started = true;
    });
  }

  /**
   * Long-polls for messages, retrying transient failures until the timeout.
   * @returns up to `max` messages (at most 32); empty on timeout
   * @throws ClientError ABORTED, STOPPED; a permanent error, or that of the last attempt
   */
  receive(options: ReceiveOptions = {}): Promise<LeasedDelivery[]> {
    return this.track(async () => {
      validate('options', receiveOptions, options);
      const { max = MAX_PER_REQUEST, timeoutMs = Infinity, signal } = options;
      checkAborted(signal);
      const controller = new AbortController();
      const abort = (): void => controller.abort(signal?.reason);
      signal?.addEventListener('abort', abort);
      this.receives.add(controller);
      try {
        return await this.poll(
          Math.min(max, MAX_PER_REQUEST),
          this.session.host.clock.monotonicMs() + timeoutMs,
          controller.signal,
        );
      } catch (error) {
        throw this.isStopping ? new ClientError('STOPPED', 'this client is stopped') : error;
      } finally {
        this.receives.delete(controller);
        signal?.removeEventListener('abort', abort);
      }
    });
  }

  /**
   * Acknowledges messages, also across a failover. After its invisible time, a message is still acknowledged, but it
   * is probably redelivered, and the event `warning` reports ACK_TOO_LATE.
   * @throws ClientError, RemotingError
   */
  acknowledge(...messages: readonly LeasedDelivery[]): Promise<void> {
    return this.track(async () => {
      const { group, topic } = this.options;
      const receipts = messages.map((message) => this.receiptOf(message));
      for (const { bname, extraInfo } of receipts) this.lateAcks.check(bname, parsePopHandle(extraInfo) as PopHandle);
      for (const brokerName of new Set(receipts.map(({ bname }) => bname))) {
        for (const batch of inBatches(receipts.filter(({ bname }) => bname === brokerName))) {
          const request =
            batch.length === 1 && batch[0] !== undefined
              ? Requests.AckMessage.request(batch[0])
              : Requests.BatchAckMessage.request(
                  {},
                  {
                    brokerName,
                    acks: batchAcksOf(
                      topic,
                      group,
                      batch.map(({ extraInfo }) => extraInfo),
                    ),
                  },
                );
          succeeded(await this.session.invokeMaster({ topic, brokerName }, request), 'acknowledging');
        }
      }
    });
  }

  /**
   * Sets the invisible time to `invisibleMs` from now; 0 releases the message.
   * @returns the message with its new handle
   * @throws ClientError, RemotingError
   */
  extend(message: LeasedDelivery, invisibleMs: number): Promise<LeasedDelivery> {
    return this.track(async () => {
      validate('invisibleMs', retryDelay, invisibleMs);
      const type = Requests.ChangeMessageInvisibleTime;
      const receipt = this.receiptOf(message);
      const request = type.request({ ...receipt, invisibleTime: Math.ceil(invisibleMs) });
      const response = await this.session.invokeMaster(
        { topic: this.options.topic, brokerName: receipt.bname },
        request,
      );
      const { reviveQid: reviveQueueId, ...times } = type.response.header.of(succeeded(response, 'extending'));
      this.lateAcks.issued(receipt.bname, times.popTime);
      const next = {
        ...(parsePopHandle(message.handle) as PopHandle),
        ...times,
        reviveQueueId,
        startOffset: receipt.offset,
      };
      return { ...message, handle: formatPopHandle(next) };
    });
  }

  protected findProblems(): Promise<string[]> {
    return connectionProblems(this.session, this.heartbeats, [this.options.topic]);
  }

  protected async drain(): Promise<void> {
    for (const receive of this.receives) receive.abort();
    await this.session.within(this.stopTimeoutMs, Promise.allSettled(this.pending));
    await this.heartbeats.unregister();
  }

  private async poll(max: number, deadlineMs: number, signal: AbortSignal): Promise<LeasedDelivery[]> {
    const {
      session,
      options: { topic },
    } = this;
    if (!this.started) await session.within(Infinity, this.start(), signal);
    for (;;) {
      const leftMs = Math.max(0, deadlineMs - session.host.clock.monotonicMs());
      try {
        const messages = this.dropUnreadable(this.dropOtherTags(await this.popOnce(max, deadlineMs, signal)));
        session.events.recovered('receiving');
        if (messages.length > 0 || leftMs === 0) return messages.map(deliveryOf);
      } catch (error) {
        checkAborted(signal);
        if (leftMs === 0 || isPermanent(error)) throw error;
        session.events.failed('receiving', error);
        await session.pause(Math.min(RETRY_MS, leftMs), signal);
        await session.within(
          leftMs,
          session.routes.refresh(topic).catch(() => {}),
          signal,
        );
      }
    }
  }

  private async popOnce(maxMsgNums: number, deadlineMs: number, signal: AbortSignal): Promise<Popped[]> {
    const { session } = this;
    const { group, topic, invisibleMs = 30_000, from } = this.options;
    const { clock, compression } = session.host;

    const route = await session.routes.of(topic);
    const brokerNames = [...route.brokers.keys()].filter((name) => masterOf(route, name) !== undefined);
    const brokerName = brokerNames[this.roundRobin++ % brokerNames.length];
    if (brokerName === undefined) throw new ClientError('NO_ROUTE', `${topic} has no master now`);

    const master = masterOf(route, brokerName) as string;
    this.heartbeats.maintain(topic, master);
    if (clock.monotonicMs() >= this.nextCheckMs) {
      this.nextCheckMs = clock.monotonicMs() + SUBSCRIPTION_CHECK_MS;
      // If the master is unavailable, the pop reports it.
      this.subscriptionCheck.membersAt(master, topic).catch(() => {});
    }
    if (this.startOffsets !== undefined) {
      await session.within(Infinity, this.startOffsets.ensure(route, brokerName), signal);
    }

    // Brokers are polled round-robin, so keep each poll short.
    const pollTime = Math.floor(
      Math.min(Math.max(0, deadlineMs - clock.monotonicMs()), brokerNames.length > 1 ? 1000 : MAX_POLL_MS),
    );

    const request = Requests.PopMessage.request({
      consumerGroup: group,
      topic,
      queueId: -1,
      bname: brokerName,
      maxMsgNums,
      invisibleTime: invisibleMs,
      pollTime,
      bornTime: clock.wallMs(),
      initMode: from === 'last' ? 1 : 0,
      expType: this.subscription.expressionType,
      exp: this.subscription.subString,
      order: false,
    });

    const response = await session.invokeMaster({ topic, brokerName }, request, {
      deadlineMs: clock.monotonicMs() + pollTime + REQUEST_TIMEOUT_MS,
      attemptTimeoutMs: undefined,
      signal,
      onLateResponse: (sent, late) => this.release(brokerName, sent, late),
    });
    if (NO_MESSAGE_CODES.has(response.code)) return [];

    const header = Requests.PopMessage.response.header.of(succeeded(response, `popping ${topic}`));
    this.lateAcks.issued(brokerName, header.popTime);
    const messages = decodeMessages(Requests.PopMessage.response.body.of(response));
    return withHandles(messages, header, brokerName).map(({ message, handle, reconsumeTimes }) =>
      unpack(Object.assign(message, { reconsumeTimes, brokerName, extra: { handle } }), compression),
    );
  }

  private dropUnreadable(messages: Popped[]): Popped[] {
    for (const message of messages.filter(isCompressed)) {
      const queue = { topic: this.options.topic, brokerName: message.brokerName, queueId: message.queueId };
      // If either step fails, the message is redelivered and both are repeated.
      this.track(async () => {
        if (await this.failed.storeUnreadable(queue, message)) await this.acknowledge(deliveryOf(message));
      }).catch(() => {});
    }
    return messages.filter((message) => !isCompressed(message));
  }

  private dropOtherTags(messages: Popped[]): Popped[] {
    const { matches } = this;
    if (matches === undefined || messages.every(matches)) return messages;
    // If this fails, they are redelivered and dropped again.
    this.acknowledge(...messages.filter((message) => !matches(message)).map(deliveryOf)).catch(() => {});
    return messages.filter(matches);
  }

  /** Best effort: otherwise the messages reappear after their invisible time. */
  private release(brokerName: string, request: OutgoingRequest, response: RemotingCommand): void {
    const { topic } = this.options;
    releasePopped(request, response, brokerName, (one) => this.session.invokeMaster({ topic, brokerName }, one)).catch(
      () => {},
    );
  }

  /** @throws ClientError BAD_OPTION if the handle is invalid or belongs to another topic */
  private receiptOf(message: LeasedDelivery) {
    const extraInfo = String(message?.handle);
    const handle = parsePopHandle(extraInfo);
    if (handle?.queueOffset === undefined) {
      throw new ClientError('BAD_OPTION', `"${extraInfo}" is not a valid receipt handle`, {
        hint: 'pass messages from receive as separate arguments: acknowledge(...messages)',
      });
    }
    const { group: consumerGroup, topic } = this.options;
    // Retries and dead letters report their original topic.
    if ((message.topic ?? topic) !== topic && !topic.startsWith('%')) {
      throw new ClientError('BAD_OPTION', `the message is from the topic ${message.topic}, not ${topic}`);
    }
    const { queueId, queueOffset: offset, retry } = handle;
    return {
      consumerGroup,
      topic: markedTopic(topic, consumerGroup, retry),
      queueId,
      offset,
      extraInfo,
      bname: message.brokerName,
    };
  }
}
