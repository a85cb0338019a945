import { NotCached, NotLoaded, filterBudget } from '@batonmq/broker-store/internals';
import type { Random } from '@batonmq/host';
import { PopAccumulator, type PopCall } from './pop-accumulator';
import type { QueuePopper } from './queue-popper';

export interface TopicPopperSettings {
  /** Percentage of pops that read the retry topic first. */
  readonly popFromRetryProbability: number;
  /** The same for pops in priority order. */
  readonly popFromRetryProbabilityForPriority: number;
  /** Whether a higher queue id means a higher priority. */
  readonly priorityOrderAsc: boolean;
}

/** Returns a topic's read queue count; undefined if it does not exist. */
export type ReadQueues = (topic: string) => number | undefined;

/** Percentage of a group's pops that read in priority order. The rest prevent starvation (news-5.5.md 6). */
export type PriorityFactor = (topic: string, group: string) => number;

/**
 * Pops from the queues of a topic and of its retry topics.
 * @source PopMessageProcessor.processRequest
 */
export class TopicPopper {
  constructor(
    private readonly random: Random,
    private readonly readQueues: ReadQueues,
    private readonly priorityFactor: PriorityFactor,
    private readonly retryTopics: (topic: string, group: string) => readonly string[],
    private readonly queuePopper: Pick<QueuePopper, 'take' | 'recordStarts' | 'position'>,
    private readonly settings: () => TopicPopperSettings,
  ) {}

  pop(call: PopCall): PopAccumulator {
    const popped = new PopAccumulator();
    const isSpent = filterBudget(call.filter);
    const { draws } = call;
    draws.firstQueue ??= Math.floor(this.random.next() * 100);
    const chance = draws.firstQueue;

    // Ordered messages are redelivered from their original queue.
    const retryTopics = call.order ? [] : this.retryTopics(call.topic, call.group);
    const factor = call.order ? 0 : this.priorityFactor(call.topic, call.group);
    if (factor > 0) draws.priority ??= this.random.next() * 100;
    const byPriority = (draws.priority ?? 0) < factor;
    const { popFromRetryProbability, popFromRetryProbabilityForPriority, priorityOrderAsc } = this.settings();
    const retryFirst = chance < (byPriority ? popFromRetryProbabilityForPriority : popFromRetryProbability);

    const takeFrom = (topic: string, queueId: number): void => {
      const queues = this.queuesOf(topic, queueId, byPriority ? 0 : chance);
      if (byPriority && priorityOrderAsc) queues.reverse();
      for (const id of queues) {
        try {
          this.queuePopper.take(call, topic, id, popped);
        } catch (error) {
          if (error instanceof NotLoaded) error.user = call.user;
          // The disk responds within milliseconds, so the pop waits for it. If it went on to the next queue, recent
          // messages would always overtake old ones, even those with a higher priority. After any other error, the
          // messages of the other queues are still delivered.
          popped.isLoading ||= error instanceof NotCached;
          if (popped.error === undefined || error instanceof NotCached) popped.error = error;
        }
        popped.isSpent = isSpent(popped.skippedBytes);
      }
    };

    if (retryFirst) for (const topic of retryTopics) takeFrom(topic, -1);
    takeFrom(call.topic, call.queueId);
    if (!retryFirst && popped.count < call.maxCount) for (const topic of retryTopics) takeFrom(topic, -1);
    this.queuePopper.recordStarts(popped);
    return popped;
  }

  /** Yields the queues that a request can receive messages from. */
  *sources(
    topic: string,
    group: string,
    queueId: number,
    order: boolean,
  ): Generator<{ topic: string; queueId: number }> {
    for (const id of this.queuesOf(topic, queueId, 0)) yield { topic, queueId: id };
    if (order) return;
    for (const retryTopic of this.retryTopics(topic, group)) {
      for (const id of this.queuesOf(retryTopic, -1, 0)) yield { topic: retryTopic, queueId: id };
    }
  }

  /** Returns the requested queue, or all queues rotated by a random amount for fairness. */
  private queuesOf(topic: string, queueId: number, chance: number): number[] {
    const count = this.readQueues(topic) ?? 0;
    if (queueId >= 0) return queueId < count ? [queueId] : [];
    return Array.from({ length: count }, (_, at) => (chance + at) % count);
  }
}
