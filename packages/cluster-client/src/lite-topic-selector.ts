import type { Clock } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import { queueOfHash } from './queue-of-hash';
import type { QueueRoute, TopicRoute, WritableQueue } from './topic-route';

/** Longer than a restart of all replicas of a group, or of a name server, usually takes. */
const KEEP_MISSING_MS = 120_000;
const MAX_TOPICS = 10_000;

interface Known {
  readonly given: TopicRoute;
  /** `given`, with the queues of the missing groups. */
  readonly completed: TopicRoute;
  /** Monotonic times, by broker name. */
  readonly missingSinceMs: ReadonlyMap<string, number>;
}

/**
 * Selects the queue of a lite topic. A replica group whose brokers are all down drops out of the route, which would
 * move lite topics and let new messages overtake unread ones. Its queues therefore count for two more minutes, and
 * sends to them wait.
 */
export class LiteTopicSelector {
  private readonly known = new LRUCache<string, Known>({ maxSize: MAX_TOPICS, sizeCalculation: () => 1 });

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  queueOf(topic: string, route: TopicRoute, liteTopic: string): WritableQueue | undefined {
    const before = this.known.get(topic);
    const isCurrent = before?.given === route && before.missingSinceMs.size === 0;
    return queueOfHash(isCurrent ? route : this.complete(topic, route, before), liteTopic);
  }

  private complete(topic: string, given: TopicRoute, before: Known | undefined): TopicRoute {
    const nowMs = this.clock.monotonicMs();
    const missingSinceMs = new Map<string, number>();
    const missing: QueueRoute[] = [];
    for (const queues of before?.completed.queues ?? []) {
      const { brokerName } = queues;
      const sinceMs = before?.missingSinceMs.get(brokerName) ?? nowMs;
      if (nowMs - sinceMs > KEEP_MISSING_MS || given.queues.some((one) => one.brokerName === brokerName)) continue;
      missingSinceMs.set(brokerName, sinceMs);
      missing.push(queues);
    }
    const completed = missing.length === 0 ? given : { ...given, queues: [...given.queues, ...missing] };
    this.known.set(topic, { given, completed, missingSinceMs });
    return completed;
  }
}
