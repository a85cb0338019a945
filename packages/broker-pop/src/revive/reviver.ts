import { MAX_CLOCK_SKEW_MS, readQueue } from '@batonmq/broker';
import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { numberOf, type StoredMessage } from '@batonmq/message';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import type { PopCounts } from '../pop-metrics';
import { decodeReviveRecord } from '../records/revive-message';
import type { Redelivery } from './redelivery';
import { ReviveTracker } from './revive-tracker';

export interface ReviverDeps {
  readonly host: Pick<Host, 'clock' | 'timers' | 'log'>;
  readonly store: Pick<MessageStore, 'scan' | 'maxOffsetInQueue'>;
  readonly points: CheckpointWriter;
  readonly counts: PopCounts;
  readonly redelivery: Redelivery;
}

/**
 * The timer delivers a second's worth of acks at once, and reading them in one tick would block the event loop. Each
 * tick reads a fraction of the backlog, so batches are large only when the reviver is falling behind.
 */
const recordsPerTick = (unread: number): number => Math.min(512, Math.max(4, Math.ceil(unread / 16)));
/** Minimum delay that makes a marker go through the timer wheel, and so arrive in order. */
const SOON_MS = 1000;
/** A marker this overdue is considered lost and is replaced. */
const LOST_MS = 60_000;

/** Consumes one revive queue on the master and copies unacked messages to their retry topic. */
export class Reviver {
  private readonly tracker: ReviveTracker;
  /** Delivery time of the pending marker; 0 if there is none. */
  private markedMs = 0;

  /** @param from the queue offset below which all checkpoints are processed */
  constructor(
    private readonly deps: ReviverDeps,
    private readonly topic: string,
    private readonly queueId: number,
    from: number,
  ) {
    this.tracker = new ReviveTracker(from - 1);
  }

  /** How overdue the oldest open checkpoint is; 0 if there is none. */
  lagMs(): number {
    const due = this.tracker.firstReviveTime;
    return due === undefined ? 0 : Math.max(0, this.deps.host.clock.wallMs() - due);
  }

  /** The queue offset below which all checkpoints are processed. */
  get progress(): number {
    return this.tracker.progress + 1;
  }

  /** Number of unread checkpoints and acks. */
  get unread(): number {
    return Math.max(0, this.deps.store.maxOffsetInQueue(this.topic, this.queueId) - this.tracker.next);
  }

  /** @returns whether more records are ready */
  run(): boolean {
    const read = this.read();
    this.dropFutureTimes();
    if (read === 'all') this.mark();
    return read === 'more';
  }

  /** The timer delivers a checkpoint just before it expires, so a later time comes from a wrong clock or a bad record. */
  private dropFutureTimes(): void {
    const latestMs = this.deps.host.clock.wallMs() + MAX_CLOCK_SKEW_MS;
    this.tracker.expireBy(latestMs);
    if (this.markedMs > latestMs + MAX_CLOCK_SKEW_MS) this.markedMs = 0;
  }

  /**
   * Advances time in an idle queue. Acks may still be in the timer, so this schedules a marker that arrives after all
   * timely acks. Java brokers treat it as an ack without a checkpoint.
   */
  private mark(): void {
    const { dueAfter } = this.tracker;
    const now = this.deps.host.clock.wallMs();
    if (dueAfter === undefined || now < this.markedMs + LOST_MS) return;
    const dueMs = Math.max(dueAfter, now + SOON_MS);
    if (this.deps.points.mark(this.queueId, dueMs)) this.markedMs = dueMs;
  }

  /** @returns `stuck` if the store is rejecting writes */
  private read(): 'all' | 'more' | 'stuck' {
    const { store } = this.deps;
    const { topic, queueId, tracker } = this;
    if (!this.reviveDue()) return 'stuck';
    const most = recordsPerTick(this.unread);
    for (let count = 0; count < most;) {
      const from = tracker.next;
      if (from >= store.maxOffsetInQueue(topic, queueId)) return 'all';
      const { records, next } = readQueue(store, topic, queueId, from, most - count);
      for (const message of records) {
        this.take(message);
        if (!this.reviveDue()) return 'stuck';
      }
      if (next <= from) return 'all';
      count += records.length;
      tracker.skipTo(next - 1);
    }
    return 'more';
  }

  private take(message: StoredMessage): void {
    const { queueOffset, physicalOffset, preparedTransactionOffset: timerMark } = message;
    const deliverMs = numberOf(message.properties, 'TIMER_DELIVER_MS') ?? 0;
    if (deliverMs >= this.markedMs) this.markedMs = 0;
    // A copy delivered by the timer points into its timer record.
    const writtenAt = timerMark > 0 ? timerMark : physicalOffset;
    const { point, ack } = decodeReviveRecord(message);
    const record = point ?? ack;
    if (record !== undefined)
      this.deps.counts.readOf(this.queueId)[point === undefined ? 'ACK' : 'CK'].add(record.topic, record.group, 1, 0);
    if (point !== undefined) this.tracker.readPoint(queueOffset, deliverMs, point, writtenAt);
    else if (ack !== undefined) this.tracker.readAck(queueOffset, deliverMs, ack);
    else this.tracker.skipTo(queueOffset);
  }

  /** @returns false if the store is rejecting writes; the checkpoint stays open */
  private reviveDue(): boolean {
    for (let due = this.tracker.due(); due !== undefined; due = this.tracker.due()) {
      for (const offset of due.left) {
        if (this.deps.redelivery.revive(due, offset, this.queueId) === undefined) return false;
        due.left.delete(offset);
      }
      this.tracker.close(due);
    }
    return true;
  }
}
