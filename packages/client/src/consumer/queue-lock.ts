import { textOf, type Cancel } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ClientError } from '../errors';
import type { Session } from '../session/session';
import { keyOf, type MessageQueue } from './message-queue';

/** Locks expire on the broker after 60 s (broker.md 9.1). */
const RENEW_MS = 10_000;
const TRUSTED_MS = 40_000;
/**
 * BatonMQ's brokers also end a lock 7 s after its connection has closed, which this process may notice late or never.
 * So a handler starts only within this time of a grant.
 */
const STARTS_WITHIN_MS = 5000;
/** A later grant has used up the margin, and counts only if the connection is still open. */
const PROMPT_MS = 2000;
/** How long handlers may go on after the connection has closed, unless the queue is locked again. */
const OUTLIVES_CONNECTION_MS = 5000;
const RETRY_MS = 500;
/** In an ordinary rebalance, the previous owner releases the lock sooner. */
const WARN_AFTER_MS = 5000;

export interface LockListener {
  /** The lock turned out to be lost, or a handler that `mayStart` has refused may start now. */
  onAnswer(): void;
  /** The connection has been closed for so long that another member may get the lock. */
  onDoubt(): void;
}

/** A broker-side queue lock. It keeps two consumers from processing the same queue during a rebalance. */
export class QueueLock {
  /** Where the lock was last requested. */
  private address: string | undefined;
  /** When the last request that was granted left, and when its answer was read. */
  private grantedMs = -Infinity;
  private answeredMs = -Infinity;
  /** When the connection closed, until the queue is locked again. */
  private disconnectedMs: number | undefined;
  private hasRefusedStart = false;
  private deniedSinceMs: number | undefined;
  private cancel: Cancel | undefined;
  private request: Promise<boolean> | undefined;

  constructor(
    private readonly session: Session,
    private readonly consumerGroup: string,
    private readonly queue: MessageQueue,
    private readonly listener: LockListener,
  ) {}

  /** Whether the connection has closed since the lock was granted. */
  get isDisconnected(): boolean {
    return this.disconnectedMs !== undefined;
  }

  /** @param master the current master, if known; a new master does not have the lock */
  isHeld(master = this.address): boolean {
    return master === this.address && this.ageMs < TRUSTED_MS;
  }

  /** Whether a handler may start now. A busy queue is renewed early enough that its handlers never wait. */
  mayStart(master: string | undefined): boolean {
    if (!this.isHeld(master)) return false;
    const { unconfirmedMs } = this;
    if (unconfirmedMs >= STARTS_WITHIN_MS) this.hasRefusedStart = true;
    if (unconfirmedMs >= STARTS_WITHIN_MS / 2 && this.request === undefined) this.renew();
    return unconfirmedMs < STARTS_WITHIN_MS;
  }

  /** Whether the lock has ended at the master that granted it, which is asked if it may have. False if unknown. */
  async hasEnded(master: string | undefined): Promise<boolean> {
    if (master === undefined || master !== this.address) return false;
    // The first request may only find that the connection has closed.
    for (let tries = 0; tries < 2 && this.isHeld(master) && this.unconfirmedMs >= STARTS_WITHIN_MS; tries++) {
      await this.acquire(master).catch(() => {});
    }
    return !this.isHeld(master);
  }

  /** Acquires the lock and keeps renewing it. @returns false if another member holds it */
  acquire(address: string): Promise<boolean> {
    if (address === this.address && this.request !== undefined) return this.request;
    if (address !== this.address) this.grantedMs = -Infinity;
    this.address = address;
    this.cancel ??= this.session.host.timers.every(RETRY_MS, () => this.maintain());

    const request = this.ask(address).finally(() => {
      if (this.request === request) this.request = undefined;
    });
    this.request = request;
    return request;
  }

  connectionLost(address: string): void {
    if (address === this.address) this.disconnectedMs ??= this.session.host.clock.monotonicMs();
  }

  /** For a handler that does not return: lets the lock expire after its full time, even if this client disconnects. */
  async abandon(): Promise<void> {
    await this.stopRenewing();
    if (this.address === undefined || !this.isHeld()) return;
    await this.session.call(this.address, Requests.LockBatchMq, {}, this.body()).catch(() => {});
  }

  /** Best effort: if it fails, the lock expires. */
  async release(): Promise<void> {
    await this.stopRenewing();
    if (this.address !== undefined) {
      // A new master inherits the lock, so the request must follow a failover.
      await this.session.invokeMaster(this.queue, Requests.UnlockBatchMq.request({}, this.body())).catch(() => {});
    }
  }

  private get ageMs(): number {
    return this.session.host.clock.monotonicMs() - this.grantedMs;
  }

  private get unconfirmedMs(): number {
    return this.isDisconnected ? Infinity : this.session.host.clock.monotonicMs() - this.answeredMs;
  }

  private async stopRenewing(): Promise<void> {
    this.cancel?.();
    await this.request?.catch(() => {});
  }

  private async ask(address: string): Promise<boolean> {
    const { clock, timers } = this.session.host;
    const sinceMs = clock.monotonicMs();
    const wasHeld = this.isHeld();
    const { header, body } = await this.session.call(
      address,
      Requests.LockBatchMq,
      { connectedTo: address },
      this.body(),
    );
    const isGranted = body.lockOKMQSet.length > 0;
    if (isGranted) this.deniedSinceMs = undefined;
    else this.reportDenial(sinceMs);
    if (address !== this.address) return false;

    this.disconnectedMs = undefined;
    // The event loop may have been blocked, so that the end of the connection waits behind the answer.
    if (clock.monotonicMs() - sinceMs > PROMPT_MS) await sleep(timers, 1);
    if (address !== this.address) return false;

    // After an interruption, another member may have moved the queue on. The reader then starts at the stored offset.
    const wasInterrupted = wasHeld && header.isRenewal === false;
    this.grantedMs = isGranted && !wasInterrupted ? sinceMs : -Infinity;
    this.answeredMs = clock.monotonicMs();
    if (this.hasRefusedStart || !this.isHeld()) {
      this.hasRefusedStart = false;
      this.listener.onAnswer();
    }
    return isGranted;
  }

  private maintain(): void {
    if (!this.isHeld()) return;
    const disconnectedForMs = this.session.host.clock.monotonicMs() - (this.disconnectedMs ?? Infinity);
    if (disconnectedForMs >= OUTLIVES_CONNECTION_MS) this.listener.onDoubt();
    if (this.isDisconnected || this.hasRefusedStart || this.ageMs >= RENEW_MS) this.renew();
  }

  private reportDenial(nowMs: number): void {
    this.deniedSinceMs ??= nowMs;
    const waitedMs = Math.round(nowMs - this.deniedSinceMs);
    if (waitedMs < WARN_AFTER_MS) return;
    const key = keyOf(this.queue);
    const text = `${key} has waited ${waitedMs} ms for its lock, which another member of ${this.consumerGroup} holds`;
    const hint = 'that member is still handling a message, or it ended without stop() and its lock expires within 60 s';
    this.session.events.warn(key, new ClientError('QUEUE_LOCKED', text, { hint }));
  }

  private renew(): void {
    this.acquire(this.address as string).catch((error: unknown) =>
      this.session.host.log.debug({ ...this.queue, error: textOf(error) }, 'failed to renew queue lock'),
    );
  }

  private body() {
    return {
      consumerGroup: this.consumerGroup,
      clientId: this.session.clientId,
      mqSet: [this.queue],
      onlyThisBroker: false,
    };
  }
}
