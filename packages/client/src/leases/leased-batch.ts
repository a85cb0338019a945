import { codeOf, type Cancel } from '@batonmq/host';
import { parsedEntry } from '../consumer/entry';
import { HandlerCall } from '../consumer/handler-call';
import { NonRetryableError, backoffMs, type SuspendError } from '../consumer/retry-policy';
import { ClientError, responseCodeOf } from '../errors';
import { sizeOf, unpack, type Buffered } from '../message/buffered';
import type { Delivery } from '../message/received';
import { failureOf } from '../session/events';
import type { BatchContext } from './batch-context';
import { Lease } from './lease';
import type { Receipt } from './receipts';

/** A popped message. */
export interface Leased extends Receipt {
  /** As it is stored. Its body is decompressed only for the handler. */
  readonly message: Buffered;
  /** A renewal replaces it. */
  handle: string;
}

/** How an attempt has ended. Only a failure counts against `maxRetries`. */
type Outcome =
  | { readonly kind: 'consumed' }
  | { readonly kind: 'returned'; readonly delayMs: number }
  | { readonly kind: 'failed'; readonly error: unknown };

const CONSUMED: Outcome = { kind: 'consumed' };
const RETURNED: Outcome = { kind: 'returned', delayMs: 0 };

/**
 * Runs the handler on popped messages, one after another, and keeps them invisible meanwhile. A batch is one job, or
 * messages of one lite topic.
 */
export class LeasedBatch {
  /** Set it to return the messages that have not been started. */
  isInterrupted: boolean;
  /** The running handler. */
  private call: HandlerCall | undefined;
  private readonly lease: Lease;
  private decompressedBytes = 0;
  private storedBytes: number | undefined;
  private postponing: Promise<void> | undefined;

  /**
   * @param leased at least one message
   * @param slot frees the batch's slot. A batch without one is returned to the broker
   */
  constructor(
    private readonly context: BatchContext,
    private readonly leased: readonly Leased[],
    private slot: Cancel | undefined,
  ) {
    // A lite topic stays blocked while any of its messages is invisible, so renewing the last one is enough.
    this.lease = new Lease(context, leased.at(-1) as Leased);
    this.isInterrupted = slot === undefined;
  }

  get bytes(): number {
    this.storedBytes ??= this.leased.reduce((sum, { message }) => sum + sizeOf(message), 0);
    return this.storedBytes + this.decompressedBytes;
  }

  /** Whether the batch only waits for a handler that has timed out. */
  get hasTimedOut(): boolean {
    return this.call?.hasTimedOut ?? false;
  }

  /** Whether a handler is running within its timeout, or is yet to start. */
  get hasSlot(): boolean {
    return this.slot !== undefined;
  }

  /** Interrupts the batch, and fires the signal of its running handler. */
  abort(code: 'QUEUE_LOST' | 'STOPPED', reason: string): void {
    this.isInterrupted = true;
    this.call?.abort(new ClientError(code, reason));
  }

  /** Returns a job without waiting for its handler, and without counting the attempt. Never rejects. */
  giveUp(): Promise<void> {
    return this.reporting(this.postpone(0, this.leased[0]));
  }

  /**
   * Never rejects. After a failed request the remaining messages return when their invisible time ends.
   * @param previous the handlers start after it
   */
  async run(previous?: Promise<void>): Promise<void> {
    this.lease.keepRenewing(() => this.expire());
    await this.reporting(this.handleAll(previous));
    void this.lease.stopRenewing();
    this.freeSlot();
  }

  private get mayStart(): boolean {
    return !this.isInterrupted && !this.lease.hasExpired;
  }

  private async reporting(work: Promise<void>): Promise<void> {
    const { session } = this.context;
    try {
      await work;
      session.events.recovered('acknowledging');
    } catch (error) {
      if (!session.stopped) session.events.failed('acknowledging', error);
    }
  }

  private async handleAll(previous: Promise<void> | undefined): Promise<void> {
    const { timeSlice } = this.context.session;
    await previous;
    for (const [index, one] of this.leased.entries()) {
      while (timeSlice.isUsedUp()) await timeSlice.next();
      if (!this.mayStart) return this.postpone(0, one);
      if (!(await this.handle(one, this.leased[index + 1]))) return;
    }
  }

