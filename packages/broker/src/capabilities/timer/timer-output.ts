import type { MessageStore } from '@batonmq/broker-store';
import { slotTime } from './files/slot-assignment';
import type { TimerEntry } from './files/slot-reader';
import type { TimerStore } from './files/timer-store';
import type { Host } from '@batonmq/host';
import { TIMER_TOPIC, decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';
import type { AckWaiter } from '../../core/ack-waiter';
import { isDelivered, isRecalled } from './delivered-copies';
import type { SlotPorts } from './slot-delivery';
import { NEVER_IN_WHEEL, bareCopyOf, copyOf, timedRecordOf } from './timer-copy';
import type { TimerMetrics } from './timer-metrics';
import type { TimerCounts } from './timer-status';
import type { UnlinkedMarkers } from './unlinked-markers';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';

/** The messages that may already have been delivered: stored before offset `below` and due before `beforeMs`. */
export interface DedupWindow {
  readonly below: number;
  readonly beforeMs: number;
}

/** The empty window, used when the checkpoint covers all deliveries. */
export const NO_DEDUP_WINDOW: DedupWindow = { below: 0, beforeMs: 0 };

/** Delivers timer messages: reads the original from the commit log and appends a copy. */
export class TimerOutput implements SlotPorts {
  /** Commit log end offset of the last copy. */
  copiesEnd = 0;
  dedupWindow = NO_DEDUP_WINDOW;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly store: MessageStore,
    private readonly files: TimerStore,
    private readonly ackWaiter: AckWaiter,
    private readonly metrics: TimerMetrics,
    private readonly counts: TimerCounts,
    private readonly topics: TopicDeletions,
    private readonly markers: UnlinkedMarkers,
  ) {}

  /** Reads an entry's message; undefined if it is no longer in the log or its topic was deleted. */
  message(entry: TimerEntry, slotMs: number): StoredMessage | undefined {
    const bytes = this.store.recordAtTrustedOffset(entry.phy);
    const message = bytes === undefined || bytes.length !== entry.size ? undefined : decodeMessage(bytes);
    const record = message === undefined ? undefined : timedRecordOf(message);
    // After truncation the offset may hold a different record, which has its own entry.
    const fits = entry.roll || (record !== undefined && this.files.assignSlot(record).slotMs === slotMs);
    if (record !== undefined && fits)
      return isForDeletedTopic(this.topics, record.topic, record.phy) ? undefined : message;
    if (this.isInTimerTopic(entry.phy) && this.counts.dropped++ === 0)
      this.host.log.error({ phy: entry.phy, slotMs }, 'timer message is missing from the commit log');
    return undefined;
  }

  /**
   * False for the entry of a truncated record, and of a delivered and expired one that a rewind has brought back. The
   * cleaner reports the pending messages that it deletes.
   */
  private isInTimerTopic(phy: number): boolean {
    const { store } = this;
    let low = store.minOffsetInQueue(TIMER_TOPIC, 0);
    for (let high = store.maxOffsetInQueue(TIMER_TOPIC, 0); low < high;) {
      const middle = Math.floor((low + high) / 2);
      if (store.logOffsetOf(TIMER_TOPIC, 0, middle) < phy) low = middle + 1;
      else high = middle;
    }
    return store.logOffsetOf(TIMER_TOPIC, 0, low) === phy;
  }

  /** Delivers a message from the wheel. Returns false if the store is rejecting writes. */
  deliver(message: StoredMessage, entry: TimerEntry, slotMs: number): boolean {
    const enqueuedMs = slotTime(message.storeTimestamp, this.files.shape.precisionMs);
    return this.put(message, entry.roll, String(enqueuedMs), slotMs);
  }

  /** Delivers an overdue message that bypassed the wheel. Returns false if the store is rejecting writes. */
  deliverAtOnce(message: StoredMessage, roll: boolean, slotMs: number): boolean {
    if (!roll && isRecalled(this.store, message)) return true;
    return this.put(message, roll, NEVER_IN_WHEEL, slotMs);
  }

  deleted(message: StoredMessage): void {
    this.counts.deleted++;
    this.uncount(message);
  }

  private put(message: StoredMessage, roll: boolean, enqueueMs: string, slotMs: number): boolean {
    if (this.ackWaiter.rejection() !== undefined) return false;
    const copy = copyOf(message, roll, enqueueMs, this.host.clock.wallMs());
    if (this.mayBeDelivered(message, slotMs) && isDelivered(this.store, message, copy.topic, roll)) {
      this.counts.alreadyDelivered++;
      if (enqueueMs !== NEVER_IN_WHEEL) this.uncount(message);
      return true;
    }
    let result = this.store.put(copy);
    const tooLarge = result.status === 'PROPERTIES_SIZE_EXCEEDED' || result.status === 'MESSAGE_ILLEGAL';
    if (tooLarge) result = this.store.put(bareCopyOf(message, roll));
    if (result.status === 'PUT_OK') {
      this.copiesEnd = result.endOffset;
      const record = roll ? timedRecordOf(message) : undefined;
      if (record?.remove === true) this.markers.add(slotTime(record.dueMs, this.files.shape.precisionMs));
      this.counts[roll ? 'rolled' : 'delivered']++;
      if (enqueueMs !== NEVER_IN_WHEEL) this.uncount(message);
      return true;
    }
    // An illegal message fails permanently and must not block the others.
    if (result.status !== 'MESSAGE_ILLEGAL' && result.status !== 'PROPERTIES_SIZE_EXCEEDED') return false;
    this.counts.dropped++;
    this.host.log.error({ topic: copy.topic, queueOffset: message.queueOffset }, 'dropping illegal timer message');
    return true;
  }

  private uncount(message: StoredMessage): void {
    const topic = propertyOf(message.properties, 'REAL_TOPIC');
    if (topic !== undefined) this.metrics.add(topic, -1);
  }

  private mayBeDelivered(message: StoredMessage, slotMs: number): boolean {
    return message.physicalOffset < this.dedupWindow.below && slotMs < this.dedupWindow.beforeMs;
  }
}
