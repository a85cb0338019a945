import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';
import {
  inReadQueue,
  isForDeletedTopic,
  withoutDeletedLmqs,
  type TopicDeletions,
} from '../../core/records/destination';
import type { LeaderLog, PutOutcome } from '../../state/state-machine';
import { isDelivered } from './delivered-copies';
import { slotTime } from './files/slot-assignment';
import type { TimerStore } from './files/timer-store';
import { placeholderFor, postponedEntryOf } from './postponed-timers';
import { RolledTwins } from './rolled-twins';
import type { SlotPorts } from './slot-delivery';
import type { TimerEntry } from './slot-entries';
import { NEVER_IN_WHEEL, bareCopyOf, copyOf, timedRecordOf } from './timer-copy';
import type { TimerCounts } from './timer-status';

/** A Java master cannot have delivered slots that become due this long after a takeover. */
const JAVA_DOUBT_MS = 60_000;
/** How long delivery waits for the repair of a damaged message, so that it stays in order. */
const REPAIR_MS = 5000;

export interface TimerOutputDeps {
  readonly host: Pick<Host, 'log' | 'checksums'>;
  readonly store: MessageStore;
  readonly topics: TopicDeletions;
  readonly timers: TimerStore;
  readonly counts: TimerCounts;
}

/** Delivers timer messages: reads the original from the commit log and appends a copy. */
export class TimerOutput implements SlotPorts {
  /** The messages that are due before this time may have a copy from a Java master, which has no origin mark. */
  private readonly javaDoubtUntilMs: number;
  private readonly twins = new RolledTwins();
  /** The monotonic time since which every message has been unreadable. */
  private damagedSinceMs: number | undefined;

  constructor(
    private readonly deps: TimerOutputDeps,
    private readonly log: LeaderLog,
  ) {
    this.javaDoubtUntilMs = log.inheritsFromJava ? log.now().wallMs + JAVA_DOUBT_MS : 0;
  }

  get hasBudget(): boolean {
    return this.log.hasBudget;
  }

  /** Whether the file with this commit log offset is gone. */
  isDeleted(phy: number): boolean {
    return phy < this.deps.store.log.minOffset();
  }

  message(entry: TimerEntry, slotMs: number): StoredMessage | 'damaged' | undefined {
    const { topics, host, counts } = this.deps;
    const { phy } = entry;
    const hasExpired = this.isDeleted(phy);
    const message = hasExpired ? undefined : this.read(phy);
    if (message === undefined && !hasExpired) return 'damaged';
    this.damagedSinceMs = undefined;
    const postponed = message && postponedEntryOf(message);
    if (postponed !== undefined) return this.message(postponed, slotMs);
    const record = message && timedRecordOf(message);
    if (record !== undefined) return isForDeletedTopic(topics, record.topic, phy) ? undefined : message;
    if (counts.dropped++ === 0) host.log.error({ phy, slotMs }, 'timer message is missing from the commit log');
    return undefined;
  }

  postpone(entry: TimerEntry): boolean {
    const { wallMs, monotonicMs } = this.log.now();
    const record = this.read(entry.phy);
    const target = (record && postponedEntryOf(record)) ?? entry;
    this.damagedSinceMs ??= monotonicMs;
    const hasWaited = monotonicMs - this.damagedSinceMs >= REPAIR_MS;
    if ((target === entry && !hasWaited) || this.log.put(placeholderFor(target, wallMs)) !== 'stored') return false;
    this.deps.host.log.warn({ phy: target.phy }, 'a timer message is damaged; postponed until it is repaired');
    return true;
  }

  deliver(message: StoredMessage, roll: boolean): boolean {
    const { timers } = this.deps;
    if (!roll && this.twins.take(message)) return true;
    if (!this.putOrDrop(message, roll, this.enqueueMsOf(message))) return false;
    const record = roll ? undefined : timedRecordOf(message);
    if (record !== undefined && timers.isLinkedTwice(record)) this.twins.add(message);
    return true;
  }

  /** Delivers a message ahead of its slot. @returns false if the store is rejecting writes */
  deliverAtOnce(message: StoredMessage): boolean {
    return this.putOrDrop(message, false, NEVER_IN_WHEEL);
  }

  /** Rolls a message whose slot is not due. It is never dropped, because that slot can still deliver it. */
  rollEarly(message: StoredMessage): PutOutcome {
    return this.put(message, true, this.enqueueMsOf(message));
  }

  deleted(): void {
    this.deps.counts.deleted++;
  }

  /** To recall the message of another takes a second preimage, which MD5 still resists. */
  digest(key: string): string {
    return this.deps.host.checksums.md5(Buffer.from(key)).toString('latin1');
  }

  private read(phy: number): StoredMessage | undefined {
    const bytes = this.deps.store.recordAtTrustedOffset(phy);
    try {
      return bytes && decodeMessage(bytes);
    } catch {
      return undefined;
    }
  }

  private enqueueMsOf({ storeTimestamp }: StoredMessage): string {
    return String(slotTime(storeTimestamp, this.deps.timers.shape.precisionMs));
  }

  /** @returns false if the store is rejecting writes */
  private putOrDrop(message: StoredMessage, roll: boolean, enqueueMs: string): boolean {
    const { host, counts } = this.deps;
    const outcome = this.put(message, roll, enqueueMs);
    if (outcome !== 'illegal') return outcome === 'stored';
    counts.dropped++;
    const topic = propertyOf(message.properties, 'REAL_TOPIC');
    host.log.error({ topic, queueOffset: message.queueOffset }, 'dropping illegal timer message');
    return true;
  }

  private put(stored: StoredMessage, roll: boolean, enqueueMs: string): PutOutcome {
    const { store, topics, counts } = this.deps;
    const message = withoutDeletedLmqs(topics, stored);
    const copy = copyOf(message, roll, enqueueMs, this.log.now().wallMs);
    if (this.mayHaveJavaCopy(message) && isDelivered(store, message, copy.topic, roll)) return 'stored';
    let outcome = this.log.put(inReadQueue(topics, copy));
    if (outcome === 'illegal') outcome = this.log.put(inReadQueue(topics, bareCopyOf(message, roll)));
    if (outcome === 'stored') counts[roll ? 'rolled' : 'delivered']++;
    return outcome;
  }

  private mayHaveJavaCopy(message: StoredMessage): boolean {
    if (this.javaDoubtUntilMs === 0 || message.physicalOffset >= this.log.inheritedEnd) return false;
    const record = timedRecordOf(message);
    return record !== undefined && this.deps.timers.assignSlot(record).slotMs < this.javaDoubtUntilMs;
  }
}
