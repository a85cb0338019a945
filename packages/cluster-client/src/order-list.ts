import type { TopicRoute } from './topic-route';

/** Parses a topic's order list, `broker-a:8;broker-b:8`, into queue counts by broker name. Skips malformed entries. */
export function parseOrderList(text = ''): Map<string, number> {
  const entries = text.split(';').map((entry) => /^([^:]+):(\d{1,9})$/.exec(entry.trim()));
  return new Map(entries.flatMap((match) => (match ? [[match[1] as string, Number(match[2])] as const] : [])));
}

/** The inverse of `parseOrderList`. */
export const formatOrderList = (counts: Iterable<readonly [string, number]>): string =>
  Array.from(counts, (entry) => entry.join(':')).join(';');

/**
 * The route by which order keys are placed. With `orderMessageEnable`, its queues are those of the order list, which
 * stay while their brokers are down. A send to them then fails instead of overtaking earlier messages elsewhere.
 * A list can be outdated, so it never gives a registered broker more queues than that broker has.
 */
export function orderedRoute(route: TopicRoute): TopicRoute {
  if (!route.orderTopicConf) return route;
  const existing = new Map(route.queues.map(({ brokerName, writeQueueNums }) => [brokerName, writeQueueNums]));
  const queues = [...parseOrderList(route.orderTopicConf)]
    .map(([brokerName, count]) => [brokerName, Math.min(count, existing.get(brokerName) ?? count)] as const)
    .filter(([, count]) => count > 0)
    .map(([brokerName, count]) => ({ brokerName, readQueueNums: count, writeQueueNums: count, perm: 6 }));
  return queues.length === 0 ? route : { ...route, queues };
}
