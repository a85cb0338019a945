import type { MessageStore } from '@batonmq/broker-store';
import { numberOf, propertyOf, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { Countdown, MAX_CLOCK_SKEW_MS, aheadByMs } from '../../../state/countdown';
import { tryReadQueue } from '../../../state/log-reader';
import type { LeaderLog, Now } from '../../../state/state-machine';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import { pointKey, reviveTime } from '../records/check-point';
import { decodeReviveRecord } from '../records/revive-message';
import type { ExpiredCheckpoint, Redelivery } from './redelivery';

const PER_TICK = 256;
/** Bounds memory. Checkpoints beyond this number are left to the timer, which holds them until their recorded time. */
const MAX_OPEN = 200_000;

interface Deps {
  readonly log: Pick<LeaderLog, 'now'>;
  readonly store: Pick<
    MessageStore,
    'read' | 'reads' | 'maxOffsetInQueue' | 'offsetByTime' | 'logOffsetOf' | 'queryByKey'
  >;
  readonly points: CheckpointWriter;
  readonly redelivery: Redelivery;
}

interface Open extends ExpiredCheckpoint {
  readonly uniqueKey: string;
  readonly reviveQueueId: number;
  readonly countdown: Countdown;
  readonly left: Set<number>;
}

/**
 * Revives messages that were popped while a master's clock was ahead (decision 17).
 *
 * If the clock was a day ahead, the timer holds the checkpoints of those pops for a day after the clock is corrected,
 * and unacknowledged messages would return a day late. This class therefore reads such checkpoints and their acks
 * directly from the timer topic, and lets each checkpoint expire one invisible time after finding it. It is idle unless
 * the log has times that are ahead of the clock.
 */
export class FutureCheckpoints {
  private readonly open = new Map<string, Open>();
  /** Next offset in the timer topic; undefined while idle. */
  private position: number | undefined;
  /** Starts at Infinity, because the previous master's clock may have been ahead. */
  private lastWallMs = Infinity;
  /** The offsets of the timer topic that were read since the clock last stepped back; `to` is exclusive. */
  private scanned = { from: 0, to: 0 };
  /** The commit log offset of the first checkpoint that was left to the timer. */
  private firstLeftAt = Infinity;

  constructor(
    private readonly deps: Deps,
    private readonly reviveTopic: string,
  ) {}

  /** Also call this for each pop, so that a jump between two runs is noticed. */
  observe(wallMs: number): void {
    this.lastWallMs = Math.max(this.lastWallMs, wallMs);
  }

  /** @returns whether more work is ready */
  run(now: Now): boolean {
    const { store } = this.deps;
    const futureMs = now.wallMs + MAX_CLOCK_SKEW_MS;
    if (this.lastWallMs > futureMs) {
      const first = store.reads.attempt(() => store.offsetByTime(TIMER_TOPIC, 0, futureMs, 'LOWER'));
      this.position = Math.min(this.position ?? Infinity, first);
      this.scanned = { from: this.position, to: this.position };
    }
    this.lastWallMs = now.wallMs;
    if (this.position === undefined) return false;
    const { records, next } = tryReadQueue(store, TIMER_TOPIC, 0, this.position);
    this.position = Math.max(this.position, next);
    for (const record of records) this.take(record, futureMs);
    this.scanned.to = this.position;
    if (this.position < store.maxOffsetInQueue(TIMER_TOPIC, 0)) return records.length > 0;
    if (this.open.size === 0) this.position = undefined;
    return this.reviveDue(now);
  }

  /**
   * See `EarlyReader`. Once its messages are acknowledged or revived, the timer need not keep a checkpoint or its acks.
   * It must not even roll them, because a checkpoint in the timer keeps its messages in the log.
   */
  finishedBelow(logOffset: number, wallMs: number): ((record: StoredMessage) => boolean) | undefined {
    const { store } = this.deps;
    const futureMs = wallMs + MAX_CLOCK_SKEW_MS;
    if (this.lastWallMs > futureMs || this.firstLeftAt < logOffset) return undefined;
    if (this.position !== undefined && store.logOffsetOf(TIMER_TOPIC, 0, this.position) < logOffset) return undefined;
    for (const { writtenAt } of this.open.values()) if (writtenAt < logOffset) return undefined;
    const { from, to } = this.scanned;
    return (record) => {
      const { queueOffset, properties } = record;
      if (queueOffset < from || queueOffset >= to) return false;
      if (propertyOf(properties, 'REAL_TOPIC') !== this.reviveTopic) return false;
      const { point, ack } = decodeReviveRecord(record);
      return ((point ?? ack)?.popTime ?? 0) > futureMs;
    };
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
    if (this.open.has(pointKey(point))) return;
    if (this.open.size >= MAX_OPEN) {
      this.firstLeftAt = Math.min(this.firstLeftAt, writtenAt);
      return;
    }
    this.open.set(pointKey(point), {
      point,
      writtenAt,
      uniqueKey: propertyOf(properties, 'UNIQ_KEY') ?? '',
      reviveQueueId: numberOf(properties, 'REAL_QID') ?? 0,
      countdown: new Countdown(),
      left: new Set(point.offsets),
    });
  }

  private reviveDue(now: Now): boolean {
    const { redelivery } = this.deps;
    redelivery.beginTurn(this.deps.log);
    let count = 0;
    for (const [key, open] of this.open) {
      if (open.countdown.remainingMs(open.point.popTime, open.point.invisibleTime, now) > 0) continue;
      count += open.left.size;
      if (count > PER_TICK) return true;
      if (this.isHeldByTimer(open, now) && !this.revive(open)) return !redelivery.hasBudget;
      this.open.delete(key);
    }
    return false;
  }

  /**
   * Whether the timer has yet to deliver the checkpoint. If it has delivered it, the revive queue handles the
   * checkpoint, and reviving its messages here too would duplicate them.
   */
  private isHeldByTimer({ point, uniqueKey }: Open, now: Now): boolean {
    if (aheadByMs(reviveTime(point), now.wallMs) === 0) return false;
    const { store } = this.deps;
    const found = store.reads.attempt(() =>
      store.queryByKey(this.reviveTopic, uniqueKey, 1, 0, Number.MAX_SAFE_INTEGER),
    );
    return found.records.length === 0;
  }

  /** @returns false if the store is rejecting writes, or the budget is used up */
  private revive(open: Open): boolean {
    const { point, left, reviveQueueId } = open;
    for (const offset of left) {
      if (!this.deps.redelivery.hasBudget) return false;
      if (this.deps.redelivery.revive(open, offset, reviveQueueId, this.deps.log) === undefined) return false;
      left.delete(offset);
      // Write an ack for the revived message. Otherwise the message would be revived again when the timer finally
      // delivers the checkpoint, or when the next master finds it.
      this.deps.points.ack({ ...point, offsets: [offset] }, reviveQueueId, reviveTime(point));
    }
    return true;
  }
}
