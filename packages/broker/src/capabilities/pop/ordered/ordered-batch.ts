import type { Now } from '../../../state/state-machine';
import { Countdown, aheadByMs } from '../../../state/countdown';

/**
 * One queue's entry in consumerOrderInfo.json, with RocketMQ's field names.
 * @source ConsumerOrderInfoManager.OrderInfo
 */
export interface OrderedBatchJson {
  readonly popTime: number;
  /** Invisible time, ms. */
  readonly i: number;
  /** The first offset, followed by the other offsets relative to it. */
  readonly o: readonly number[];
  /** Next visible time by offset, for messages whose invisible time was changed. */
  readonly ot?: Readonly<Record<string, number>>;
  /** Number of earlier deliveries, by offset. */
  readonly oc?: Readonly<Record<string, number>>;
  /** Delivery time of the batch. */
  readonly l: number;
  /** Ack bitmap, one bit per message. */
  readonly cm: number;
  readonly a?: string | undefined;
  /** BatonMQ extension: offsets that were returned without counting as an attempt. */
  readonly s?: readonly number[];
  /** BatonMQ extension: the wall time at which a master found `l` to be in the future. */
  readonly n?: number;
}

export type OrderedAckResult =
  /** Consumption continues at `next`. */
  | { readonly kind: 'moved'; readonly next: number }
  /** The batch has since been redelivered. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'unknown' };

/**
 * The in-flight messages of one queue for an ordered group. The queue is blocked until all of them are acked or visible
 * again, and is then read from the first unacked message. Pure.
 */
export class OrderedBatch {
  private readonly visibleAt = new Map<number, number>();
  private readonly acked = new Set<number>();
  private readonly suspended = new Set<number>();
  /** The clock reading from which the latest invisible time was counted. */
  private changedMs: number;
  /** Counts the invisible times from `changedMs`. It is not recorded, because it uses the monotonic clock. */
  private countdown = new Countdown();
  /** See {@link noticeFutureStart}. */
  private noticedMs: number | undefined;

  constructor(
    /** A retried request has the same id and gets the same messages. */
    readonly attemptId: string | undefined,
    readonly popTime: number,
    readonly invisibleTime: number,
    /** Ascending, at least one. */
    readonly offsets: readonly number[],
    /** Number of earlier deliveries, by offset; absent on the first delivery. */
    readonly counts: ReadonlyMap<number, number>,
  ) {
    this.changedMs = popTime;
  }

  /**
   * Creates the batch after `former`, incrementing the delivery count of the messages in both.
   * @param now its wall time becomes the pop time
   */
  static after(
    former: OrderedBatch | undefined,
    attemptId: string | undefined,
    now: Now,
    invisibleTime: number,
    offsets: readonly number[],
  ): OrderedBatch {
    const isRepeated = attemptId !== undefined && attemptId === former?.attemptId;
    const again = offsets.filter((offset) => former?.offsets.includes(offset));
    const counts = new Map(
      again.map((offset) => [offset, (former?.counts.get(offset) ?? 0) + (former?.suspended.has(offset) ? 0 : 1)]),
    );
    const batch = new OrderedBatch(attemptId, now.wallMs, invisibleTime, offsets, isRepeated ? former.counts : counts);
    batch.countdown = Countdown.startedAt(now.monotonicMs);
    return batch;
  }

  /** @returns the time at which the queue unblocks, by the clock of `now`; undefined if it is not blocked */
  blockedUntil(now: Now, attemptId: string | undefined): number | undefined {
    if (attemptId !== undefined && attemptId === this.attemptId) return undefined;
    let until = -Infinity;
    for (const offset of this.offsets) {
      if (!this.acked.has(offset)) until = Math.max(until, this.visibleAtOf(offset));
    }
    const remainingMs = this.countdown.remainingMs(this.changedMs, until - this.changedMs, now);
    return remainingMs > 0 ? now.wallMs + Math.ceil(remainingMs) : undefined;
  }

  /** @param popTime from the receipt handle; changes with each redelivery */
  ack(offset: number, popTime: number): OrderedAckResult {
    if (popTime !== this.popTime) return { kind: 'outdated' };
    if (!this.offsets.includes(offset)) return { kind: 'unknown' };
    this.acked.add(offset);
    return { kind: 'moved', next: this.next };
  }

