import { masterOf } from '@batonmq/cluster-client';
import { isCompressed } from '@batonmq/message';
import { parsePopHandle, type PopHandle } from '@batonmq/protocol';
import { ClientError, checkAborted } from '../errors';
import { MAX_PER_POP } from '../leases/options';
import { Receipts, type Receipt } from '../leases/receipts';
import { unpack, type Buffered } from '../message/buffered';
import { deliveryOf, type Delivery } from '../message/received';
import { Client } from '../session/client';
import { isPermanent } from '../session/events';
import { REQUEST_TIMEOUT_MS } from '../session/session';
import { validate } from '../validation';
import { FailedMessages } from './failed-messages';
import { LateAcks } from './late-acks';
import { receiveOptions, retryDelay, simpleOptions, type ReceiveOptions, type SimpleConsumerOptions } from './options';
import { PopRequests } from './pop-requests';

/** A popped message, invisible to the rest of the group until its invisible time ends. */
export interface LeasedDelivery extends Delivery {
  /** The receipt handle. `extend` replaces it. */
  readonly handle: string;
}

type Popped = Buffered<Pick<LeasedDelivery, 'handle'>>;

/** Maximum duration of one long poll. */
const MAX_POLL_MS = 15_000;
const RETRY_MS = 100;

/**
 * Receives messages by pop. Each is redelivered unless acknowledged within its invisible time. Queues are not assigned,
 * so any number of consumers can share a topic and a slow one does not block the others. Needs RocketMQ 5.0 or later.
 * @example
 * const consumer = new SimpleConsumer({ nameServers, group: 'thumbnails', topic: 'images' });
 * for (const message of await consumer.receive()) await consumer.acknowledge(message);
 */
export class SimpleConsumer extends Client<'error' | 'warning' | 'connect' | 'disconnect' | 'deadLetter'> {
  private readonly requests: PopRequests;
  private readonly receipts: Receipts;
  private readonly failed: FailedMessages;
  private readonly lateAcks: LateAcks;
  private readonly receives = new Set<AbortController>();
  private starting: Promise<void> | undefined;
  private started = false;
  private roundRobin = 0;

  /** @throws ClientError BAD_OPTION, NO_NAME_SERVER */
  constructor(private readonly options: SimpleConsumerOptions) {
    super(options, simpleOptions);
    this.requests = new PopRequests(this.session, options);
    this.receipts = new Receipts(this.session, options);
    this.failed = new FailedMessages(this.session, options);
    this.lateAcks = new LateAcks(this.session, options);
  }

  /**
   * Checks the group, filter and credentials with a broker. Optional, because `receive` does the same.
   * @throws ClientError REQUEST_FAILED, STOPPED
   */
  start(): Promise<void> {
    return this.track(async () => {
      this.starting ??= this.requests.verify().finally(() => {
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
      const { max = MAX_PER_POP, timeoutMs = Infinity, signal } = options;
      checkAborted(signal);
      const controller = new AbortController();
      const abort = (): void => controller.abort(signal?.reason);
      signal?.addEventListener('abort', abort);
      this.receives.add(controller);
      try {
        return await this.poll(
          Math.min(max, MAX_PER_POP),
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
      const receipts = messages.map((message) => this.receiptOf(message));
      for (const { brokerName, handle } of receipts) {
        this.lateAcks.check(brokerName, parsePopHandle(handle) as PopHandle);
      }
      for (const [brokerName, own] of Map.groupBy(receipts, (receipt) => receipt.brokerName)) {
        await this.receipts.acknowledge(brokerName, own);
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
      const handle = await this.receipts.changeInvisibleTime(this.receiptOf(message), invisibleMs, false);
      this.noteIssued({ brokerName: message.brokerName, handle });
      return { ...message, handle };
    });
  }

  protected findProblems(): Promise<string[]> {
    return this.requests.findProblems();
  }

  protected async drain(): Promise<void> {
    for (const receive of this.receives) receive.abort();
    await this.session.within(this.stopTimeoutMs, Promise.allSettled(this.pending));
    await this.requests.unregister();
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
        const messages = this.dropUnreadable(await this.popOnce(max, deadlineMs, signal));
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
    const { topic, invisibleMs = 30_000 } = this.options;
    const { clock, compression } = session.host;

    const route = await session.routes.of(topic);
    const brokerNames = [...route.brokers.keys()].filter((name) => masterOf(route, name) !== undefined);
    const brokerName = brokerNames[this.roundRobin++ % brokerNames.length];
    if (brokerName === undefined) throw new ClientError('NO_ROUTE', `${topic} has no master now`);

    await this.requests.prepare(route, brokerName, signal);

    // Brokers are polled round-robin, so keep each poll short.
    const pollTime = Math.floor(
      Math.min(Math.max(0, deadlineMs - clock.monotonicMs()), brokerNames.length > 1 ? 1000 : MAX_POLL_MS),
    );

    const fields = { maxMsgNums, invisibleTime: invisibleMs, pollTime, bornTime: clock.wallMs() };
    const call = { deadlineMs: clock.monotonicMs() + pollTime + REQUEST_TIMEOUT_MS, signal };
    const popped = await this.requests.pop(brokerName, fields, call);
    if (popped[0] !== undefined) this.noteIssued(popped[0]);
    return popped.map(({ message, handle }) => unpack(Object.assign(message, { extra: { handle } }), compression));
  }

  private noteIssued({ brokerName, handle }: Receipt): void {
    this.lateAcks.issued(brokerName, (parsePopHandle(handle) as PopHandle).popTime);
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

  /** @throws ClientError BAD_OPTION if the handle is invalid or belongs to another topic */
  private receiptOf(message: LeasedDelivery): Receipt {
    const extraInfo = String(message?.handle);
    if (parsePopHandle(extraInfo)?.queueOffset === undefined) {
      throw new ClientError('BAD_OPTION', `"${extraInfo}" is not a valid receipt handle`, {
        hint: 'pass messages from receive as separate arguments: acknowledge(...messages)',
      });
    }
    const { topic } = this.options;
    // Retries and dead letters report their original topic.
    if ((message.topic ?? topic) !== topic && !topic.startsWith('%')) {
      throw new ClientError('BAD_OPTION', `the message is from the topic ${message.topic}, not ${topic}`);
    }
    return { brokerName: message.brokerName, handle: extraInfo };
  }
}
