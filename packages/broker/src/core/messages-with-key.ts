import type { MessageStore } from '@batonmq/broker-store';
import { decodeMessage, type StoredMessage } from '@batonmq/message';

type KeyQueries = Pick<MessageStore, 'queryByKey' | 'queryUnindexed'>;

const MAX_COPIES = 64;

/**
 * Finds the latest messages of `topic` with a unique key, including those that are still waiting for replication and are
 * therefore not indexed. A decision based on the index alone would miss what this master has just written.
 * @param sinceMs indexed messages stored before this time may be omitted
 */
export function messagesWithKey(store: KeyQueries, topic: string, key: string, sinceMs = 0): StoredMessage[] {
  const { records } = store.queryByKey(topic, key, MAX_COPIES, sinceMs, Number.MAX_SAFE_INTEGER);
  return [...records, ...store.queryUnindexed(key, MAX_COPIES)]
    .map((record) => decodeMessage(record))
    .filter((message) => message.topic === topic);
}
