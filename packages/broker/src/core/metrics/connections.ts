import type { Metric, Labels } from '@batonmq/metrics';
import type { BrokerCore } from '../core';
import { isSystemGroup } from './names';

/** Client connection metrics (metrics.md 3.1). */
export function connectionMetrics({ clients }: BrokerCore): Metric[] {
  return [
    {
      name: 'rocketmq_producer_connections',
      kind: 'gauge',
      help: 'connections of producers',
      read: () => counted([...clients.producerGroups()].flatMap(([, members]) => [...members.values()].map(clientOf))),
    },
    {
      name: 'rocketmq_consumer_connections',
      kind: 'gauge',
      help: 'connections of consumers',
      read: () =>
        counted(
          [...clients.consumerGroups()].flatMap(({ group, consumeType, connections }) =>
            [...connections.values()].map((one) => ({
              consumer_group: group,
              ...clientOf(one),
              consume_mode: consumeType === 'CONSUME_ACTIVELY' ? 'pull' : 'push',
              is_system: isSystemGroup(group),
            })),
          ),
        ),
    },
  ];
}

const clientOf = ({ language, version }: { language: string; version: number }) => ({
  language: language.toLowerCase(),
  version,
  protocol_type: 'remoting',
});

/** Counts the occurrences of each label set. */
function counted(all: readonly Labels[]): { labels: Labels; value: number }[] {
  const points = new Map<string, { labels: Labels; value: number }>();
  for (const labels of all) points.getOrInsert(JSON.stringify(labels), { labels, value: 0 }).value += 1;
  return [...points.values()];
}
