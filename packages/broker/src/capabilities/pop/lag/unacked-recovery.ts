import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { decodeMessage, numberOf, propertyOf, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import type { LeaderLog, Now } from '../../../state/state-machine';
import type { CheckpointWriter } from '../in-flight/checkpoint-writer';
import type { GroupOffsets } from '../in-flight/in-flight-batches';
import { recordsOf } from '../read/pop-accumulator';
import { reviveTime } from '../records/check-point';
import { REVIVE_GROUP, decodeReviveRecord } from '../records/revive-message';
import type { Redelivery } from '../revive/redelivery';
import type { UnackedMessages } from './unacked-messages';

const READ_RECORDS = 64;
const READ_BYTES = 1 << 20;
const SAVE_MS = 1000;
/** Covers a checkpoint that has left the timer, but that its reviver has not read yet. */
const MARGIN_MS = 2000;

interface Deps {
  readonly log: Pick<LeaderLog, 'now' | 'end' | 'inheritedEnd'>;
  readonly store: Pick<MessageStore, 'scan' | 'reads' | 'maxOffsetInQueue' | 'queueOffsetAt' | 'dispatchedOffset'>;
  readonly offsets: GroupOffsets;
  readonly pendingTimers: Pick<BrokerCore['pendingTimers'], 'oldestOffset' | 'earliestSlotMs'>;
  readonly redelivery: Pick<Redelivery, 'isObsolete'>;
  readonly unacked: UnackedMessages;
  readonly points: Pick<CheckpointWriter, 'ack'>;
  /** Selects checkpoints and acks by their tags. */
  readonly filter: MessageFilter | undefined;
}

/**
 * Carries `UnackedMessages` across restarts and failovers. A new master rebuilds the table from the checkpoints and
 * acks in the timer topic, a few in each step.
 *
 * That topic can hold days of acknowledged pops. So each master notes where its oldest unacknowledged checkpoint lies,
 * as the revive group's consumer offset in the timer topic. An outdated offset only makes the next master read more.
 */
export class UnackedRecovery {
  /**
   * A consumer may acknowledge an inherited message before its checkpoint is read. So the records that this master
   * has written meanwhile are read too, in a second phase.
   */
  private phase: 'inherited' | 'own-acks' | 'done' = 'inherited';
  /** The phase begins when the commit log is dispatched up to this offset. */
  private logEnd = 0;
  /** What the phase has left to read, as offsets of the timer topic. */
  private next: number | undefined;
  private end: number | undefined;
  private revivedUntilMs = -Infinity;
  private savedMs = -Infinity;

  constructor(
    private readonly deps: Deps,
    private readonly reviveTopic: string,
  ) {}

  /**
   * @param firstOpenMs the revive time of the oldest checkpoint that the revivers have read and not finished
   * @returns whether more work is ready
   * @throws NotCached
   */
  run(now: Now, firstOpenMs: number): boolean {
    const { log, pendingTimers } = this.deps;
    const firstPendingMs = pendingTimers.earliestSlotMs(log.inheritedEnd);
    if (firstPendingMs === undefined) return false;
    this.revivedUntilMs = Math.min(now.wallMs, firstPendingMs, firstOpenMs) - MARGIN_MS;
    if (this.phase !== 'done') return this.rebuild();
    if (now.monotonicMs - this.savedMs >= SAVE_MS) this.save(now);
    return false;
  }

  /** @returns whether more work is ready */
  private rebuild(): boolean {
    const { log, store } = this.deps;
    this.next ??= store.reads.attempt(() => this.firstOffset());
    if (store.dispatchedOffset() < this.logEnd) return false;
    this.end ??= store.maxOffsetInQueue(TIMER_TOPIC, 0);
    if (this.next < this.end) this.next = this.read(this.next);
    if (this.next < this.end) return true;
    this.phase = this.phase === 'inherited' ? 'own-acks' : 'done';
    if (this.phase === 'done') this.deps.unacked.isRecovered = true;
    this.logEnd = log.end;
    this.end = undefined;
    return false;
  }

  private firstOffset(): number {
    const { store, offsets, pendingTimers, log } = this.deps;
    const firstPending = store.queueOffsetAt(TIMER_TOPIC, 0, Math.min(pendingTimers.oldestOffset(), log.inheritedEnd));
    return Math.max(firstPending, offsets.query(TIMER_TOPIC, REVIVE_GROUP, 0) ?? 0);
  }

  /** Reads one batch, and skips a damaged record. @returns the next queue offset */
  private read(from: number): number {
    const { store, filter } = this.deps;
    const { chunks, nextBeginOffset } = store.reads.attempt(() =>
      store.scan(TIMER_TOPIC, 0, from, READ_RECORDS, READ_BYTES, filter),
    );
    for (const bytes of chunks) for (const { at } of recordsOf(bytes)) this.take(decodeMessage(bytes, at), from);
    return Math.max(from + 1, nextBeginOffset);
  }

  private take(message: StoredMessage, position: number): void {
    const { log, unacked, redelivery, points } = this.deps;
    const { properties, physicalOffset: writtenAt } = message;
    // Any producer can schedule a message that looks like a checkpoint, but not for the revive topic.
    if (propertyOf(properties, 'REAL_TOPIC') !== this.reviveTopic) return;
    const { point, ack } = decodeReviveRecord(message);
    if (ack !== undefined) unacked.remove(ack, ack.offsets);
    if (point === undefined || writtenAt >= log.inheritedEnd) return;
    // The earlier master's clock may have been ahead; see `FutureCheckpoints`.
    const dueMs = Math.min(reviveTime(point), log.now().wallMs + point.invisibleTime);
    if (dueMs < this.revivedUntilMs) return;

    // This master may have renewed the message before it knew of this renewal; see `CheckpointWriter.putRenewal`.
    const isRenewal = propertyOf(properties, 'POP_CK') !== undefined;
    if (isRenewal && (unacked.renewalOf(point, point.startOffset)?.popTime ?? 0) > point.popTime) {
      points.ack(point, numberOf(properties, 'REAL_QID') ?? 0, reviveTime(point));
    }
    const offsets = point.offsets.filter((offset) => !redelivery.isObsolete({ point, writtenAt }, offset));
    unacked.inherit({ ...point, offsets }, isRenewal, dueMs, position);
  }

  private save({ monotonicMs }: Now): void {
    const { store, offsets, unacked } = this.deps;
    this.savedMs = monotonicMs;
    unacked.expire(this.revivedUntilMs);
    unacked.position = store.maxOffsetInQueue(TIMER_TOPIC, 0);
    const position = unacked.oldestPosition ?? unacked.position;
    // The next master must also find the checkpoints that the table had no room for.
    if (unacked.isComplete && position > (offsets.query(TIMER_TOPIC, REVIVE_GROUP, 0) ?? 0)) {
      offsets.commit(TIMER_TOPIC, REVIVE_GROUP, 0, position);
    }
  }
}
