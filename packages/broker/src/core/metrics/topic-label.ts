import { isLmqTopic } from '@batonmq/broker-store/internals';

/**
 * The key of a topic in a metric that forgets deleted topics. LMQs and unknown names, which nothing limits, share the
 * empty one.
 */
export const topicLabel = (topics: { get(name: string): unknown }, topic: string): string =>
  isLmqTopic(topic) || topics.get(topic) === undefined ? '' : topic;
