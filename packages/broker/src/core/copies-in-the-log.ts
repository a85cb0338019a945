import type { MessageStore } from '@batonmq/broker-store';
import { decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';

type KeyQueries = Pick<MessageStore, 'queryByKey' | 'queryUnindexed'>;

const MAX_COPIES = 64;
/** The index rounds times to seconds. */
const ROUNDING_MS = 2000;

/**
 * Links a copy to the timer or delayed record it was made from; stored in the copy's otherwise unused
 * `preparedTransactionOffset`. It points one byte into the record, so it is neither 0 (no mark) nor the offset of a half message.
 */
export const originMarkOf = ({ physicalOffset }: StoredMessage): number => physicalOffset + 1;

/**
 * Finds later messages in `topic` with the unique key of `original`: copies that may have been written before a
 * failover or crash. Misses dispatched ones if the key index is disabled. Producers may reuse a key, so these are only
 * candidates.
 */
export function copiesInTheLog(store: KeyQueries, original: StoredMessage, topic: string): StoredMessage[] {
  const key = propertyOf(original.properties, 'UNIQ_KEY');
  return key === undefined ? [] : messagesWithKey(store, topic, key, original.storeTimestamp - ROUNDING_MS);
}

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
