import type { Cancel } from '@batonmq/host';
import type { Session } from '../session/session';
import type { Receipt, Receipts } from './receipts';

/** A lease then outlasts a failover that takes four fifths of it. */
const RENEWALS_PER_LEASE = 5;

/** What all leases of a consumer have in common. */
export interface LeaseSettings {
  readonly session: Session;
  readonly receipts: Receipts;
  readonly invisibleMs: number;
}

/** Keeps a popped message invisible to the rest of its group. */
export class Lease {
  /** Why the last renewal has failed, if it has. */
  failure: unknown;
  private expiresMs: number;
  private renewing: Promise<void> | undefined;
  private cancelRenewal: Cancel | undefined;

  /** @param receipt of a message that has just been popped. Each renewal replaces its handle */
  constructor(
    private readonly settings: LeaseSettings,
    private readonly receipt: Omit<Receipt, 'handle'> & { handle: string },
  ) {
    this.expiresMs = settings.session.host.clock.monotonicMs() + settings.invisibleMs;
  }

  /** Whether another consumer may have the message by now. */
  get hasExpired(): boolean {
    return this.settings.session.host.clock.monotonicMs() >= this.expiresMs;
  }

  /** Renews the lease until `stopRenewing`, or until it expires. */
  keepRenewing(onExpired: () => void): void {
    const { session, invisibleMs } = this.settings;
    const { clock, timers } = session.host;
    const delayMs = Math.min(invisibleMs / RENEWALS_PER_LEASE, Math.ceil(this.expiresMs - clock.monotonicMs()));
    this.cancelRenewal = timers.after(delayMs, () => {
      if (session.stopped) return;
      if (this.hasExpired) return onExpired();
      this.renew();
      this.keepRenewing(onExpired);
    });
  }

  /** @returns resolves when the receipt's handle no longer changes; undefined if that is so already */
  stopRenewing(): Promise<void> | undefined {
    this.cancelRenewal?.();
    return this.renewing;
  }

  private renew(): void {
    this.renewing ??= this.extend().finally(() => {
      this.renewing = undefined;
    });
  }

  private async extend(): Promise<void> {
    const { session, receipts, invisibleMs } = this.settings;
    const sentMs = session.host.clock.monotonicMs();
    // A slow master gets no second attempt: RocketMQ's would keep a checkpoint for each, and redeliver the message.
    const call = { deadlineMs: this.expiresMs, attemptTimeoutMs: undefined };
    try {
      this.receipt.handle = await receipts.changeInvisibleTime(this.receipt, invisibleMs, false, call);
      if (!this.hasExpired) this.expiresMs = sentMs + invisibleMs;
      this.failure = undefined;
    } catch (error) {
      this.failure = error;
    }
  }
}
