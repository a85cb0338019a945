import { brokerConfig, part } from '@batonmq/config';
import { capability } from '../../capability';

const keys = part(brokerConfig, 'traces', ['traceTopicEnable', 'msgTraceTopicName']);

/**
 * Creates the message trace topic if `traceTopicEnable` is set (broker.md 16). Otherwise the first trace creates it,
 * provided that auto-creation is enabled.
 * @source TopicConfigManager
 */
export const traceTopic = capability(keys, ({ topics }, { traceTopicEnable, msgTraceTopicName }) => {
  if (traceTopicEnable) topics.reserve({ topicName: msgTraceTopicName, queues: 1, shared: true });
});
