import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import type { QueueBacklog } from '@batonmq/protocol';
import type { Queues } from '../read/queues';
import type { Traffic } from '../traffic/traffic';

interface ConsumerLagDeps {
  readonly host: Pick<Host, 'clock'>;
  readonly store: MessageStore;
  readonly queues: Pick<Queues, 'latestTimeAt'>;
  readonly traffic: Pick<Traffic, 'given'>;
}

/** A queue as consumed by one group. */
interface GroupQueue {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
}

/** The first unread offset of each lite group that reads an LMQ. @throws NotCached */
export type LiteReaders = (queueName: string) => Iterable<{ group: string; offset: number }>;

/** What consumer offsets do not show about unordered pops, which move them at the delivery. Only a master knows it. */
interface PopProgress {
  /** Where the next pop reads; undefined if the group has no offset. */
  nextOffset(queue: GroupQueue): number | undefined;
  /** The unacknowledged messages below a queue offset. `oldestOffset` is `end` if there is none. */
  unackedBelow(queue: GroupQueue, end: number): { count: number; oldestOffset: number };
  /** How many unacknowledged messages consumers are working on. The others wait for their retry. */
  heldCount(queue: GroupQueue): number;
  /** Whether `unackedBelow` knows all messages. A new master has to read the checkpoints first. */
  isComplete(): boolean;
}

/**
 * The definition of lag, for metrics and for all tools: the messages of a queue that a group has not acknowledged.
 * These are the messages from its offset on, and the popped ones before it that have no ack yet. `Backlogs` decides
 * which groups and queues are reported.
 * @source ConsumerLagCalculator; metrics.md 3.3
 */
export class ConsumerLag {
  /** Set by the pop capability. */
  pops: PopProgress | undefined;
  /** Set by the capability of lite topics, whose groups have no consumer offsets. Call it once for each search. */
  liteReaders: (() => LiteReaders | undefined) | undefined;

  constructor(private readonly core: ConsumerLagDeps) {}

  /** Reads no message. @param committed the group's offset, or where its backlog begins if it has none */
  of(queue: GroupQueue, committed: number): QueueBacklog {
    const { store, traffic } = this.core;
    const { topic, group, queueId } = queue;
    const next = this.pops?.nextOffset(queue) ?? committed;
    const { count: unacked = 0, oldestOffset = next } = this.pops?.unackedBelow(queue, next) ?? {};
    const readyOffset = Math.max(next, traffic.given.get(topic, group)?.next?.get(queueId) ?? 0);
    const inflight = unacked + readyOffset - next;
    const ready = Math.max(0, store.maxOffsetInQueue(topic, queueId) - readyOffset);
    return { lag: inflight + ready, inflight, oldestOffset, readyOffset };
  }

  /** For how long the message at `offset` has waited, in ms; 0 at the end of the queue. A lower bound if it expired. */
  ageMs({ topic, queueId }: GroupQueue, offset: number): number {
    const { store, host } = this.core;
    const storedMs = offset < store.maxOffsetInQueue(topic, queueId) ? this.storeTimeAt(topic, queueId, offset) : 0;
    return storedMs > 0 ? Math.max(0, host.clock.wallMs() - storedMs) : 0;
  }

  /** An expired message was stored before the first one that the commit log still has. */
  private storeTimeAt(topic: string, queueId: number, offset: number): number {
    const { store, queues } = this.core;
    const storedMs = queues.latestTimeAt(topic, queueId, offset);
    const hasExpired = storedMs <= 0 && offset < store.minOffsetInQueue(topic, queueId);
    return hasExpired ? store.timeOfRecord(store.log.minOffset()) : storedMs;
  }
}
