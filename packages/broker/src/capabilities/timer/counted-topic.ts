import { LMQ_PREFIX } from '@batonmq/message';

/**
 * The name under which a topic's timer messages are counted. All LMQs share one, because nothing limits their names.
 */
export const countedTopic = (topic: string): string => (topic.startsWith(LMQ_PREFIX) ? LMQ_PREFIX : topic);

export type TopicKey = `#${number}`;

/**
 * A topic's `javaHash` as the key of a Map. V8 hashes numbers without a seed, so chosen names could all share a bucket.
 */
export const topicKey = (hash: number): TopicKey => `#${hash}`;