  /** @returns whether the message is done */
  private async handle(one: Leased, next: Leased | undefined): Promise<boolean> {
    const { session, failures, topic, acknowledge } = this.context;
    const message = unpack(one.message, session.host.compression);
    this.decompressedBytes = message.body === one.message.body ? 0 : message.body.length;

    const outcome = await this.attempt(message);
    const failure = outcome.kind === 'failed' ? failures.record(message, outcome.error) : undefined;
    // The next pop need not wait until the broker has stored the outcome.
    if (next === undefined || this.hasTimedOut) this.freeSlot();
    // The messages stay invisible meanwhile, so that no consumer runs a second handler for the lite topic.
    if (this.hasTimedOut && this.context.isOrdered) await this.call?.waitForReturn();
    this.call = undefined;
    session.checkRunning();
    // A handler that blocks the event loop returns before the lease's timer runs.
    if (this.lease.hasExpired) this.expire();

    if (outcome.kind === 'returned') return this.postpone(outcome.delayMs, one).then(() => false);
    if (failure !== undefined) {
      const delayMs = failures.remainingMs(failure);
      if (delayMs !== Infinity) return this.postpone(delayMs, next, one).then(() => false);
      if (!(await failures.store({ topic, brokerName: one.brokerName, queueId: 0 }, message, failure))) return false;
    }

    const renewing = next === undefined ? this.lease.stopRenewing() : undefined;
    if (renewing !== undefined) await renewing;
    await acknowledge(one);
    return true;
  }

  private async attempt(stored: Buffered): Promise<Outcome> {
    const { handler, schema, calls, maxRetries } = this.context;
    // Checked before the schema, which may be what crashes the process.
    if (stored.reconsumeTimes > maxRetries) {
      return { kind: 'failed', error: new NonRetryableError('its deliveries were not acknowledged in time') };
    }

    const { message, invalid } = await parsedEntry(stored, schema, calls);
    if (!this.mayStart) return RETURNED;
    if (invalid !== undefined) return { kind: 'failed', error: invalid };

    const call = new HandlerCall(calls, [message]);
    this.call = call;
    try {
      await call.run(([delivery], context) => handler(delivery as Delivery, context));
      return call.isAbandoned ? RETURNED : CONSUMED;
    } catch (error) {
      if (call.isAbandoned) return RETURNED;
      if (codeOf(error) === 'SUSPEND') return { kind: 'returned', delayMs: (error as SuspendError).delayMs };
      return { kind: 'failed', error };
    }
  }

  private freeSlot(): void {
    this.isInterrupted = true;
    this.slot?.();
    this.slot = undefined;
  }

  /**
   * Ends the batch. Only the first call counts.
   * @param suspended the first message whose delivery is not counted
   */
  private postpone(delayMs: number, suspended: Leased | undefined, failed?: Leased): Promise<void> {
    const change = async (): Promise<void> => {
      this.freeSlot();
      await this.lease.stopRenewing();
      // The broker is redelivering an expired job, and would deliver it once more for a new invisible time.
      if (this.lease.hasExpired && !this.context.isOrdered) return;
      if (suspended !== undefined) await this.hide(suspended, delayMs, true);
      if (failed !== undefined) await this.hide(failed, delayMs, false);
    };
    this.postponing ??= change();
    return this.postponing;
  }

  private async hide(one: Leased, delayMs: number, suspend: boolean): Promise<void> {
    const { session, receipts } = this.context;
    const defaultMs = backoffMs(one.message.reconsumeTimes + 1);
    try {
      await receipts.changeInvisibleTime(one, delayMs, suspend);
    } catch (error) {
      // A broker rejects a delay that its timer does not allow. The message would then return within seconds.
      if (responseCodeOf(error) === undefined || delayMs <= defaultMs || this.context.isOrdered) throw error;
      session.events.report(failureOf(`delaying a retry by ${delayMs} ms`, error));
      await receipts.changeInvisibleTime(one, defaultMs, suspend);
    }
  }

  private expire(): void {
    const { session, group, topic, invisibleMs } = this.context;
    const cause = this.lease.failure;
    this.abort('QUEUE_LOST', 'the invisible time could not be renewed');

    const text = `the invisible time of a message of ${topic} could not be renewed, so ${group} probably gets it again`;
    const hint = `no master responded, or the event loop was blocked; invisibleMs is ${invisibleMs}`;
    session.events.warn(topic, new ClientError('ACK_TOO_LATE', text, { hint, cause }));
  }
}
