import { CLOCK_AT_PUT, CLOCK_TOLERANCE_MS, putTime, type MessageInput, type MessageStore } from '@batonmq/broker-store';
import { textOf, type Host, type Scope } from '@batonmq/host';
import {
  SCHEDULE_TOPIC,
  decodeMessage,
  numberOf,
  propertyOf,
  type StoredMessage,
  withoutProperty,
} from '@batonmq/message';
import type { AckWaiter } from '../../core/ack-waiter';
import { copiesInTheLog, originMarkOf } from '../../core/copies-in-the-log';
import type { DelayOffsets } from './delay-offsets';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';

/** Maximum poll interval per level, so that a clock step cannot stall delivery. */
const LOOK_AT_LEAST_EVERY_MS = 1000;
const BATCH = 32;
const BATCH_BYTES = 4 * 1024 * 1024;

/**
 * Copies delayed messages to their real topic when they are due. Runs only on the master.
 * @source ScheduleMessageService
 */
export class DelayService {
  /** The levels whose next message has a future timestamp, and when that was detected. */
  private readonly aheadSinceMs = new Map<number, number>();
  /** The levels whose next message a previous master or process may have delivered. */
  private readonly inDoubt = new Set<number>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly store: MessageStore,
    private readonly ackWaiter: AckWaiter,
    private readonly levels: readonly number[],
    private readonly offsets: DelayOffsets,
    private readonly topics: TopicDeletions,
  ) {}

  /** The commit log offset of the oldest message whose delivery is not yet durable; Infinity if there is none. */
  lowestNeededOffset(): number {
    const { store } = this;
    const { offsetTable } = this.offsets.toJson(Math.min(store.status().flushedOffset, store.dispatchedOffset()));
    return Math.min(
      ...this.levels.map((_, queueId) => store.logOffsetOf(SCHEDULE_TOPIC, queueId, offsetTable[queueId + 1] ?? 0)),
    );
  }

  lead(scope: Scope): void {
    // Repeat the previous master's deliveries that were not replicated here.
    this.offsets.truncateTo(this.store.log.maxOffset());
    for (let level = 1; level <= this.levels.length; level += 1) {
      this.inDoubt.add(level);
      this.schedule(scope, level, 0);
    }
  }

  private schedule(scope: Scope, level: number, delayMs: number): void {
    scope.timers.after(Math.min(Math.max(delayMs, 0), LOOK_AT_LEAST_EVERY_MS), () => this.poll(scope, level));
  }

  private poll(scope: Scope, level: number): void {
    let pauseMs = LOOK_AT_LEAST_EVERY_MS;
    try {
      pauseMs = this.deliverDue(level);
    } catch (error) {
      this.host.log.error({ level, error: textOf(error) }, 'failed to deliver delayed messages; retrying');
    }
    this.schedule(scope, level, pauseMs);
  }

  /** @returns milliseconds until the next message of the level may be due */
  private deliverDue(level: number): number {
    const queueId = level - 1;
    const min = this.store.minOffsetInQueue(SCHEDULE_TOPIC, queueId);
    const max = this.store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId);
    const from = Math.min(Math.max(this.offsets.get(level), min), max);
    this.offsets.reached(level, from);
    if (from >= max) return LOOK_AT_LEAST_EVERY_MS;
    const found = this.store.scan(SCHEDULE_TOPIC, queueId, from, BATCH, BATCH_BYTES);
    if (found.messages.length === 0) {
      this.offsets.reached(level, found.nextBeginOffset);
      return found.nextBeginOffset > from ? 0 : LOOK_AT_LEAST_EVERY_MS;
    }
    const delay = this.levels[level - 1] ?? 0;
    const records = Buffer.concat(found.messages as Buffer[]);
    for (let at = 0; at < records.length;) {
      const message = decodeMessage(records, at);
      at += message.totalSize;
      const waitMs = this.waitFor(message, level, delay);
      if (waitMs > 0) return Math.min(waitMs, delay);
      const copyEnd = this.deliver(message, level);
      if (copyEnd === undefined) return LOOK_AT_LEAST_EVERY_MS;
      this.offsets.reached(level, message.queueOffset + 1, copyEnd);
    }
    return 0;
  }

  /**
   * Returns the remaining delay in ms. A message with a future timestamp was stored while the clock was ahead; its
   * delay is measured from the time that was detected.
   */
  private waitFor({ storeTimestamp, properties }: StoredMessage, level: number, delay: number): number {
    const { clock } = this.host;
    const passedMs = clock.wallMs() - putTime(storeTimestamp, propertyOf(properties, CLOCK_AT_PUT));
    if (passedMs >= -CLOCK_TOLERANCE_MS) {
      this.aheadSinceMs.delete(level);
      return delay - passedMs;
    }
    const sinceMs = this.aheadSinceMs.get(level) ?? clock.monotonicMs();
    this.aheadSinceMs.set(level, sinceMs);
    return delay - (clock.monotonicMs() - sinceMs);
  }

  /** @returns the copy's log end offset; 0 if the message is dropped; undefined if the store is rejecting writes */
  private deliver(message: StoredMessage, level: number): number | undefined {
    const topic = propertyOf(message.properties, 'REAL_TOPIC');
    if (topic === undefined || isForDeletedTopic(this.topics, topic, message.physicalOffset)) return 0;
    if (this.ackWaiter.rejection() !== undefined) return undefined;
    if (this.inDoubt.has(level)) {
      const copy = copiesInTheLog(this.store, message, topic).find(
        ({ preparedTransactionOffset }) => preparedTransactionOffset === originMarkOf(message),
      );
      if (copy !== undefined) return copy.physicalOffset + copy.totalSize;
      // A level is delivered in order, so later messages have no copy either.
      this.inDoubt.delete(level);
    }
    const input: MessageInput = {
      topic,
      queueId: numberOf(message.properties, 'REAL_QID') ?? 0,
      flag: message.flag,
      sysFlag: message.sysFlag,
      bornTimestamp: message.bornTimestamp,
      bornHost: message.bornHost,
      reconsumeTimes: message.reconsumeTimes,
      preparedTransactionOffset: originMarkOf(message),
      body: message.body,
      // Keep DELAY, REAL_TOPIC and REAL_QID: consumers can read the delay level (broker.md 12.2).
      properties: withoutProperty(message.properties, CLOCK_AT_PUT),
    };
    const result = this.store.put(input);
    if (result.status === 'PUT_OK') return result.endOffset;
    // An illegal message fails permanently and must not block the level.
    if (result.status !== 'MESSAGE_ILLEGAL' && result.status !== 'PROPERTIES_SIZE_EXCEEDED') return undefined;
    this.host.log.error(
      { topic, status: result.status, queueOffset: message.queueOffset },
      'dropping illegal delayed message',
    );
    return 0;
  }
}
