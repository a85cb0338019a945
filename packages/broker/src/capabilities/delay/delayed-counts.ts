import { copyString, yieldToEventLoop } from '@batonmq/host/internals';
import { propertyOf, SCHEDULE_TOPIC } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';

/** Of each level, only so many of the messages that are due first are counted. */
const MAX_COUNTED = 100_000;
/** Each read is one event-loop tick. The next count continues where this one has stopped. */
const MAX_READS = 256;
const READ = { maxCount: 512, maxBytes: 1 << 20 };

/** The destinations of consecutive messages of one level, from the queue offset `from`. */
interface Destinations {
  from: number;
  readonly topics: string[];
}

/**
 * Counts the messages of a topic that wait for a delay level. All topics share the queues of the levels, so the
 * messages must be read. That happens on request, to keep it off the send path, and only once for each message.
 */
export class DelayedCounts {
  private readonly byQueue = new Map<number, Destinations>();

  /** @param deliveredBelow the offset of the first waiting message in a queue of the schedule topic */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'queues'>,
    private readonly queueIds: () => readonly number[],
    private readonly deliveredBelow: (queueId: number) => number,
  ) {}

  async count(topic: string): Promise<{ count: number; isComplete: boolean }> {
    const { host, store, topics, queues } = this.core;
    const levels = this.queueIds().map((queueId) => ({
      queueId,
      end: store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId),
    }));
    let reads = 0;
    let count = 0;
    let isComplete = true;
    for (const { queueId, end } of levels) {
      const readMore = async (): Promise<boolean> => store.reads.complete(() => this.readMore(queueId, end));
      for (; reads < MAX_READS && (await readMore()); reads++) await yieldToEventLoop(host.timers);
      // The messages of a deleted topic with this name will be dropped.
      const first = await store.reads.complete(() =>
        store.queueOffsetAt(SCHEDULE_TOPIC, queueId, topics.deletedAt(topic) ?? 0),
      );
      const known = this.waitingIn(queueId);
      count += known.topics.filter((name, at) => name === topic && known.from + at >= first).length;
      // Those in kept files are not counted.
      const isInLog = Math.max(this.deliveredBelow(queueId), queues.firstLocal(SCHEDULE_TOPIC, queueId)) >= known.from;
      isComplete &&= isInLog && known.from + known.topics.length >= end;
    }
    return { count, isComplete };
  }

  /** Call on a role change, after which the log may have other messages at the same offsets. */
  clear(): void {
    this.byQueue.clear();
  }

  /** @returns false if nothing was left to read */
  private readMore(queueId: number, end: number): boolean {
    const { from, topics } = this.waitingIn(queueId);
    const next = from + topics.length;
    if (next >= end || topics.length >= MAX_COUNTED) return false;
    const { messages, nextBeginOffset } = this.core.store.read(SCHEDULE_TOPIC, queueId, next, READ);
    if (nextBeginOffset <= next) return false;
    topics.length = nextBeginOffset - from;
    for (const { properties, queueOffset } of messages) {
      const name = propertyOf(properties, 'REAL_TOPIC') ?? '';
      // The name in the table is shared by all entries; a slice would keep the message's properties alive.
      topics[queueOffset - from] = this.core.topics.get(name)?.topicName ?? copyString(name);
    }
    return true;
  }

  private waitingIn(queueId: number): Destinations {
    const from = Math.max(this.deliveredBelow(queueId), this.core.store.minOffsetInQueue(SCHEDULE_TOPIC, queueId));
    const known = this.byQueue.get(queueId) ?? { from, topics: [] };
    known.topics.splice(0, from < known.from ? Infinity : from - known.from);
    known.from = from;
    this.byQueue.set(queueId, known);
    return known;
  }
}
