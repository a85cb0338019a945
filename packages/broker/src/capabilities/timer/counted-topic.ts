import { LMQ_PREFIX } from '@batonmq/message/internals';

/** The name under which a topic's timer messages are counted. All LMQs share one, because nothing limits their names. */
export const countedTopic = (topic: string): string => (topic.startsWith(LMQ_PREFIX) ? LMQ_PREFIX : topic);
