import { RETRY_PREFIX } from '@batonmq/message';
import type { ConsumerGroupState } from './client-registry';

/**
 * The topics that not all members subscribe to with the same filter. Members without subscriptions are left out,
 * because they assign their queues by hand.
 */
export function differingTopics({ connections }: Pick<ConsumerGroupState, 'connections'>): string[] {
  const members = [...connections.values()].filter(({ topics }) => topics.length > 0);
  const agreeing = new Map<string, { readonly filterHash: number | undefined; count: number }>();
  for (const { topics, filterHashes } of members) {
    for (const [index, topic] of topics.entries()) {
      const first = agreeing.getOrInsert(topic, { filterHash: filterHashes[index], count: 0 });
      if (first.filterHash === filterHashes[index]) first.count++;
    }
  }
  return [...agreeing]
    .filter(([topic, { count }]) => count < members.length && !topic.startsWith(RETRY_PREFIX))
    .map(([topic]) => topic);
}
