import type { MessageStore } from '@batonmq/broker-store';
import { decodeMessage, type StoredMessage } from '@batonmq/message';

type KeyQueries = Pick<MessageStore, 'queryByKey' | 'queryUnindexed'>;

export const MAX_COPIES = 64;
/** The key index rounds times to seconds. */
const ROUNDING_MS = 2000;

/**
 * Finds the latest messages of `topic` with a unique key, including those that are still waiting for replication and
 * are therefore not indexed. A decision based on the index alone would miss what this master has just written.
 * @param sinceMs indexed messages stored before this time may be omitted
 */
export function searchByKey(
  store: KeyQueries,
  topic: string,
  key: string,
  sinceMs = 0,
): { readonly messages: StoredMessage[]; readonly isTruncated: boolean } {
  const { records, isTruncated } = store.queryByKey(
    topic,
    key,
    MAX_COPIES,
    sinceMs - ROUNDING_MS,
    Number.MAX_SAFE_INTEGER,
  );
  const messages = [...records, ...store.queryUnindexed(topic, key, MAX_COPIES)].map((record) => decodeMessage(record));
  return { messages, isTruncated };
}

/**
 * For callers that must accept a miss: colliding keys stay, so waiting for a complete search would block them for good.
 */
export const messagesWithKey = (store: KeyQueries, topic: string, key: string, sinceMs = 0): StoredMessage[] =>
  searchByKey(store, topic, key, sinceMs).messages;
