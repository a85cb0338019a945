import { writableQueues, type TopicRoute } from '@batonmq/cluster-client';
import type { WritableQueue } from '@batonmq/cluster-client/internals';

/** Selects queues round-robin, preferring brokers that have a master. */
export class RoundRobinSelector {
  private roundRobin = 0;

  /** @param without a broker that just failed; used only as a last resort */
  next(route: TopicRoute, hasMaster: (brokerName: string) => boolean, without?: string): WritableQueue | undefined {
    const writable = writableQueues(route);
    const first = this.roundRobin++;
    let last: WritableQueue | undefined;
    for (let tried = 0; tried < writable.length; tried += 1) {
      const queue = writable[(first + tried) % writable.length] as WritableQueue;
      if (queue.brokerName !== without && hasMaster(queue.brokerName)) return queue;
      last ??= queue;
    }
    return last;
  }
}