  /** Changes the time at which a message becomes visible. @param untilMs by the clock of `now` */
  hide(offset: number, popTime: number, untilMs: number, now: Now, suspend = false): void {
    if (popTime !== this.popTime || !this.offsets.includes(offset)) return;
    const stepMs = this.countdown.stepSince(this.changedMs, now);
    if (stepMs !== 0) for (const other of this.offsets) this.visibleAt.set(other, this.visibleAtOf(other) + stepMs);
    this.changedMs = now.wallMs;
    this.countdown = Countdown.startedAt(now.monotonicMs);
    this.noticedMs = undefined;

    this.visibleAt.set(offset, untilMs);
    if (suspend) this.suspended.add(offset);
    else this.suspended.delete(offset);
  }

  /**
   * Notes when the invisible times were first found to start in the future. That affects only {@link expiresMs}, never
   * how long the queue is blocked.
   * @returns whether the batch has changed
   */
  noticeFutureStart(nowMs: number): boolean {
    if (aheadByMs(this.noticedMs ?? this.changedMs, nowMs) === 0) return false;
    this.noticedMs = nowMs;
    return true;
  }

  /** The first unacked offset, or `end`. */
  get next(): number {
    return this.offsets.find((one) => !this.acked.has(one)) ?? this.end;
  }

  /**
   * When the last invisible time ends, whether or not its message is acked. This is the rule of {@link Countdown} in
   * wall time, which all replicas can apply: a start counts from when it was noticed, while it is in the future.
   */
  expiresMs(nowMs: number): number {
    const lastMs = Math.max(...this.offsets.map((offset) => this.visibleAtOf(offset)));
    // The pop time identifies the batch in receipt handles, so it stays in the future when the clock goes back.
    const endMs = Math.max(lastMs, Math.min(this.popTime, this.changedMs) + this.invisibleTime);
    if (this.noticedMs === undefined || aheadByMs(this.changedMs, nowMs) === 0) return endMs;
    return this.noticedMs + endMs - this.changedMs;
  }

  copy(): OrderedBatch {
    const copy = OrderedBatch.fromJson(this.toJson()) as OrderedBatch;
    copy.countdown = this.countdown;
    return copy;
  }

  get first(): number {
    return this.offsets[0] as number;
  }

  /** Offset of the first message after this batch. */
  get end(): number {
    return (this.offsets.at(-1) as number) + 1;
  }

  /** The lowest redelivery count in the batch. */
  get leastCount(): number {
    return Math.min(...this.offsets.map((offset) => this.counts.get(offset) ?? 0));
  }

  toJson(): OrderedBatchJson {
    const [first = 0, ...others] = this.offsets;
    const bits = this.offsets.reduce((sum, offset, at) => sum + (this.acked.has(offset) ? 2 ** at : 0), 0);
    return {
      popTime: this.popTime,
      i: this.invisibleTime,
      o: [first, ...others.map((offset) => offset - first)],
      ...(this.visibleAt.size > 0 ? { ot: Object.fromEntries(this.visibleAt) } : {}),
      ...(this.counts.size > 0 ? { oc: Object.fromEntries(this.counts) } : {}),
      ...(this.suspended.size > 0 ? { s: [...this.suspended] } : {}),
      ...(this.noticedMs === undefined ? {} : { n: this.noticedMs }),
      l: this.changedMs,
      cm: bits,
      a: this.attemptId,
    };
  }

  /** @returns undefined if the offsets or the pop time are missing */
  static fromJson(json: Partial<OrderedBatchJson>): OrderedBatch | undefined {
    const { popTime, i: invisibleTime = 0, o, cm = 0, a } = json;
    const [first, ...distances] = Array.isArray(o) ? (o as number[]) : [];
    if (first === undefined || typeof popTime !== 'number') return undefined;
    const offsets = [first, ...distances.map((distance) => first + distance)];
    const batch = new OrderedBatch(a, popTime, invisibleTime, offsets, numbersOf(json.oc));
    for (const [offset, until] of numbersOf(json.ot)) batch.visibleAt.set(offset, until);
    offsets.forEach((offset, at) => Math.floor(cm / 2 ** at) % 2 === 1 && batch.acked.add(offset));
    for (const offset of json.s ?? []) batch.suspended.add(offset);
    batch.changedMs = json.l ?? popTime;
    batch.noticedMs = json.n;
    return batch;
  }

  private visibleAtOf(offset: number): number {
    return this.visibleAt.get(offset) ?? this.popTime + this.invisibleTime;
  }
}

const numbersOf = (json: Readonly<Record<string, number>> | undefined): Map<number, number> =>
  new Map(Object.entries(json ?? {}).map(([offset, value]) => [Number(offset), value]));
