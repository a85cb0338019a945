import { RETRY_PREFIX, DEFAULT_TOPIC } from '@batonmq/message';
import type { Charges } from '../limits/table-limits';
import { MAX_RETRY_QUEUES, PERM_INHERIT, PERM_READ, PERM_WRITE, topicConfig, type TopicConfig } from './topic-config';
import type { TopicTable } from './topic-table';

export interface WantedTopic {
  readonly topic: string;
  /** The template, normally TBW102. */
  readonly defaultTopic: string;
  readonly defaultTopicQueueNums: number;
}

/**
 * Returns the topic for a send, auto-creating it from the producer's template topic if allowed.
 * @returns undefined if it does not exist and cannot be created
 * @throws RequestRejected SYSTEM_BUSY, INVALID_PARAMETER
 * @source TopicConfigManager.createTopicInSendMessageMethod
 */
export function topicForSend(
  table: TopicTable,
  wanted: WantedTopic,
  autoCreate: boolean,
  charges: Charges,
): TopicConfig | undefined {
  const known = table.get(wanted.topic);
  if (known !== undefined) return known;
  // Queue offsets restart only once the deletion is confirmed.
  if (table.isBeingDeleted(wanted.topic)) return undefined;

  const template = table.get(wanted.defaultTopic);
  const inheritable =
    template !== undefined &&
    (template.perm & PERM_INHERIT) !== 0 &&
    (wanted.defaultTopic !== DEFAULT_TOPIC || autoCreate);
  if (inheritable) {
    // A consumer does not choose the name of its retry topic, and its retries must not fail.
    if (!wanted.topic.startsWith(RETRY_PREFIX)) table.requireStorable([wanted.topic]);

    const limit = wanted.topic.startsWith(RETRY_PREFIX) ? MAX_RETRY_QUEUES : Infinity;
    const queues = Math.max(0, Math.min(wanted.defaultTopicQueueNums, template.writeQueueNums, limit));
    const made = {
      ...topicConfig(wanted.topic, queues, template.perm & ~PERM_INHERIT),
      topicFilterType: template.topicFilterType,
    };

    charges.topics([made]);
    table.put(made);
    return made;
  }

  return wanted.topic.startsWith(RETRY_PREFIX) ? ensureTopic(table, wanted.topic, 1, charges) : undefined;
}

/**
 * Returns a topic, creating it read-write with `queues` queues if it is missing. For internal topics such as retry and
 * dead-letter topics; ignores `autoCreateTopicEnable`.
 * On a slave, it returns the configuration without storing it.
 * @param charges needed if a client chooses the name
 * @throws RequestRejected SYSTEM_BUSY
 */
export function ensureTopic(table: TopicTable, topic: string, queues: number, charges?: Charges): TopicConfig {
  const known = table.get(topic);
  if (known !== undefined) return known;
  const made = topicConfig(topic, queues, PERM_READ | PERM_WRITE);
  charges?.topics([made]);
  table.put(made);
  return made;
}
