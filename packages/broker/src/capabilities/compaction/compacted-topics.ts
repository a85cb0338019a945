import type { MessageInput } from '@batonmq/broker-store';
import { ClientBatchReader, propertyOf } from '@batonmq/message';
import type { TopicConfig } from '../../core/topics/topic-config';
import type { TopicTable } from '../../core/topics/topic-table';

export const isCompactedTopic = (config: TopicConfig | undefined): boolean =>
  config?.attributes['cleanup.policy'] === 'COMPACTION';

/** 0 unless the topic is compacted. */
export const compactedQueueCount = (config: TopicConfig | undefined): number =>
  config !== undefined && isCompactedTopic(config) ? Math.max(config.readQueueNums, config.writeQueueNums) : 0;

/** Whether the message, or each message of the batch, has the key that compaction needs. */
export function hasKeys({ body, properties }: MessageInput, isBatch: boolean): boolean {
  if (!isBatch) return propertyOf(properties, 'KEYS') !== undefined;
  const reader = new ClientBatchReader(body);
  while (reader.next() === 'message') {
    const own = body.toString('latin1', reader.propertiesStart, reader.propertiesEnd);
    if (propertyOf(own, 'KEYS') === undefined) return false;
  }
  return true;
}

/** @returns a function that lists the queues of all compacted topics; only its first call scans the topic table */
export function compactedQueueIds(topics: TopicTable): () => (readonly [topic: string, queueId: number])[] {
  const names = new Set<string>();
  const note = (changed: Iterable<TopicConfig>): void => {
    for (const config of changed) if (isCompactedTopic(config)) names.add(config.topicName);
  };
  topics.onChanged(note);
  let isScanned = false;
  return () => {
    if (!isScanned) note(topics.all());
    isScanned = true;
    for (const name of names) if (!isCompactedTopic(topics.get(name))) names.delete(name);
    return [...names].flatMap((name) =>
      Array.from({ length: compactedQueueCount(topics.get(name)) }, (_, id) => [name, id] as const),
    );
  };
}
