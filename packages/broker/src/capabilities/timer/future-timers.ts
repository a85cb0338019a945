import type { MessageStore } from '@batonmq/broker-store';
import { decodeMessage, numberOf, propertyOf, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { isForDeletedTopic, type TopicDeletions } from '../../core/records/destination';
import { deleteKeyOf } from '../../core/records/timed-properties';
import type { EarlyReader } from '../../core/storage/timer-sources';
import { Countdown, aheadByMs } from '../../state/countdown';
import { readQueue } from '../../state/log-reader';
import type { LeaderLog, Now } from '../../state/state-machine';
import { deletes, isDelivered } from './delivered-copies';
import type { TimedRecord } from './files/timer-store';
import { timedRecordOf } from './timer-copy';
import type { TimerOutput } from './timer-output';

/** Further messages are read as earlier ones are delivered. */
const MAX_WAITING = 100_000;
/** The wheel delivers such a message again, so after a smaller jump it is better to be that much late. */
const MIN_JUMP_MS = 60_000;

interface Waiting {
  readonly key: string;
  readonly putMs: number;
  readonly delayMs: number;
  readonly countdown: Countdown;
  /** The log end when its delay ran out. The delete markers that were accepted in time lie below it. */
  dueAtLogEnd?: number;
}

/**
 * Delivers messages with a relative delay that were stored while the master's clock was ahead. Their slot is as wrong
 * as that clock was, so their delay counts from when they are found (decision 17).
 */
export class FutureTimers implements EarlyReader {
  /** By commit log offset. */
  private readonly waiting = new Map<number, Waiting>();
  /** The offsets in `waiting` by the digest of their delete key. */
  private readonly offsetsByKey = new Map<string, Set<number>>();
  /** The range of the slots of all such messages, delivered or not. */
  private slots = { first: Infinity, last: -Infinity };
  /** The next offset to read of the timer topic; undefined while its timestamps are not ahead of the clock. */
  private position: number | undefined;
  /** Whether `position` has been determined since the start, or since the clock stepped back. */
  private hasLooked = false;

  constructor(
    private readonly deps: { readonly store: MessageStore; readonly topics: TopicDeletions },
    private readonly log: LeaderLog,
    private readonly output: TimerOutput,
    /** Whether the wheel has yet to deliver or roll a record. */
    private readonly isPending: (record: TimedRecord) => boolean,
  ) {}

  /** Call after the clock stepped back. */
  rescan(): void {
    this.hasLooked = false;
    this.position = undefined;
  }

  /** False if the message of a delete marker may have been delivered ahead of its slot, by any master. */
  allowsRecall(deleteKey: string, slotMs: number): boolean {
    if (slotMs < this.slots.first || slotMs > this.slots.last) return true;
    const isCertain = (offset: number): boolean =>
      offset >= this.log.inheritedEnd && this.waiting.get(offset)?.dueAtLogEnd === undefined;
    const offsets = [...(this.offsetsByKey.get(this.output.digest(deleteKey)) ?? [])];
    return offsets.length > 0 && offsets.every(isCertain);
  }

  /** A rolled copy would wait for its wrong due time, so the messages must be delivered before their slot is rolled. */
  finishedBelow(logOffset: number): ((record: StoredMessage) => boolean) | undefined {
    const { store } = this.deps;
    if (!this.hasLooked) return undefined;
    if (this.position !== undefined && store.logOffsetOf(TIMER_TOPIC, 0, this.position) < logOffset) return undefined;
    for (const offset of this.waiting.keys()) if (offset < logOffset) return undefined;
    return (record) =>
      relativeDelayOf(record) !== undefined &&
      isDelivered(store, record, propertyOf(record.properties, 'REAL_TOPIC') ?? '', false);
  }

  /** @returns whether more work is ready */
  run(now: Now): boolean {
    const { store } = this.deps;
    const end = store.maxOffsetInQueue(TIMER_TOPIC, 0);
    if (this.waiting.size === 0 && (end === 0 || !isFuture(store.timeAt(TIMER_TOPIC, 0, end - 1), now))) {
      this.position = undefined;
      this.hasLooked = true;
      return false;
    }
    this.position ??= store.offsetByTime(TIMER_TOPIC, 0, now.wallMs + MIN_JUMP_MS, 'LOWER');
    this.hasLooked = true;
    const from = this.position;
    if (from < end && this.waiting.size < MAX_WAITING) this.position = this.read(from, now);
    // The rest may have a delete marker.
    if (this.position > from && this.position < end) return true;
    for (const [offset, one] of this.waiting) {
      if (one.dueAtLogEnd === undefined && one.countdown.remainingMs(one.putMs, one.delayMs, now) > 0) continue;
      one.dueAtLogEnd ??= this.log.end;
      if (store.dispatchedOffset() < one.dueAtLogEnd) continue;
      if (!this.output.hasBudget) return true;
      if (!this.deliver(offset, now)) return false;
      this.remove(offset);
    }
    return false;
  }

  /** @returns the next offset */
  private read(from: number, now: Now): number {
    const { records, next } = readQueue(this.deps.store, TIMER_TOPIC, 0, from);
    for (const message of records) {
      const record = timedRecordOf(message);
      const delayMs = relativeDelayOf(message);
      if (record?.remove === true) {
        this.recall(message);
      } else if (delayMs !== undefined && record !== undefined && isFuture(record.storeTimestamp, now)) {
        this.add(message, record.storeTimestamp, delayMs);
        this.slots = { first: Math.min(this.slots.first, record.dueMs), last: Math.max(this.slots.last, record.dueMs) };
      }
    }
    return Math.max(from, next);
  }

  private add(message: StoredMessage, putMs: number, delayMs: number): void {
    const { physicalOffset: offset } = message;
    const key = this.output.digest(deleteKeyOf(message));
    if (!this.waiting.has(offset)) this.waiting.set(offset, { key, putMs, delayMs, countdown: new Countdown() });
    this.offsetsByKey.set(key, (this.offsetsByKey.get(key) ?? new Set<number>()).add(offset));
  }

  private remove(offset: number): void {
    const key = this.waiting.get(offset)?.key ?? '';
    const offsets = this.offsetsByKey.get(key);
    this.waiting.delete(offset);
    offsets?.delete(offset);
    if (offsets?.size === 0) this.offsetsByKey.delete(key);
  }

  private recall(marker: StoredMessage): void {
    const key = this.output.digest(deleteKeyOf(marker));
    for (const offset of this.offsetsByKey.get(key) ?? []) {
      const bytes = this.deps.store.recordAtTrustedOffset(offset);
      if (bytes !== undefined && deletes(marker, decodeMessage(bytes))) this.remove(offset);
    }
  }

  /** @returns false if the store is rejecting writes */
  private deliver(offset: number, now: Now): boolean {
    const { store, topics } = this.deps;
    const bytes = store.recordAtTrustedOffset(offset);
    const message = bytes && decodeMessage(bytes);
    const record = message && timedRecordOf(message);
    // If the clock has moved ahead again, the wheel delivers the message.
    if (message === undefined || record === undefined || !isFuture(record.dueMs, now)) return true;
    if (!this.isPending(record)) return true;
    if (isForDeletedTopic(topics, record.topic, offset) || isDelivered(store, message, record.topic, false)) {
      return true;
    }
    return this.output.deliverAtOnce(message);
  }
}

const isFuture = (timeMs: number, now: Now): boolean => aheadByMs(timeMs, now.wallMs) > MIN_JUMP_MS;

/** Undefined for an absolute time, and for the rolled copy of another record. */
function relativeDelayOf({ properties }: StoredMessage): number | undefined {
  if (numberOf(properties, 'TIMER_ROLL_TIMES') !== undefined) return undefined;
  const seconds = numberOf(properties, 'TIMER_DELAY_SEC');
  return seconds === undefined ? numberOf(properties, 'TIMER_DELAY_MS') : seconds * 1000;
}
