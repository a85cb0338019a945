/**
 * As how many entries a row counts in `TableLimits`. With the default limits, each table's JSON file stays below the
 * 512 MiB that Node.js can parse.
 */
import { retainedBytes } from '@batonmq/remoting/internals';
import type { SubscriptionGroup } from '../groups/subscription-groups';
import { offsetRowBytes } from '../offsets/consumer-offsets';
import { MAX_RETRY_QUEUES, type TopicConfig } from '../topics/topic-config';

export const OFFSET_ENTRY_BYTES = 96;
export const RESET_ENTRIES = 16;

const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

/** Quadratic beyond 1,024: one pop or reset visits all queues, so a small table should not admit one huge topic. */
const queueEntries = (queues: number): number => 1 + (queues >> 5) + 64 * (Math.max(0, queues - 1) >> 10) ** 2;

export const RETRY_TOPIC_ENTRIES = queueEntries(MAX_RETRY_QUEUES);

export const queueCount = (topic: TopicConfig | undefined): number =>
  Math.max(topic?.readQueueNums ?? 0, topic?.writeQueueNums ?? 0);

/** @param earlierQueues the most that the topic has had */
export const topicEntries = (topic: TopicConfig | undefined, earlierQueues = 0): number =>
  topic === undefined
    ? 0
    : queueEntries(Math.max(queueCount(topic), earlierQueues)) +
      (jsonBytes([topic.topicFilterType, topic.attributes]) >> 7);

/** Nested settings take far more memory than text. */
export const groupEntries = (group: SubscriptionGroup | undefined): number =>
  group === undefined ? 0 : Math.ceil(Math.max(jsonBytes([group.groupName, group]) / 768, retainedBytes(group) / 2048));

export const offsetEntries = (key: string, queues: number): number =>
  Math.ceil(offsetRowBytes(key, queues) / OFFSET_ENTRY_BYTES);
