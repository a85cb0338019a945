import { codeOf, textOf, declareLimit, type Cancel, type Host } from '@batonmq/host';
import { ChurnMap, yieldToEventLoop } from '@batonmq/host/internals';
import { ORDERED } from '@batonmq/protocol';
import { Pool } from '@batonmq/remoting/internals';
import type { ProxySettings } from '../settings';
import type { Deliveries, Delivery } from './deliveries';
import type { ReceiptLookup } from './receipt-lookup';
import type { ReceiptHandle } from './receipt-handle';

const MAX_MESSAGES = 500_000;
/** Per broker and user, so that an unreachable broker or a busy user delays no other. */
const MAX_CONCURRENT = 512;
/** Renewals start this much earlier for each held message, so that all finish in time even if they expire together. */
const AHEAD_MS_PER_MESSAGE = 0.25;
const CALL_MS = 3000;

const minRenewAheadMs = (config: ProxySettings): number =>
  config.renewAheadTimeMillis + config.renewSchedulePeriodMillis;

/** No proxy renews a message that has more invisible time left than this. */
export const maxRenewAheadMs = (config: ProxySettings): number =>
  Math.max(minRenewAheadMs(config), (config.defaultInvisibleTimeMills * 2) / 3);

/** The client to which a response has delivered messages. */
interface Recipient {
  readonly user?: string | undefined;
  /** Whether the user may still receive the messages. The proxy renews them with its own credentials. */
  readonly isAllowed?: (() => boolean) | undefined;
  /**
   * While this is true, the messages are not renewed, because nothing would ever acknowledge one that was lost on its
   * way. They are not released either: the client may still be processing them, and can acknowledge them at any proxy.
   */
  readonly mayLackMessage?: (() => boolean) | undefined;
}

/** Times are monotonic, because the wall clocks of the proxy and the broker may differ or jump. */
interface Renewal extends Recipient {
  readonly clientKey: string;
  /** The handle that the client has. */
  readonly given: string;
  delivery: Delivery;
  /** Delivery attempt, from 1. */
  readonly attempt: number;
  /** Renewing stops at this time. */
  readonly lastMs: number;
  expiresMs: number;
  /** A client call is using the current handle; a renewal before this time could invalidate it. */
  claimedUntilMs: number;
  failures: number;
  wasRenewed: boolean;
  /** The valid handle is unknown until this settles. */
  renewing: Promise<void> | undefined;
}

interface Backlog {
  /** The most urgent renewal is last. */
  due: Renewal[];
  /** Messages of clients that have left. They wait for `due`, because a late release only delays a redelivery. */
  readonly released: Renewal[];
  workers: number;
}

/**
 * Keeps messages invisible while their clients process them. Each renewal yields a new handle, and clients know only
 * the first, so calls resolve it here. Each extension is short, so that a proxy crash delays messages only briefly.
 */
