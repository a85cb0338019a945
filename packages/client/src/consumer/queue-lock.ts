import { textOf, type Cancel } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ClientError } from '../errors';
import type { Session } from '../session/session';
import { keyOf, type MessageQueue } from './message-queue';

/** Locks expire on the broker after 60 s (broker.md 9.1). */
const RENEW_MS = 10_000;
const TRUSTED_MS = 40_000;
/** In an ordinary rebalance, the previous owner releases the lock sooner. */
const WARN_AFTER_MS = 5000;

/** A broker-side queue lock. It keeps two consumers from processing the same queue during a rebalance. */
export class QueueLock {
  /** Where the lock was last requested. */
  private address: string | undefined;
  private grantedMs = -Infinity;
  private deniedSinceMs: number | undefined;
  private cancel: Cancel | undefined;
  private request: Promise<unknown> | undefined;

  constructor(
    private readonly session: Session,
    private readonly consumerGroup: string,
    private readonly queue: MessageQueue,
  ) {}

  /** @param master the current master, if known; a new master does not have the lock */
  isHeld(master = this.address): boolean {
    return master === this.address && this.session.host.clock.monotonicMs() - this.grantedMs < TRUSTED_MS;
  }

  /** Acquires the lock and keeps renewing it. @returns false if another member holds it */
  async acquire(address: string): Promise<boolean> {
    const { clock, timers } = this.session.host;
    const sinceMs = clock.monotonicMs();
    if (address !== this.address) this.grantedMs = -Infinity;
    this.address = address;
    this.cancel ??= timers.every(RENEW_MS, () => this.renew());
    const request = this.session.call(address, Requests.LockBatchMq, {}, this.body());
    this.request = request;
    const { body } = await request;
    if (address === this.address) this.grantedMs = body.lockOKMQSet.length > 0 ? sinceMs : -Infinity;
    if (body.lockOKMQSet.length > 0) this.deniedSinceMs = undefined;
    else this.reportDenial(sinceMs);
    return this.isHeld(address);
  }

  /** Stops renewing, so that the lock expires. */
  abandon(): void {
    this.cancel?.();
  }

  /** Best effort: if it fails, the lock expires. */
  async release(): Promise<void> {
    this.abandon();
    await this.request?.catch(() => {});
    if (this.address !== undefined) {
      // A new master inherits the lock, so the request must follow a failover.
      await this.session.invokeMaster(this.queue, Requests.UnlockBatchMq.request({}, this.body())).catch(() => {});
    }
  }

  private reportDenial(nowMs: number): void {
    this.deniedSinceMs ??= nowMs;
    const waitedMs = Math.round(nowMs - this.deniedSinceMs);
    if (waitedMs < WARN_AFTER_MS) return;
    const key = keyOf(this.queue);
    const text = `${key} has waited ${waitedMs} ms for its lock, which another member of ${this.consumerGroup} holds`;
    const hint = 'that member is still handling a message, or it ended without stop() and its lock expires after 60 s';
    this.session.events.warn(key, new ClientError('QUEUE_LOCKED', text, { hint }));
  }

  private renew(): void {
    if (this.address === undefined || !this.isHeld()) return;
    this.acquire(this.address).catch((error: unknown) =>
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
