import { DEAD_SINCE, DLQ_PREFIX, withoutProperty } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../../core/core';
import { ensureTopic } from '../../../core/topics/create-topic';
import { toRetryMessage } from '../revive/retry-message';
import type { RetryTopics } from '../revive/retry-topics';

/** Turns a group's dead letter into a pop retry, which only that group receives, with all its attempts. */
export function popRedrive(
  { host, topics, groups, offsets }: Pick<BrokerCore, 'host' | 'topics' | 'groups' | 'offsets'>,
  retryTopics: RetryTopics,
): BrokerCore['popRedrive'] {
  return (letter, { topic, group }, charges) => {
    if (letter.topic !== DLQ_PREFIX + group) throw rejected(`the message is not a dead letter of ${group}`);
    if (groups.get(group)?.consumeMessageOrderly === true) {
      throw rejected(`the group ${group} is ordered, so it reads no retry topic`);
    }
    // This also holds for a lite group, and for a topic that has moved to other brokers.
    if (offsets.width(`${topic}@${group}`) === 0) throw rejected(`the group ${group} does not read ${topic} here`);
    const [retryTopic] = retryTopics.of(topic, group);
    ensureTopic(topics, retryTopic, 1, charges);
    const properties = withoutProperty(withoutProperty(letter.properties, 'POP_CK'), DEAD_SINCE);
    const delivery = { group, popTime: host.clock.wallMs(), suspend: true };
    return toRetryMessage({ ...letter, properties }, retryTopic, 0, delivery);
  };
}

const rejected = (problem: string): RequestRejected =>
  new RequestRejected(ResponseCode.INVALID_PARAMETER, `${problem}; name a topic to publish to`);
