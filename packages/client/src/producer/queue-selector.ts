import {
  masterOf,
  writableQueues,
  canWrite,
  orderedRoute,
  type QueueRoute,
  type TopicRoute,
  type WritableQueue,
} from '@batonmq/cluster-client';
import { javaHash } from '@batonmq/message';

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
 * Selects a queue round-robin among the brokers that have a master. Every queue gets the same share. The order is queue
 * 0 of each broker, then queue 1 of each, and so on.
 * @param roundRobin the send counter
 * @param isAvoided whether the master at an address is chosen only if there is no other
 */
export function nextQueue(
  route: TopicRoute,
  roundRobin: number,
  { queueId, brokerName }: QueueConstraint,
  isAvoided?: (address: string) => boolean,
): Target | undefined {
  let brokers = route.queues.filter(
    (one) => (brokerName ?? one.brokerName) === one.brokerName && canWrite(one) && masterOf(route, one.brokerName),
  );
  if (isAvoided !== undefined && brokers.length > 1) {
    const preferred = brokers.filter((one) => !isAvoided(masterOf(route, one.brokerName) as string));
    if (preferred.length > 0) brokers = preferred;
  }

  let index = roundRobin % brokers.reduce((sum, one) => sum + one.writeQueueNums, 0);
  // Each pass covers the queue ids that all remaining brokers have. Usually they have the same, and one pass is enough.
  for (let firstId = 0; brokers.length > 0;) {
    const endId = brokers.reduce((least, one) => Math.min(least, one.writeQueueNums), Infinity);
    const id = firstId + Math.floor(index / brokers.length);
    if (id < endId) return onBroker((brokers[index % brokers.length] as QueueRoute).brokerName, queueId ?? id)(route);
    index -= (endId - firstId) * brokers.length;
    firstId = endId;
    brokers = brokers.filter((one) => one.writeQueueNums > endId);
  }
  return undefined;
}

/** The queue for an order key, whether or not its broker has a master now. Matches Java's SelectMessageQueueByHash. */
export function writableQueueOfKey(route: TopicRoute, key: string, brokerName?: string): WritableQueue | undefined {
  const all = route.orderTopicConf ? listedQueues(route) : writableQueues(route);
  const queues = brokerName === undefined ? all : all.filter((one) => one.brokerName === brokerName);
  return queues[Math.abs(javaHash(key) % queues.length)];
}

/** Selects the current master of one replica group. */
export const onBroker =
  (brokerName: string, queueId = 0) =>
  (route: TopicRoute): Target | undefined => {
    const address = masterOf(route, brokerName);
    return address === undefined ? undefined : { address, brokerName, queueId };
  };

/** Java keeps the order of the list, whereas `writableQueues` sorts by broker name. */
const listedQueues = (route: TopicRoute): WritableQueue[] =>
  orderedRoute(route)
    .queues.filter(canWrite)
    .flatMap(({ brokerName, writeQueueNums: length }) =>
      Array.from({ length }, (_, queueId) => ({ brokerName, queueId })),
    );
