import type { MessageInput } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { numberOf, PROPERTY, propertyOf } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';

/** The default of `timerCongestNumEachSlot`. */
const UNLIMITED = 0x7fff_ffff;
/** Those for pops, for renewals and for postponed retries. */
const RETRY_SHARES = 3;
const SWEEP_MS = 60_000;
/** The last pop may exceed a share by one batch. */
const EXTRA_COMPLETIONS = 64;
/** These take about as long to copy and index as a small message. */
const BODY_BYTES_PER_MESSAGE = 4096;
const PROPERTY_BYTES_PER_MESSAGE = 256;
const KEYS_PER_MESSAGE = 16;
const LMQS_PER_MESSAGE = 4;
/** Its first message creates a directory and a file before any later message is dispatched. */
const NEW_BATCH_QUEUE_WEIGHT = 16;

interface TimerShareSettings {
  readonly timerCongestNumEachSlot: number;
  readonly timerPrecisionMs: number;
  readonly timerMaxDelaySec: number;
}

type Content = Pick<MessageInput, 'body' | 'properties'>;

interface Usage {
  scheduled: number;
  completed: number;
  postponed: number;
  /** What the retries have really cost, and their number. */
  retried: number;
  retries: number;
}

/** As how many small messages a message counts in {@link TimerShares}; at least one. */
export function timerWeightOf({ body, properties }: Content): number {
  const size = body.length / BODY_BYTES_PER_MESSAGE + Buffer.byteLength(properties) / PROPERTY_BYTES_PER_MESSAGE;
  // Of a repeated property, a copy can keep any one.
  const pairs = properties.split('\u0002');
  const count = (name: string, separator: string): number =>
    pairs
      .filter((pair) => pair.startsWith(`${name}\u0001`))
      .join(separator)
      .split(separator).length;
  const [keys, lmqs] = [count('KEYS', ' '), count(PROPERTY.lmqNames, ',')];
  return Math.max(1, Math.floor(size)) + Math.floor(keys / KEYS_PER_MESSAGE) + Math.floor(lmqs / LMQS_PER_MESSAGE);
}

/**
 * Applies `timerCongestNumEachSlot` to each user. Slots are delivered in order, so a user who could direct days of requests at
 * one slot would delay everyone's timers, delay levels and retries. Callers without a user are not limited. Times are epoch ms.
 */
export class TimerShares {
  rejections = 0;
  /** Set by the `timers` capability. */
  settings: TimerShareSettings = { timerCongestNumEachSlot: UNLIMITED, timerPrecisionMs: 1000, timerMaxDelaySec: 0 };
  /** What is due later than this is first copied to another slot. Set by the `timers` capability. */
  rollWindowMs = Infinity;
  /** Set by the core. */
  isNewBatchQueue: (topic: string, queueId: number) => boolean = () => false;
  /** By user and slot number. */
  private readonly usage = new Map<string, Map<number, Usage>>();
  /** By user: where the last search of `postpone` ended. */
  private readonly overflowMs = new Map<string, number>();
  private sweptMs = 0;

  constructor(private readonly clock: Pick<Clock, 'wallMs'>) {}

  /**
   * Call before a timer message or a pop checkpoint is written.
   * @param isRenewal renewals may use a second share, so that the user's new messages do not displace them
   * @throws RequestRejected SYSTEM_BUSY
   */
  requireRoom(user: string | undefined, dueMs: number, isRenewal = false): void {
    const limit = this.settings.timerCongestNumEachSlot;
    if (this.usagesOf(user, dueMs).some(({ scheduled }) => scheduled >= (isRenewal ? 2 * limit : limit)))
      throw this.rejection();
  }

  /** `requireRoom` and `add` for one message. */
  schedule(user: string | undefined, dueMs: number, message: Content): void {
    this.requireRoom(user, dueMs);
    this.add(user, dueMs, () => this.weightOf(message));
  }

  /** {@link timerWeightOf} a message that waits in a system topic, plus the cost of its destination. */
  weightOf(message: Content): number {
    const { properties } = message;
    const isNew = this.isNewBatchQueue(
      propertyOf(properties, 'REAL_TOPIC') ?? '',
      numberOf(properties, 'REAL_QID') ?? 0,
    );
    return timerWeightOf(message) + (isNew ? NEW_BATCH_QUEUE_WEIGHT : 0);
  }

  /** Counts what was scheduled. @param weight in messages; called only if there is a limit */
  add(user: string | undefined, dueMs: number, weight: () => number): void {
    for (const usage of this.usagesOf(user, dueMs)) usage.scheduled += weight();
  }