export class Renewals {
  /** By `clientKeyOf`, then by the client's handle. */
  private readonly held = new ChurnMap<string, Map<string, Renewal>>();
  /** By broker name and user. */
  private readonly backlogs = new Map<string, Backlog>();
  /** Includes the messages that wait for their release. */
  private readonly count: Pool;
  private releasing = 0;
  private stopping: Promise<void> | undefined;
  private onReleased = (): void => {};
  private stopDeadlineMs = Infinity;
  /** Messages whose renewal stopped since the last warning. */
  private dropped = 0;
  private dropReason = '';
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'limits'>,
    private readonly deliveries: Pick<Deliveries, 'changeInvisibleTime'>,
    private readonly receiptLookup: Pick<ReceiptLookup, 'isHandledElsewhere'>,
    private readonly config: ProxySettings,
  ) {
    this.count = new Pool(host.limits, declareLimit('renewedMessages'), MAX_MESSAGES);
  }

  start(): void {
    this.cancel = this.host.timers.every(this.config.renewSchedulePeriodMillis, () => this.renewDue());
  }

  /** Releases all held messages, for at most 3 s. */
  async stop(): Promise<void> {
    this.cancel();
    this.stopDeadlineMs = this.host.clock.monotonicMs() + CALL_MS;
    for (const clientKey of this.held.keys()) this.release(clientKey);
    if (this.releasing > 0) {
      this.stopping ??= new Promise((resolve) => {
        this.onReleased = resolve;
      });
      await this.stopping;
    }
  }

  get size(): number {
    return this.count.used - this.releasing;
  }

  /**
   * Call right after the pop.
   * @param given the handle that the client receives
   */
  add(
    clientKey: string,
    given: string,
    delivery: Delivery,
    attempt: number,
    { user, isAllowed, mayLackMessage }: Recipient = {},
  ): void {
    this.forget(clientKey, given);
    if (!this.count.admits(user)) return this.drop({ clientKey, given }, `a proxy renews ${MAX_MESSAGES} messages`);

    let ofClient = this.held.get(clientKey);
    if (ofClient === undefined) {
      ofClient = new Map();
      this.held.set(clientKey, ofClient);
    }

    this.count.add(user, 1);
    const nowMs = this.host.clock.monotonicMs();
    const lastMs = nowMs + this.config.renewMaxTimeMillis;
    const expiresMs = nowMs + delivery.handle.invisibleTime;
    ofClient.set(given, {
      clientKey,
      user,
      isAllowed,
      mayLackMessage,
      given,
      delivery,
      attempt,
      lastMs,
      expiresMs,
      claimedUntilMs: 0,
      failures: 0,
      wasRenewed: false,
      renewing: undefined,
    });
  }

  /** The valid handle for a client's handle; undefined if it has expired or is not renewed here. */
  async current(clientKey: string, given: string): Promise<ReceiptHandle | undefined> {
    const held = this.held.get(clientKey)?.get(given);
    if (held === undefined) return undefined;
    held.claimedUntilMs = this.host.clock.monotonicMs() + CALL_MS;
    if (held.renewing !== undefined) await held.renewing;
    return held.expiresMs >= this.host.clock.monotonicMs() ? held.delivery.handle : undefined;
  }

  /** Whether this proxy renews the message. */
  has(clientKey: string, given: string): boolean {
    return this.held.get(clientKey)?.has(given) === true;
  }

  /** The delivery attempt, from 1; undefined if the message is not renewed here. */
  attempt(clientKey: string, given: string): number | undefined {
    return this.held.get(clientKey)?.get(given)?.attempt;
  }

  /** Stops renewing a message. */
  forget(clientKey: string, given: string): void {
    const ofClient = this.held.get(clientKey);
    const held = ofClient?.get(given);
    if (ofClient === undefined || held === undefined) return;
    ofClient.delete(given);
    this.count.add(held.user, -1);
    if (ofClient.size === 0) this.held.delete(clientKey);
  }

  /** Makes the unacked messages of a disconnected client visible soon. */
  release(clientKey: string): void {
    const ofClient = this.held.get(clientKey);
    if (ofClient === undefined) return;
    this.held.delete(clientKey);
    this.releasing += ofClient.size;
    for (const held of ofClient.values()) {
      const backlog = this.backlogOf(held);
      backlog.released.push(held);
      this.addWorkers(backlog, 1);
    }
  }

  private renewDue(): void {
    const { config, backlogs } = this;
    const nowMs = this.host.clock.monotonicMs();
    const aheadMs = Math.min(minRenewAheadMs(config) + this.size * AHEAD_MS_PER_MESSAGE, maxRenewAheadMs(config));

    for (const backlog of backlogs.values()) backlog.due = [];
    for (const ofClient of this.held.values()) {
      for (const held of ofClient.values()) {
        if (held.renewing !== undefined) continue;
        // Asked in every round, because the answer can depend on a ping that an earlier round has sent.
        const isInDoubt = held.mayLackMessage?.() === true;
        if (nowMs > held.lastMs) {
          this.drop(held, 'renewMaxTimeMillis is exceeded');
        } else if (nowMs > held.expiresMs) {
          this.drop(
            held,
            isInDoubt ? 'the connection to the client broke or stalled' : 'the invisible time ended before a renewal',
          );
        } else if (held.expiresMs - nowMs <= aheadMs && !isInDoubt) {
          this.backlogOf(held).due.push(held);
        }
      }
    }

    for (const [key, backlog] of backlogs) {
      backlog.due.sort((a, b) => b.expiresMs - a.expiresMs);
      this.addWorkers(backlog, backlog.due.length);
      if (backlog.workers === 0) backlogs.delete(key);
    }

    if (this.dropped === 0) return;
    this.host.log.warn(
      { count: this.dropped, reason: this.dropReason },
      'stopped renewing messages; they will be redelivered',
    );
    this.dropped = 0;
  }

  private backlogOf({ delivery, user }: Renewal): Backlog {
    const key = `${delivery.handle.brokerName} ${user ?? ''}`;
    let backlog = this.backlogs.get(key);
    if (backlog === undefined) {
      backlog = { due: [], released: [], workers: 0 };
      this.backlogs.set(key, backlog);
    }
    return backlog;
  }

  private addWorkers(backlog: Backlog, count: number): void {
    for (let left = Math.min(count, MAX_CONCURRENT - backlog.workers); left > 0; left--) void this.drain(backlog);
  }

  private async drain(backlog: Backlog): Promise<void> {
    backlog.workers += 1;
    while (backlog.due.length + backlog.released.length > 0) {
      await yieldToEventLoop(this.host.timers);
      const held = backlog.due.pop();
      if (held === undefined) {
        await this.releaseNext(backlog);
        continue;
      }
      const isHeld = this.held.get(held.clientKey)?.get(held.given) === held;
      const nowMs = this.host.clock.monotonicMs();
      if (!isHeld || nowMs < held.claimedUntilMs || nowMs > held.expiresMs) continue;
      held.renewing = this.renew(held, nowMs);
      await held.renewing;
      held.renewing = undefined;
    }
    backlog.workers -= 1;
  }

  /** On failure the message returns when its invisible time ends. */
  private async releaseNext({ released }: Backlog): Promise<void> {
    const held = released.pop();
    if (held === undefined) return;
    await held.renewing;
    const nowMs = this.host.clock.monotonicMs();
    const deadlineMs = Math.min(nowMs + CALL_MS, held.expiresMs, this.stopDeadlineMs);
    if (nowMs < deadlineMs) {
      await this.changeInvisibleTime(held, this.config.invisibleTimeMillisWhenClear, deadlineMs).catch(() => {});
    }
    this.count.add(held.user, -1);
    if (--this.releasing === 0) this.onReleased();
  }

  private async renew(held: Renewal, nowMs: number): Promise<void> {
    const { defaultInvisibleTimeMills, maxRenewRetryTimes } = this.config;
    try {
      if (held.isAllowed?.() === false) return this.drop(held, 'access was revoked');
      const handle = await this.changeInvisibleTime(held, defaultInvisibleTimeMills, nowMs + CALL_MS);
      if (handle === undefined) return this.forget(held.clientKey, held.given);
      held.delivery = { ...held.delivery, handle };
      held.expiresMs = nowMs + defaultInvisibleTimeMills;
      held.failures = 0;
      held.wasRenewed = true;
    } catch (error) {
      held.failures += 1;
      if (codeOf(error) === 'INVALID_RECEIPT_HANDLE' || held.failures > maxRenewRetryTimes) {
        this.drop(held, textOf(error));
      }
    }
  }

  /** @returns undefined if another proxy has handled the message */
  private async changeInvisibleTime(
    { delivery, wasRenewed, user }: Renewal,
    invisibleMs: number,
    deadlineMs: number,
  ): Promise<ReceiptHandle | undefined> {
    const hasReceipts = delivery.handle.reviveQueueId !== ORDERED;
    if (hasReceipts && (await this.receiptLookup.isHandledElsewhere(delivery, { deadlineMs, user }, wasRenewed))) {
      return undefined;
    }
    return this.deliveries.changeInvisibleTime(delivery, invisibleMs, { deadlineMs, user });
  }

  private drop({ clientKey, given }: Pick<Renewal, 'clientKey' | 'given'>, reason: string): void {
    this.forget(clientKey, given);
    this.dropped += 1;
    this.dropReason = reason;
  }
}
