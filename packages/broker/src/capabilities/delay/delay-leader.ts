import type { MessageInput, MessageStore } from '@batonmq/broker-store';
import { NotLoaded, CLOCK_AT_PUT, putTime } from '@batonmq/broker-store/internals';
import type { Logger } from '@batonmq/host';
import {
  numberOf,
  propertyOf,
  SCHEDULE_TOPIC,
  renamedPropertyOf,
  withoutRenamedProperty,
  type StoredMessage,
} from '@batonmq/message';
import { contentOf } from '../../core/records/content-of';
import {
  inReadQueue,
  isForDeletedTopic,
  withoutDeletedLmqs,
  type TopicDeletions,
} from '../../core/records/destination';
import type { Queues } from '../../core/read/queues';
import { Countdown } from '../../state/countdown';
import type { Leader, LeaderLog, Now } from '../../state/state-machine';
import { originMarkOf } from '../../core/records/record-marks';

/** The next queue offset to deliver, by delay level. */
export type DelayOffsets = Readonly<Record<string, number>>;

/** Also the longest wait for a known message, so that a clock step cannot stall delivery. */
const POLL_MS = 1000;
/** Messages that become due within this time share a progress record. */
const BATCH_MS = 10;
const READ_MESSAGES = 32;

interface Level {
  readonly delayMs: number;
  readonly queueId: number;
  offset: number;
  /** Monotonic. */
  pollAtMs: number;
  readonly countdown: Countdown;
}

export interface DelayLeaderDeps {
  readonly host: { readonly log: Logger };
  readonly store: MessageStore;
  readonly queues: Pick<Queues, 'readRecords'>;
  readonly topics: TopicDeletions;
}

/**
 * Copies delayed messages to their real topic when they are due.
 * @source ScheduleMessageService
 */
export class DelayLeader implements Leader<DelayOffsets> {
  private readonly levels: readonly Level[];

  constructor(
    private readonly deps: DelayLeaderDeps,
    delaysMs: readonly number[],
    private readonly log: LeaderLog,
    public progress: DelayOffsets | undefined,
    /** Runs the next step without further delay. */
    private readonly wake: () => void,
  ) {
    this.levels = delaysMs.map((delayMs, queueId) => {
      // A queue that has expired and lost its files restarts at 0.
      const end = deps.store.queueOffsetAt(SCHEDULE_TOPIC, queueId, log.inheritedEnd);
      const offset = Math.min(progress?.[queueId + 1] ?? 0, end);
      return { delayMs, queueId, offset, pollAtMs: 0, countdown: new Countdown() };
    });
  }

  step(now: Now): number {
    // The longest overdue first, so that a backlog in one level does not starve the others.
    for (const level of this.levels.toSorted((a, b) => a.pollAtMs - b.pollAtMs)) {
      if (level.pollAtMs > now.monotonicMs || !this.log.hasBudget) break;
      // If this level fails, the others go first in the next step.
      level.pollAtMs = now.monotonicMs + POLL_MS;
      try {
        const waitMs = this.deps.store.reads.attempt(() => this.deliverDue(level, now));
        level.pollAtMs = now.monotonicMs + Math.min(waitMs, POLL_MS);
      } catch (error) {
        if (!(error instanceof NotLoaded)) throw error;
        const resume = (): void => {
          level.pollAtMs = Math.min(level.pollAtMs, now.monotonicMs);
          this.wake();
        };
        // A damaged kept file reports itself, and the next poll tries again.
        error.loaded.then(resume, () => {});
      }
      if (level.offset !== (this.progress?.[level.queueId + 1] ?? 0)) {
        this.progress = { ...this.progress, [level.queueId + 1]: level.offset };
      }
    }
    const waitMs = Math.min(POLL_MS, ...this.levels.map(({ pollAtMs }) => pollAtMs - now.monotonicMs));
    return waitMs <= 0 ? 0 : Math.max(waitMs, BATCH_MS);
  }

  /** @returns milliseconds until the next message of the level may be due */
  private deliverDue(level: Level, now: Now): number {
    const { store, queues } = this.deps;
    if (level.offset >= store.maxOffsetInQueue(SCHEDULE_TOPIC, level.queueId)) return POLL_MS;
    const { records, next } = queues.readRecords(SCHEDULE_TOPIC, level.queueId, level.offset, READ_MESSAGES);
    if (next <= level.offset) return POLL_MS;
    for (const message of records) {
      const putMs = putTime(message.storeTimestamp, renamedPropertyOf(message.properties, CLOCK_AT_PUT));
      const waitMs = level.countdown.remainingMs(putMs, level.delayMs, now);
      if (waitMs > 0 || !this.log.hasBudget) return Math.max(waitMs, 0);
      if (!this.deliver(message)) return POLL_MS;
      level.offset = message.queueOffset + 1;
    }
    level.offset = next;
    return 0;
  }

  /** @returns false if the store is rejecting writes */
  private deliver(message: StoredMessage): boolean {
    const { topics, host } = this.deps;
    const topic = propertyOf(message.properties, 'REAL_TOPIC');
    if (topic === undefined || isForDeletedTopic(topics, topic, message.physicalOffset)) return true;
    const copy: MessageInput = {
      ...contentOf(message),
      topic,
      queueId: numberOf(message.properties, 'REAL_QID') ?? 0,
      sysFlag: message.sysFlag,
      preparedTransactionOffset: originMarkOf(message),
      // Keep DELAY, REAL_TOPIC and REAL_QID: consumers can read the delay level (broker.md 12.2).
      properties: withoutRenamedProperty(withoutDeletedLmqs(topics, message).properties, CLOCK_AT_PUT),
    };
    const outcome = this.log.put(inReadQueue(topics, copy));
    if (outcome === 'illegal') {
      host.log.error({ topic, queueOffset: message.queueOffset }, 'dropping illegal delayed message');
    }
    return outcome !== 'rejected';
  }
}