  /**
   * Counts an ack or a commit. There is room for those of everything that was scheduled, but not for any number of forged ones.
   * @returns the error for the caller if there is no room
   */
  complete(user: string | undefined, dueMs: number, weight: number): RequestRejected | undefined {
    const usages = dueMs > this.clock.wallMs() ? this.usagesOf(user, dueMs) : [];
    const limit = 2 * this.settings.timerCongestNumEachSlot + EXTRA_COMPLETIONS;
    if (usages.some(({ completed }) => completed >= limit)) return this.rejection();
    for (const usage of usages) usage.completed += weight;
    return undefined;
  }

  /**
   * Counts the next attempt of a retry that failed. It cannot be rejected, so it moves to a later slot if its own is full.
   * @returns the delay to use, in ms
   */
  postpone(user: string | undefined, delayMs: number, weight: number): number {
    const { timerCongestNumEachSlot: limit, timerPrecisionMs, timerMaxDelaySec } = this.settings;
    if (user === undefined || limit === UNLIMITED) return delayMs;
    const nowMs = this.clock.wallMs();
    this.sweep(nowMs);
    const lastMs = nowMs + Math.min(timerMaxDelaySec * 1000, this.rollWindowMs);
    let dueMs = nowMs + delayMs;
    while (dueMs < lastMs && this.usageAt(user, dueMs).postponed >= limit) {
      dueMs = Math.min(Math.max(dueMs + timerPrecisionMs, this.overflowMs.get(user) ?? 0), lastMs);
      this.overflowMs.set(user, dueMs);
    }
    this.usageAt(user, dueMs).postponed += weight;
    return Math.round(dueMs - nowMs);
  }

  /** Counts the real cost of a retry. Compaction and archiving can make it far exceed what was scheduled. */
  retried(user: string | undefined, dueMs: number, weight: () => number): void {
    if (user === undefined || this.settings.timerCongestNumEachSlot === UNLIMITED) return;
    this.sweep(this.clock.wallMs());
    const usage = this.usageAt(user, dueMs);
    usage.retried += weight();
    usage.retries++;
  }

  /** The mean cost of a user's retries in a slot, once they have used up its shares. Further ones must then be postponed. */
  retryOverrun(user: string | undefined, dueMs: number): number | undefined {
    const limit = this.settings.timerCongestNumEachSlot;
    if (user === undefined || limit === UNLIMITED) return undefined;
    const { retried, retries } = this.usageAt(user, dueMs);
    return retried > RETRY_SHARES * limit ? retried / retries : undefined;
  }

  private rejection(): RequestRejected {
    this.rejections++;
    const limit = `timerCongestNumEachSlot (${this.settings.timerCongestNumEachSlot})`;
    const remark = `[TIMER]system busy, flow control: this user's messages that are due at that time exceed ${limit}; spread them over more time`;
    return new RequestRejected(ResponseCode.SYSTEM_BUSY, remark);
  }

  private usagesOf(user: string | undefined, dueMs: number): Usage[] {
    const { timerCongestNumEachSlot, timerMaxDelaySec } = this.settings;
    if (user === undefined || timerCongestNumEachSlot === UNLIMITED) return [];
    const nowMs = this.clock.wallMs();
    this.sweep(nowMs);
    const delayMs = Math.min(Math.max(dueMs - nowMs, 0), timerMaxDelaySec * 1000);
    const due = this.usageAt(user, nowMs + delayMs);
    const rolled = delayMs > this.rollWindowMs ? this.usageAt(user, nowMs + this.rollWindowMs) : due;
    return rolled === due ? [due] : [due, rolled];
  }

  private usageAt(user: string, timeMs: number): Usage {
    const slot = Math.ceil(timeMs / this.settings.timerPrecisionMs);
    const slots = this.usage.get(user) ?? new Map<number, Usage>();
    const usage = slots.get(slot) ?? { scheduled: 0, completed: 0, postponed: 0, retried: 0, retries: 0 };
    this.usage.set(user, slots.set(slot, usage));
    return usage;
  }

  private sweep(nowMs: number): void {
    if (Math.abs(nowMs - this.sweptMs) <= SWEEP_MS) return;
    this.sweptMs = nowMs;
    for (const [user, slots] of this.usage) {
      for (const slot of slots.keys()) if (slot * this.settings.timerPrecisionMs < nowMs) slots.delete(slot);
      if (slots.size > 0) continue;
      this.usage.delete(user);
      this.overflowMs.delete(user);
    }
  }
}
