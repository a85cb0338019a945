import type { TopicRoute } from '@batonmq/cluster-client';
import { writableCount, writableQueueAt, type WritableQueue } from '@batonmq/cluster-client/internals';

/** Selects queues round-robin, preferring brokers that have a master. */
export class RoundRobinSelector {
  private roundRobin = 0;

  /** @param without a broker that just failed; used only as a last resort */
  next(route: TopicRoute, hasMaster: (brokerName: string) => boolean, without?: string): WritableQueue | undefined {
    return writableQueueAt(
      route,
      this.roundRobin++ % writableCount(route),
      (name) => name !== without && hasMaster(name),
    );
  }
}
