import { masterOf, writableQueues, type QueueRoute, type TopicRoute } from '@batonmq/cluster-client';
import { canWrite, type WritableQueue } from '@batonmq/cluster-client/internals';
import { javaHash } from '@batonmq/message/internals';

export interface Target {
  readonly address: string;
  readonly brokerName: string;
  readonly queueId: number;
}

/** A message's explicit destination, if any. */
export interface QueueConstraint {
  readonly queueId?: number;
  readonly brokerName?: string;
}

/**
 * Selects a queue round-robin among the brokers that have a master.
 * @param roundRobin the send counter
 */
export function nextQueue(
  route: TopicRoute,
  roundRobin: number,
  { queueId, brokerName }: QueueConstraint,
): Target | undefined {
  const queues = brokerName === undefined ? route.queues : route.queues.filter((one) => one.brokerName === brokerName);
  for (let tried = 0; tried < queues.length; tried += 1) {
    const queue = queues[(roundRobin + tried) % queues.length] as QueueRoute;
    const address = masterOf(route, queue.brokerName);
    if (address === undefined || !canWrite(queue)) continue;
    const chosen = queueId ?? Math.floor(roundRobin / queues.length) % queue.writeQueueNums;
    return { address, brokerName: queue.brokerName, queueId: chosen };
  }
  return undefined;
}

/**
 * Selects the queue for an order key. Matches Java's SelectMessageQueueByHash and is stable during a failover.
 * @returns undefined while its broker has no master: another queue would break the order
 */
export function queueOfKey(route: TopicRoute, key: string, brokerName?: string): Target | undefined {
  const all = route.orderTopicConf ? configuredQueues(route.orderTopicConf) : writableQueues(route);
  const queues = brokerName === undefined ? all : all.filter((one) => one.brokerName === brokerName);
  const queue = queues[Math.abs(javaHash(key) % queues.length)];
  return queue && onBroker(queue.brokerName, queue.queueId)(route);
}

/** Selects the current master of one replica group. */
export const onBroker =
  (brokerName: string, queueId = 0) =>
  (route: TopicRoute): Target | undefined => {
    const address = masterOf(route, brokerName);
    return address === undefined ? undefined : { address, brokerName, queueId };
  };

const configuredQueues = (orderTopicConf: string): WritableQueue[] =>
  orderTopicConf.split(';').flatMap((entry) => {
    const [brokerName = '', count] = entry.split(':');
    return Array.from({ length: Number(count) }, (_, queueId) => ({ brokerName, queueId }));
  });
