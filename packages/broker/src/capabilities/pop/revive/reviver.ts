import type { MessageStore } from '@batonmq/broker-store';
import { numberOf, type StoredMessage } from '@batonmq/message';
import { originOf } from '../../../core/records/record-marks';
import { MAX_CLOCK_SKEW_MS } from '../../../state/countdown';
import { tryReadQueue } from '../../../state/log-reader';
import type { LeaderLog } from '../../../state/state-machine';
import type { PopCounts } from '../pop-metrics';
import { decodeReviveRecord } from '../records/revive-message';
import { ENTRY_COST, type Redelivery } from './redelivery';
import { ReviveTracker } from './revive-tracker';

export interface ReviverDeps {
  readonly log: Pick<LeaderLog, 'now'>;
  readonly store: Pick<MessageStore, 'read' | 'reads' | 'maxOffsetInQueue'>;
  readonly counts: PopCounts;
  readonly redelivery: Redelivery;
}

/**
 * The timer delivers a second's worth of acks at once, and reading them in one tick would block the event loop. Each
 * tick reads a fraction of the backlog, so batches are large only when the reviver is falling behind.
 */
const recordsPerTick = (unread: number): number => Math.min(512, Math.max(4, Math.ceil(unread / 16)));

/** Consumes one revive queue on the master and copies unacked messages to their retry topic. */
export class Reviver {
  private readonly tracker: ReviveTracker;
  /**
   * The acks of all checkpoints that expire by `untilMs` lie below the queue offset `end`. Those checkpoints can be
   * revived when the queue is read that far. Waiting for the very end of the queue would not work, because under a
   * steady flow of acks the reviver never reaches it.
   */
  private acked: { readonly untilMs: number; readonly end: number } | undefined;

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
    return Math.max(0, this.deps.log.now().wallMs - this.dueMs);
  }

  /** The queue offset below which all checkpoints are processed. */
  get progress(): number {
    return this.tracker.progress + 1;
  }

  /** Number of unread checkpoints and acks. */
  get unread(): number {
    return Math.max(0, this.deps.store.maxOffsetInQueue(this.topic, this.queueId) - this.tracker.next);
  }

  /** When the oldest open checkpoint expires, in epoch ms; Infinity if there is none. */
  get dueMs(): number {
    return this.tracker.firstReviveTime ?? Infinity;
  }

  /**
   * @param ackedUntilMs the queue has all timely acks of the checkpoints that expire by this time
   * @returns whether more records are ready
   */
  run(ackedUntilMs: number): boolean {
    const { tracker } = this;
    this.deps.redelivery.beginTurn(this.deps.log);
    if (ackedUntilMs > -Infinity) this.acked ??= { untilMs: ackedUntilMs, end: tracker.next + this.unread };
    const read = this.read();
    // The timer delivers a checkpoint just before it expires, so a much later revive time comes from a wrong clock or a
    // bad record. Checkpoints are processed in order, so that one would block all later ones unless its time is capped.
    tracker.expireBy(this.deps.log.now().wallMs + MAX_CLOCK_SKEW_MS);
    const { acked } = this;
    if (read !== 'stuck' && acked !== undefined && tracker.next >= acked.end) {
      this.acked = undefined;
      this.reviveDue(read === 'all' ? Math.max(acked.untilMs, ackedUntilMs) : acked.untilMs);
    }
    return read === 'more' || !this.hasBudget;
  }

  private get hasBudget(): boolean {
    return this.deps.redelivery.hasBudget;
  }

  /** @returns `stuck` if a checkpoint cannot be revived now, or the next record is damaged */
  private read(): 'all' | 'more' | 'stuck' {
    const { store } = this.deps;
    const { topic, queueId, tracker } = this;
    if (!this.reviveDue()) return 'stuck';
    const most = recordsPerTick(this.unread);
    for (let count = 0; count < most && this.hasBudget;) {
      const from = tracker.next;
      if (from >= store.maxOffsetInQueue(topic, queueId)) return 'all';
      const { records, next } = tryReadQueue(store, topic, queueId, from, most - count);
      for (const message of records) {
        this.take(message);
        this.deps.redelivery.spend(message.totalSize);
        if (!this.reviveDue()) return 'stuck';
      }
      if (next <= from) return 'stuck';
      count += records.length;
      tracker.skipTo(next - 1);
    }
    return 'more';
  }

  private take(message: StoredMessage): void {
    const { queueOffset, physicalOffset } = message;
    // A record that was already due when it was written bypasses the timer, and can overtake acks that the timer still
    // holds. Its delivery time must not count as the timer's progress, or acknowledged messages would be revived.
    const isFromTimer = numberOf(message.properties, 'TIMER_DEQUEUE_MS') !== undefined;
    const deliverMs = (isFromTimer ? numberOf(message.properties, 'TIMER_DELIVER_MS') : undefined) ?? 0;
    // Deletions and resets are compared with the time of the pop. For a record that the timer delivered, that is the
    // offset of the original timer record, not of this copy.
    const writtenAt = originOf(message) ?? physicalOffset;
    const { point, ack } = decodeReviveRecord(message);
    const record = point ?? ack;
    if (record !== undefined) {
      this.deps.counts.countRead(this.queueId, point === undefined ? 'ACK' : 'CK', record);
    }
    if (point !== undefined) this.tracker.readPoint(queueOffset, deliverMs, point, writtenAt);
    else if (ack !== undefined) this.tracker.readAck(queueOffset, deliverMs, ack);
    else this.tracker.skipTo(queueOffset);
  }

  /** @returns false if the store is rejecting writes, or the budget is used up; the checkpoint stays open */
  private reviveDue(ackedUntilMs?: number): boolean {
    for (let due = this.tracker.due(ackedUntilMs); due !== undefined; due = this.tracker.due(ackedUntilMs)) {
      for (const offset of due.left) {
        if (!this.hasBudget) return false;
        if (this.deps.redelivery.revive(due, offset, this.queueId, this.deps.log) === undefined) return false;
        due.left.delete(offset);
      }
      this.tracker.close(due);
      this.deps.redelivery.spend(ENTRY_COST);
      if (!this.hasBudget) return false;
    }
    return true;
  }
}
