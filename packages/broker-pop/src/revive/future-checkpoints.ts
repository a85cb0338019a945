import type { MessageStore } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { TIMER_TOPIC, decodeMessage, numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import { recordsOf } from '../read/pop-accumulator';
import { MAX_CLOCK_SKEW_MS, pointKey, reviveTime } from '../records/check-point';
import { decodeReviveRecord } from '../records/revive-message';
import type { ExpiredCheckpoint, Redelivery } from './redelivery';

const PER_TICK = 256;
const READ_BYTES = 4 << 20;
/** Further checkpoints wait for their recorded time. */
const MAX_OPEN = 200_000;

interface Deps {
  readonly clock: Clock;
  readonly store: Pick<MessageStore, 'scan' | 'maxOffsetInQueue' | 'offsetByTime' | 'queryByKey'>;
  readonly points: CheckpointWriter;
  readonly redelivery: Redelivery;
}

interface Open extends ExpiredCheckpoint {
  readonly uniqueKey: string;
  readonly reviveQueueId: number;
  /** Monotonic. */
  readonly dueMs: number;
  readonly left: Set<number>;
}

/**
 * Revives messages that were popped while a master's clock was ahead. The timer would hold their checkpoints until that
 * time really comes, so they and their acks are read from the timer topic, and expire one invisible time after they are
 * found. Idle unless the log's time is ahead of the clock (decision 17).
 */
export class FutureCheckpoints {
  private readonly open = new Map<string, Open>();
  /** Next offset in the timer topic; undefined while idle. */
  private position: number | undefined;
  /** Starts at Infinity, because the previous master's clock may have been ahead. */
  private lastWallMs = Infinity;

  constructor(
    private readonly deps: Deps,
    private readonly reviveTopic: string,
  ) {}

  /** Also call this for each pop, so that a jump between two runs is noticed. */
  observe(wallMs: number): void {
    this.lastWallMs = Math.max(this.lastWallMs, wallMs);
  }

  /** @returns whether more work is ready */
  run(): boolean {
    const { store, clock } = this.deps;
    const now = clock.wallMs();
    const futureMs = now + MAX_CLOCK_SKEW_MS;
    if (this.lastWallMs > futureMs)
      this.position = Math.min(this.position ?? Infinity, store.offsetByTime(TIMER_TOPIC, 0, futureMs, 'LOWER'));
    this.lastWallMs = now;
    if (this.position === undefined) return false;
    const found = store.scan(TIMER_TOPIC, 0, this.position, PER_TICK, READ_BYTES);
    this.position = Math.max(this.position, found.nextBeginOffset);
    for (const bytes of found.messages)
      for (const { at } of recordsOf(bytes)) this.take(decodeMessage(bytes, at), futureMs);
    if (this.position < store.maxOffsetInQueue(TIMER_TOPIC, 0)) return found.count > 0;
    if (this.open.size === 0) this.position = undefined;
    return this.reviveDue(now);
  }

  private take(message: StoredMessage, futureMs: number): void {
    const { properties, physicalOffset: writtenAt } = message;
    if (propertyOf(properties, 'REAL_TOPIC') !== this.reviveTopic) return;
    const { point, ack } = decodeReviveRecord(message);
    if (ack !== undefined) {
      const left = this.open.get(pointKey(ack))?.left;
      for (const offset of ack.offsets) left?.delete(offset);
      if (left?.size === 0) this.open.delete(pointKey(ack));
    }
    if (point === undefined || point.popTime <= futureMs) return;
    if (this.open.size >= MAX_OPEN || this.open.has(pointKey(point))) return;
    this.open.set(pointKey(point), {
      point,
      writtenAt,
      uniqueKey: propertyOf(properties, 'UNIQ_KEY') ?? '',
      reviveQueueId: numberOf(properties, 'REAL_QID') ?? 0,
      dueMs: this.deps.clock.monotonicMs() + point.invisibleTime,
      left: new Set(point.offsets),
    });
  }

  private reviveDue(now: number): boolean {
    const monotonicMs = this.deps.clock.monotonicMs();
    let count = 0;
    for (const [key, open] of this.open) {
      if (open.dueMs > monotonicMs) continue;
      if ((count += open.left.size) > PER_TICK) return true;
      if (this.isHeldByTimer(open, now) && !this.revive(open)) return false;
      this.open.delete(key);
    }
    return false;
  }

  /** Otherwise the checkpoint is handled by its revive queue. */
  private isHeldByTimer({ point, uniqueKey }: Open, now: number): boolean {
    if (reviveTime(point) <= now + MAX_CLOCK_SKEW_MS) return false;
    return this.deps.store.queryByKey(this.reviveTopic, uniqueKey, 1, 0, Number.MAX_SAFE_INTEGER).records.length === 0;
  }

  /** @returns false if the store is rejecting writes */
  private revive(open: Open): boolean {
    const { point, left, reviveQueueId } = open;
    for (const offset of left) {
      if (this.deps.redelivery.revive(open, offset, reviveQueueId) === undefined) return false;
      left.delete(offset);
      // Keeps the timer's copy of the checkpoint, and the next master, from reviving the message again.
      this.deps.points.ack({ ...point, offsets: [offset] }, reviveQueueId, reviveTime(point));
    }
    return true;
  }
}
