import type { MessageQueue, TopicRouteData } from '@batonmq/protocol';

/**
 * The `host:port` addresses of one replica group.
 * @source BrokerData
 */
export interface BrokerRoute {
  readonly brokerName: string;
  /** By broker id; 0 is the master. */
  readonly addresses: ReadonlyMap<number, string>;
}

/**
 * A topic's queues in one replica group. `perm` bits: 4 read, 2 write, 1 inherit.
 * @source QueueData
 */
export interface QueueRoute {
  readonly brokerName: string;
  readonly readQueueNums: number;
  readonly writeQueueNums: number;
  readonly perm: number;
}

/**
 * A topic's queues, and its brokers by broker name.
 * @source TopicRouteData
 */
export interface TopicRoute {
  readonly brokers: ReadonlyMap<string, BrokerRoute>;
  readonly queues: readonly QueueRoute[];
  /** A fixed queue list for ordered topics, `broker-a:8;broker-b:8` (`mqadmin updateOrderConf`). */
  readonly orderTopicConf?: string | undefined;
}

/** One queue that accepts messages. */
export type WritableQueue = Omit<MessageQueue, 'topic'>;

export const MASTER_ID = 0;

/** Whether consumers can read these queues. */
export const canRead = ({ perm, readQueueNums }: QueueRoute): boolean => (perm & 4) !== 0 && readQueueNums > 0;
/** Whether producers can write to these queues. */
export const canWrite = ({ perm, writeQueueNums }: QueueRoute): boolean => (perm & 2) !== 0 && writeQueueNums > 0;

/** The address of a replica group's master; undefined during a failover. */
export const masterOf = (route: TopicRoute | undefined, brokerName: string): string | undefined =>
  route?.brokers.get(brokerName)?.addresses.get(MASTER_ID);

/** The addresses of all masters of a topic. */
export const mastersOf = (route: TopicRoute): string[] =>
  [...route.brokers.keys()].flatMap((brokerName) => masterOf(route, brokerName) ?? []);

const byBrokerName = (a: QueueRoute, b: QueueRoute): number => (a.brokerName < b.brokerName ? -1 : 1);

/** The readable queues by broker name, then by id: the order that all members of a consumer group agree on. */
export function readableQueues(topic: string, route: TopicRoute): MessageQueue[] {
  return route.queues
    .filter(canRead)
    .sort(byBrokerName)
    .flatMap(({ brokerName, readQueueNums: length }) =>
      Array.from({ length }, (_, queueId) => ({ topic, brokerName, queueId })),
    );
}

const writable = new WeakMap<TopicRoute, readonly WritableQueue[]>();

/**
 * The writable queues by broker name, then by id, including those of groups without a master. Computed once per route.
 */
export function writableQueues(route: TopicRoute): readonly WritableQueue[] {
  let queues = writable.get(route);
  if (queues !== undefined) return queues;
  queues = route.queues
    .filter(canWrite)
    .sort(byBrokerName)
    .flatMap(({ brokerName, writeQueueNums: length }) =>
      Array.from({ length }, (_, queueId) => ({ brokerName, queueId })),
    );
  writable.set(route, queues);
  return queues;
}

/** The length of `writableQueues`. */
export const writableCount = ({ queues }: TopicRoute): number =>
  queues.reduce((sum, one) => sum + (canWrite(one) ? one.writeQueueNums : 0), 0);

/**
 * An element of `writableQueues`, without that list: a proxy cannot keep megabytes for each topic that a user creates.
 * @param isPreferred if false for that queue's group, a queue of the next preferred group is taken, if there is one
 */
export function writableQueueAt(
  route: TopicRoute,
  index: number,
  isPreferred = (_brokerName: string) => true,
): WritableQueue | undefined {
  const groups = route.queues.filter(canWrite).sort(byBrokerName);
  let queueId = index;
  for (const [at, { brokerName, writeQueueNums }] of groups.entries()) {
    if (queueId < writeQueueNums) {
      if (isPreferred(brokerName)) return { brokerName, queueId };
      const next = [...groups.slice(at), ...groups].find((one) => isPreferred(one.brokerName));
      return next ? { brokerName: next.brokerName, queueId: queueId % next.writeQueueNums } : { brokerName, queueId };
    }
    queueId -= writeQueueNums;
  }
  return undefined;
}

export function toTopicRoute({ brokerDatas, queueDatas, orderTopicConf }: TopicRouteData): TopicRoute {
  const brokers = brokerDatas.map(({ brokerName, brokerAddrs }): [string, BrokerRoute] => [
    brokerName,
    { brokerName, addresses: new Map(Object.entries(brokerAddrs).map(([id, address]) => [Number(id), address])) },
  ]);
  return { brokers: new Map(brokers), queues: queueDatas.toSorted(byBrokerName), orderTopicConf };
}
