import { DEFAULT_TOPIC } from '@batonmq/message';
import { PERM_INHERIT, PERM_READ, PERM_WRITE, topicConfig, type TopicConfig } from './topic-config';

export interface BuiltInTopicOptions {
  readonly brokerClusterName: string;
  readonly brokerName: string;
  readonly autoCreateTopicEnable: boolean;
  readonly defaultTopicQueueNums: number;
  readonly clusterTopicEnable: boolean;
  readonly brokerTopicEnable: boolean;
}

/** Topics that exist from the start (broker.md 3.2). Capabilities reserve their own. */
export function builtInTopics(options: BuiltInTopicOptions): TopicConfig[] {
  const readWrite = PERM_READ | PERM_WRITE;
  const open = (enabled: boolean): number => (enabled ? readWrite | PERM_INHERIT : PERM_INHERIT);
  const topics = [
    topicConfig('SELF_TEST_TOPIC', 1, readWrite),
    topicConfig('BenchmarkTest', 1024, readWrite),
    topicConfig(options.brokerClusterName, 16, open(options.clusterTopicEnable)),
    topicConfig(options.brokerName, 1, open(options.brokerTopicEnable)),
    topicConfig('OFFSET_MOVED_EVENT', 1, readWrite),
  ];
  if (options.autoCreateTopicEnable) {
    topics.push(topicConfig(DEFAULT_TOPIC, options.defaultTopicQueueNums, readWrite | PERM_INHERIT));
  }
  return topics;
}
