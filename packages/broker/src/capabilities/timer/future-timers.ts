import type { MessageStore } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { TIMER_TOPIC, decodeMessage, numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';
import { deleteKeyOf, deletes, isDelivered } from './delivered-copies';
import { timedRecordOf } from './timer-copy';
import { LINK_BATCH_BYTES, MAX_CLOCK_SKEW_MS, MESSAGES_PER_TICK } from './timer-limits';
import type { TimerOutput } from './timer-output';

/** Further messages are read as earlier ones are delivered. */
const MAX_WAITING = 100_000;

/**
 * Delivers messages with a relative delay that were stored while the master's clock was ahead. Their slot is as wrong as that
 * clock was, so they wait by the monotonic clock from when they are found (decision 17).
 */
export class FutureTimers {
  /** By commit log offset; `dueMs` is monotonic. */
  private readonly waiting = new Map<number, { readonly dueMs: number; readonly key: string }>();
  /** The offsets in `waiting` by delete key. Recalls cannot rely on the key index, which may have failed or be disabled. */
  private readonly offsetsByKey = new Map<string, Set<number>>();
  /** The range of the timer topic that is still to be read. */
  private position = 0;
  private end = 0;

  constructor(
    private readonly clock: Clock,
    private readonly store: MessageStore,
    private readonly output: TimerOutput,
    private readonly topics: TopicDeletions,
  ) {}

  /** Call whenever delivery starts: on a new master, and after the clock stepped back. */
  rescan(): void {
    this.waiting.clear();
    this.offsetsByKey.clear();
    this.position = this.store.offsetByTime(TIMER_TOPIC, 0, this.futureMs, 'LOWER');
    this.end = this.store.maxOffsetInQueue(TIMER_TOPIC, 0);
  }

  /** Call for each newly linked message, so that a jump between two ticks is noticed. */
  observe(queueOffset: number, putMs: number): void {
    const mayBeRecall = this.waiting.size > 0 || this.position < this.end;
    if (queueOffset < this.end || (putMs <= this.futureMs && !mayBeRecall)) return;
    if (this.position >= this.end) this.position = queueOffset;
    this.end = queueOffset + 1;
  }

  /** @returns whether more work is ready */
  run(): boolean {
    const hasRead = this.position < this.end && this.waiting.size < MAX_WAITING && this.read();
    // The rest may have a delete marker.
    if (hasRead && this.position < this.end) return true;
    const nowMs = this.clock.monotonicMs();
    let count = 0;
    for (const [offset, { dueMs }] of this.waiting) {
      if (dueMs > nowMs) continue;
      if (!this.deliver(offset)) return false;
      this.remove(offset);
      if (++count === MESSAGES_PER_TICK) return true;
    }
    return hasRead;
  }

  private get futureMs(): number {
    return this.clock.wallMs() + MAX_CLOCK_SKEW_MS;
  }

  private read(): boolean {
    const { position, futureMs } = this;
    const count = Math.min(MESSAGES_PER_TICK, this.end - position);
    const found = this.store.scan(TIMER_TOPIC, 0, position, count, LINK_BATCH_BYTES);
    for (const bytes of found.messages) {
      for (let at = 0; at < bytes.length;) {
        const message = decodeMessage(bytes, at);
        at += message.totalSize;
        const record = timedRecordOf(message);
        const delayMs = relativeDelayOf(message);
        if (record?.remove === true) this.recall(message);
        else if (delayMs !== undefined && record !== undefined && record.storeTimestamp > futureMs)
          this.add(message, delayMs);
      }
    }
    this.position = Math.max(position, found.nextBeginOffset);
    return this.position > position;
  }

  private add(message: StoredMessage, delayMs: number): void {
    const key = deleteKeyOf(message);
    this.waiting.set(message.physicalOffset, { dueMs: this.clock.monotonicMs() + delayMs, key });
    this.offsetsByKey.set(key, (this.offsetsByKey.get(key) ?? new Set<number>()).add(message.physicalOffset));
  }

  private remove(offset: number): void {
    const key = this.waiting.get(offset)?.key ?? '';
    const offsets = this.offsetsByKey.get(key);
    this.waiting.delete(offset);
    offsets?.delete(offset);
    if (offsets?.size === 0) this.offsetsByKey.delete(key);
  }

  private recall(marker: StoredMessage): void {
    for (const offset of this.offsetsByKey.get(propertyOf(marker.properties, 'TIMER_DEL_UNIQKEY') ?? '') ?? []) {
      const bytes = this.store.recordAtTrustedOffset(offset);
      if (bytes !== undefined && deletes(marker, decodeMessage(bytes))) this.remove(offset);
    }
  }

  /** @returns false if the store is rejecting writes */
  private deliver(offset: number): boolean {
    const bytes = this.store.recordAtTrustedOffset(offset);
    const message = bytes && decodeMessage(bytes);
    const record = message && timedRecordOf(message);
    // If the clock has moved ahead again, the wheel delivers the message.
    if (message === undefined || record === undefined || record.dueMs <= this.futureMs) return true;
    if (isForDeletedTopic(this.topics, record.topic, offset) || isDelivered(this.store, message, record.topic, false))
      return true;
    return this.output.deliverAtOnce(message, false, record.dueMs);
  }
}

/** Undefined for an absolute time, and for the rolled copy of another record. */
function relativeDelayOf({ properties }: StoredMessage): number | undefined {
  if (numberOf(properties, 'TIMER_ROLL_TIMES') !== undefined) return undefined;
  const seconds = numberOf(properties, 'TIMER_DELAY_SEC');
  return seconds === undefined ? numberOf(properties, 'TIMER_DELAY_MS') : seconds * 1000;
}
