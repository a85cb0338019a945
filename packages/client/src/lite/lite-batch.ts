import { codeOf } from '@batonmq/host';
import { isCompressed, type ReceivedMessage } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { OutgoingRequest } from '@batonmq/remoting';
import type { FailedMessages } from '../consumer/failed-messages';
import { HandlerCall, type CallSettings } from '../consumer/handler-call';
import { NonRetryableError } from '../consumer/retry-policy';
import { ClientError, succeeded } from '../errors';
import { sizeOf, unpack } from '../message/buffered';
import { unreadableBodyError } from '../message/received';
import type { Session } from '../session/session';
import type { LiteDelivery, LiteHandler, SuspendError } from './options';

export interface Leased {
  /** As it is stored. Its body is decompressed only for the handler. */
  readonly message: ReceivedMessage & Pick<LiteDelivery, 'brokerName' | 'liteTopic'>;
  readonly handle: string;
}

export interface BatchContext {
  readonly session: Session;
  readonly failures: FailedMessages;
  readonly handler: LiteHandler;
  readonly group: string;
  readonly topic: string;
  readonly invisibleMs: number;
  readonly maxRetries: number;
  readonly calls: CallSettings;
  /** Called when a batch no longer counts against the consumer's limits. */
  onSlotFreed(): void;
}

/** Runs the handler on the popped messages of one lite topic, one after another, and keeps them invisible meanwhile. */
export class LiteBatch {
  /** Set it to return the messages that have not been started. */
  isInterrupted = false;
  /** The running handler. */
  private call: HandlerCall | undefined;
  private readonly storedBytes: number;
  private decompressedBytes = 0;
  private expiresMs: number;
  private renewing: Promise<unknown> | undefined;
  private cancelRenewal = (): void => {};

  /** @param leased at least one message */
  constructor(
    private readonly context: BatchContext,
    private readonly leased: readonly Leased[],
  ) {
    this.expiresMs = context.session.host.clock.monotonicMs() + context.invisibleMs;
    this.storedBytes = leased.reduce((sum, { message }) => sum + sizeOf(message), 0);
  }

  get bytes(): number {
    return this.storedBytes + this.decompressedBytes;
  }

  /** Whether the lite topic only waits for a handler that has timed out. */
  get hasTimedOut(): boolean {
    return this.call?.hasTimedOut ?? false;
  }

  /** Interrupts the batch, and fires the signal of its running handler. */
  abort(code: 'QUEUE_LOST' | 'STOPPED', reason: string): void {
    this.isInterrupted = true;
    this.call?.abort(new ClientError(code, reason));
  }

  /** Never rejects. After a failed request the remaining messages return when their invisible time ends. */
  async run(previous: Promise<void> | undefined): Promise<void> {
    const { session, invisibleMs } = this.context;
    const { clock, timers } = session.host;
    this.cancelRenewal = timers.every(invisibleMs / 3, () => this.renew());
    try {
      await previous;
      for (const [index, one] of this.leased.entries()) {
        while (session.timeSlice.isUsedUp()) await session.timeSlice.next();
        // After the invisible time another consumer may have them.
        if (this.isInterrupted || clock.monotonicMs() >= this.expiresMs) return await this.postpone(0, one);
        if (!(await this.handle(one, this.leased[index + 1]))) return;
      }
      session.events.recovered('acknowledging');
    } catch (error) {
      if (!session.stopped) session.events.failed('acknowledging', error);
    } finally {
      this.cancelRenewal();
    }
  }

  /** @returns whether the message is done */
  private async handle(one: Leased, next: Leased | undefined): Promise<boolean> {
    const { session, handler, failures, topic, maxRetries, calls } = this.context;
    const { brokerName, liteTopic, body: storedBody } = one.message;
    const message = unpack({ ...one.message, extra: { liteTopic } }, session.host.compression);
    this.decompressedBytes = message.body === storedBody ? 0 : message.body.length;

    const call = new HandlerCall(calls, [message]);
    this.call = call;
    try {
      if (isCompressed(message)) throw unreadableBodyError();
      if (message.reconsumeTimes > maxRetries) {
        throw new NonRetryableError('its deliveries were not acknowledged in time');
      }
      await call.run(([delivery], context) => handler(delivery as LiteDelivery, context));
      if (call.isAbandoned) return this.postpone(0, one).then(() => false);
    } catch (error) {
      if (call.isAbandoned) {
        await this.waitIfTimedOut(call);
        return this.postpone(0, one).then(() => false);
      }
      if (codeOf(error) === 'SUSPEND') return this.postpone((error as SuspendError).delayMs, one).then(() => false);

      const failure = failures.record(message, error);
      await this.waitIfTimedOut(call);
      session.checkRunning();

      const delayMs = failures.remainingMs(failure);
      if (delayMs !== Infinity) return this.postpone(delayMs, next, one).then(() => false);
      if (!(await failures.store({ topic, brokerName, queueId: 0 }, message, failure))) {
        return false;
      }
    } finally {
      this.call = undefined;
    }

    await this.invoke(one, Requests.AckMessage.request(this.receiptOf(one)));
    return true;
  }

  /** The messages stay invisible meanwhile, so that no consumer runs a second handler for the lite topic. */
  private async waitIfTimedOut(call: HandlerCall): Promise<void> {
    if (!call.hasTimedOut) return;
    this.context.onSlotFreed();
    await call.waitForReturn();
  }

  /** Ends the batch. @param suspended the first message whose delivery is not counted */
  private async postpone(delayMs: number, suspended: Leased | undefined, failed?: Leased): Promise<void> {
    this.cancelRenewal();
    await this.renewing;
    if (suspended !== undefined) await this.changeInvisibleTime(suspended, delayMs, true);
    if (failed !== undefined) await this.changeInvisibleTime(failed, delayMs, false);
  }

  /** The lite topic stays blocked while any of its messages is invisible, so renewing the last one is enough. */
  private renew(): void {
    const { session, invisibleMs } = this.context;
    const nowMs = session.host.clock.monotonicMs();
    if (nowMs >= this.expiresMs) return this.abort('QUEUE_LOST', 'the invisible time could not be renewed');
    this.renewing ??= this.changeInvisibleTime(this.leased.at(-1) as Leased, invisibleMs, false)
      .then(
        () => {
          if (session.host.clock.monotonicMs() < this.expiresMs) this.expiresMs = nowMs + invisibleMs;
        },
        () => {},
      )
      .finally(() => {
        this.renewing = undefined;
      });
  }

  private changeInvisibleTime(one: Leased, invisibleMs: number, suspend: boolean): Promise<void> {
    const header = { ...this.receiptOf(one), invisibleTime: Math.ceil(invisibleMs), suspend };
    return this.invoke(one, Requests.ChangeMessageInvisibleTime.request(header));
  }

  private async invoke({ message: { brokerName, liteTopic } }: Leased, request: OutgoingRequest): Promise<void> {
    const { session, topic } = this.context;
    succeeded(await session.invokeMaster({ topic, brokerName }, request), `a message of ${liteTopic}`);
  }

  private receiptOf({ message: { liteTopic, queueOffset: offset, brokerName: bname }, handle: extraInfo }: Leased) {
    return {
      consumerGroup: this.context.group,
      topic: this.context.topic,
      queueId: 0,
      liteTopic,
      offset,
      extraInfo,
      bname,
    };
  }
}
