import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { decodeMessage, type StoredMessage } from '@batonmq/message';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';
import type { LeaderLog } from '../../state/state-machine';
import { isDelivered } from './delivered-copies';
import { slotTime } from './files/slot-assignment';
import type { TimerStore } from './files/timer-store';
import type { SlotPorts, TimerEntry } from './slot-delivery';
import { NEVER_IN_WHEEL, bareCopyOf, copyOf, timedRecordOf } from './timer-copy';
import type { TimerCounts } from './timer-status';

/** A Java master cannot have delivered slots that become due this long after a takeover. */
const JAVA_DOUBT_MS = 60_000;

export interface TimerOutputDeps {
  readonly host: Pick<Host, 'clock' | 'log'>;
  readonly store: MessageStore;
  readonly topics: TopicDeletions;
  readonly timers: TimerStore;
  readonly counts: TimerCounts;
}

/** Delivers timer messages: reads the original from the commit log and appends a copy. */
export class TimerOutput implements SlotPorts {
  /** The messages that are due before this time may have a copy from a Java master, which has no origin mark. */
  private readonly javaDoubtUntilMs: number;

  constructor(
    private readonly deps: TimerOutputDeps,
    private readonly log: LeaderLog,
  ) {
    this.javaDoubtUntilMs = log.inheritsFromJava ? deps.host.clock.wallMs() + JAVA_DOUBT_MS : 0;
  }

  get hasBudget(): boolean {
    return this.log.hasBudget;
  }

  /** @throws Error if a message that has not expired cannot be read: it must wait for its repair */
  message({ phy }: TimerEntry, slotMs: number): StoredMessage | undefined {
    const { store, topics, host, counts } = this.deps;
    if (phy < store.log.minOffset()) {
      if (counts.dropped++ === 0) host.log.error({ phy, slotMs }, 'timer message is missing from the commit log');
      return undefined;
    }
    const bytes = store.recordAtTrustedOffset(phy);
    const message = bytes && decodeMessage(bytes);
    const record = message && timedRecordOf(message);
    if (record === undefined) throw new Error(`the timer message at offset ${phy} cannot be read`);
    return isForDeletedTopic(topics, record.topic, phy) ? undefined : message;
  }

  deliver(message: StoredMessage, roll: boolean): boolean {
    return this.put(message, roll, String(slotTime(message.storeTimestamp, this.deps.timers.shape.precisionMs)));
  }

  /** Delivers a message ahead of its slot. @returns false if the store is rejecting writes */
  deliverAtOnce(message: StoredMessage): boolean {
    return this.put(message, false, NEVER_IN_WHEEL);
  }

  deleted(): void {
    this.deps.counts.deleted++;
  }

  private put(message: StoredMessage, roll: boolean, enqueueMs: string): boolean {
    const { host, store, counts } = this.deps;
    const copy = copyOf(message, roll, enqueueMs, host.clock.wallMs());
    if (this.mayHaveJavaCopy(message) && isDelivered(store, message, copy.topic, roll)) return true;
    let outcome = this.log.put(copy);
    if (outcome === 'illegal') outcome = this.log.put(bareCopyOf(message, roll));
    if (outcome === 'stored') counts[roll ? 'rolled' : 'delivered']++;
    if (outcome !== 'illegal') return outcome === 'stored';
    counts.dropped++;
    host.log.error({ topic: copy.topic, queueOffset: message.queueOffset }, 'dropping illegal timer message');
    return true;
  }

  private mayHaveJavaCopy(message: StoredMessage): boolean {
    if (this.javaDoubtUntilMs === 0 || message.physicalOffset >= this.log.inheritedEnd) return false;
    const record = timedRecordOf(message);
    return record !== undefined && this.deps.timers.assignSlot(record).slotMs < this.javaDoubtUntilMs;
  }
}
