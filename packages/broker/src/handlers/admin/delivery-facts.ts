import { DLQ_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../../core/core';

/** Tells tools what a group's offset does not say about a message that the group has passed. */
export function routeDeliveryFacts(core: BrokerCore): LifecycleHooks {
  const { requests, store, offsets, clients, topics } = core;
  /** The commit log offset at which this process last became master. It knows where groups have started since. */
  let ledFrom = 0;

  const usesCheckpoints = (topic: string, group: string): boolean => {
    const { popSubscriptions, groups, traffic } = core;
    const given = traffic.given.get(topic, group);
    // Only pulls record their positions.
    if (groups.get(group)?.consumeMessageOrderly || given?.next !== undefined) return false;
    return (given?.messages ?? 0) > 0 || popSubscriptions.reportedTopics(group).includes(topic);
  };

  requests.handle(Requests.GetDeliveryFacts, async ({ header, reply }) => {
    const { topic, consumerGroup: group, queueId, queueOffset: offset, withPop } = header;
    const logOffset = await store.reads.complete(() => store.logOffsetOf(topic, queueId, offset));
    const skippedBelow = offsets.skippedBelow(topic, group, queueId);
    const isFromFirst = clients.consumerGroup(group)?.consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET';
    const isAfterReset = offset >= (offsets.lastReset(topic, group, queueId)?.offset ?? Infinity);
    const isStartUnknown = skippedBelow === undefined && !isAfterReset && !isFromFirst && logOffset < ledFrom;
    const areDeadLettersDeleted = logOffset < (topics.deletedAt(DLQ_PREFIX + group) ?? 0);
    const isPassed = offset >= 0 && offset < (offsets.query(topic, group, queueId) ?? 0);
    const pop = withPop && isPassed ? await core.popLookup?.({ topic, group, queueId, offset }) : undefined;
    return reply(
      {},
      {
        mayBeSkipped: offset < (skippedBelow ?? 0),
        isStartUnknown,
        areDeadLettersDeleted,
        usesCheckpoints: usesCheckpoints(topic, group),
        pop: pop ?? 'none',
      },
    );
  });

  return {
    lead() {
      ledFrom = store.log.maxOffset();
    },
  };
}
