import { brokerConfig, part } from '@batonmq/config';
import { PROPERTY, SYS_FLAG, numberOf, propertyOf } from '@batonmq/message';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';

const keys = part(brokerConfig, 'priorities', []);

type Core = Pick<BrokerCore, 'topics' | 'groups' | 'putHooks'>;

/**
 * Adds priority topics (news-5.5.md 6): a message goes to the queue of its priority, regardless of the queue that the
 * producer chose, and pop reads the highest first. Unlike in RocketMQ, only topics with `message.type=PRIORITY` are
 * affected, because changing the queue would break ordered and static topics.
 */
export const priorities = standardCapability(keys, ({ topics, groups, putHooks }: Core) => {
  topics.attributes.allow('message.type', 'PRIORITY');
  groups.attributes.allow('priority.factor', { min: 0, max: 100 });
  putHooks.add({
    triggerProperties: [PROPERTY.priority],
    place(message) {
      const topic = topics.get(message.topic);
      if (topic?.attributes['message.type'] !== 'PRIORITY') return message;
      const { properties, sysFlag } = message;
      const isOfAnotherKind =
        (sysFlag & SYS_FLAG.transactionMask) !== 0 || propertyOf(properties, '__SHARDINGKEY') !== undefined;
      const queueId = Math.min(numberOf(properties, PROPERTY.priority) ?? -1, topic.writeQueueNums - 1);
      return isOfAnotherKind || queueId < 0 ? message : { ...message, queueId };
    },
  });
});
