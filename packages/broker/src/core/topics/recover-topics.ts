import type { MessageStore } from '@batonmq/broker-store';
import { isLmqTopic } from '@batonmq/broker-store/internals';
import { PERM_READ, PERM_WRITE, topicConfig, type TopicConfig } from './topic-config';
import type { TopicTable } from './topic-table';

/**
 * Builds configurations for topics that have messages but no metadata. This happens if a Java master created a topic
 * just before a failover, and only its messages were replicated (known loss `topic-after-switch`).
 * @param since the log offset that the table reflects; a missing topic without later messages was deleted
 */
export function recoverTopics(
  store: Pick<MessageStore, 'topicQueues' | 'hasBatchQueues' | 'logOffsetOf'>,
  known: Pick<TopicTable, 'get' | 'isClosed'>,
  since: number,
): TopicConfig[] {
  const queuesOf = new Map<string, number>();
  const recent = new Set<string>();
  for (const { topic, queueId, minOffset, maxOffset } of store.topicQueues) {
    if (known.get(topic) !== undefined || isLmqTopic(topic) || known.isClosed(topic)) continue;
    queuesOf.set(topic, Math.max(queuesOf.get(topic) ?? 0, queueId + 1));
    if (maxOffset > minOffset && store.logOffsetOf(topic, queueId, maxOffset - 1) >= since) recent.add(topic);
  }
  return [...queuesOf]
    .filter(([topic]) => recent.has(topic))
    .map(([topic, queues]) => {
      const config = topicConfig(topic, queues, PERM_READ | PERM_WRITE);
      return store.hasBatchQueues(topic) ? { ...config, attributes: { 'queue.type': 'BatchCQ' } } : config;
    });
}
