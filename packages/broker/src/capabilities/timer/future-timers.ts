import type { MessageStore } from '@batonmq/broker-store';
import { TIMER_TOPIC, decodeMessage, numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';
import { readQueue } from '../../state/log-reader';
import type { Now } from '../../state/state-machine';
import { deleteKeyOf, deletes, isDelivered } from './delivered-copies';
import { timedRecordOf } from './timer-copy';
import type { TimerOutput } from './timer-output';

/** Further messages are read as earlier ones are delivered. */
const MAX_WAITING = 100_000;
/** After a smaller jump, a message is simply that much late. */
const MIN_JUMP_MS = 60_000;

/**
 * Delivers messages with a relative delay that were stored while the master's clock was ahead. Their slot is as wrong as that
 * clock was, so they wait by the monotonic clock from when they are found (decision 17).
 */
export class FutureTimers {
  /** By commit log offset; `dueMs` is monotonic. */
  private readonly waiting = new Map<number, { readonly dueMs: number; readonly key: string }>();
  /** The offsets in `waiting` by delete key. Recalls cannot rely on the key index, which may have failed or be disabled. */
  private readonly offsetsByKey = new Map<string, Set<number>>();
  /** The next offset to read of the timer topic; undefined while its timestamps are not ahead of the clock. */
  private position: number | undefined;

  constructor(
    private readonly store: MessageStore,
    private readonly output: TimerOutput,
    private readonly topics: TopicDeletions,
  ) {}

  /** Call after the clock stepped back. */
  rescan(): void {
    this.waiting.clear();
    this.offsetsByKey.clear();
    this.position = undefined;
  }

  /** @returns 0 if more work is ready; otherwise Infinity */
  run(now: Now): number {
    const { store } = this;
    const futureMs = now.wallMs + MIN_JUMP_MS;
    const end = store.maxOffsetInQueue(TIMER_TOPIC, 0);
    if (this.waiting.size === 0 && (end === 0 || store.timeAt(TIMER_TOPIC, 0, end - 1) <= futureMs)) {
      this.position = undefined;
      return Infinity;
    }
    const from = (this.position ??= store.offsetByTime(TIMER_TOPIC, 0, futureMs, 'LOWER'));
    if (from < end && this.waiting.size < MAX_WAITING) this.position = this.read(from, now);
    // The rest may have a delete marker.
    if (this.position > from && this.position < end) return 0;
    for (const [offset, { dueMs }] of this.waiting) {
      if (dueMs > now.monotonicMs) continue;
      if (!this.output.hasBudget) return 0;
      if (!this.deliver(offset, futureMs)) break;
      this.remove(offset);
    }
    return Infinity;
  }

  /** @returns the next offset */
  private read(from: number, now: Now): number {
    const { records, next } = readQueue(this.store, TIMER_TOPIC, 0, from);
    for (const message of records) {
      const record = timedRecordOf(message);
      const delayMs = relativeDelayOf(message);
      if (record?.remove === true) this.recall(message);
      else if (delayMs !== undefined && record !== undefined && record.storeTimestamp > now.wallMs + MIN_JUMP_MS)
        this.add(message, now.monotonicMs + delayMs);
    }
    return Math.max(from, next);
  }

  private add(message: StoredMessage, dueMs: number): void {
    const key = deleteKeyOf(message);
    this.waiting.set(message.physicalOffset, { dueMs, key });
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
  private deliver(offset: number, futureMs: number): boolean {
    const bytes = this.store.recordAtTrustedOffset(offset);
    const message = bytes && decodeMessage(bytes);
    const record = message && timedRecordOf(message);
    // If the clock has moved ahead again, the wheel delivers the message.
    if (message === undefined || record === undefined || record.dueMs <= futureMs) return true;
    if (isForDeletedTopic(this.topics, record.topic, offset) || isDelivered(this.store, message, record.topic, false))
      return true;
    return this.output.deliverAtOnce(message);
  }
}

/** Undefined for an absolute time, and for the rolled copy of another record. */
function relativeDelayOf({ properties }: StoredMessage): number | undefined {
  if (numberOf(properties, 'TIMER_ROLL_TIMES') !== undefined) return undefined;
  const seconds = numberOf(properties, 'TIMER_DELAY_SEC');
  return seconds === undefined ? numberOf(properties, 'TIMER_DELAY_MS') : seconds * 1000;
}
