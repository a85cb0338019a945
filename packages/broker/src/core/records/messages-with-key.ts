import type { KeyQueryResult, MessageStore } from '@batonmq/broker-store';
import { decodeMessage, type StoredMessage } from '@batonmq/message';

type KeyQueries = Pick<MessageStore, 'keyQuery' | 'queryUnindexed'>;

export const MAX_COPIES = 64;
/** The key index rounds times to seconds. */
const ROUNDING_MS = 2000;

/** The result of a search. A message may be missing if one of the flags is set. */
export interface KeyMatches extends Pick<KeyQueryResult, 'isTruncated' | 'isIndexIncomplete'> {
  readonly messages: StoredMessage[];
}

/**
 * Finds the latest messages of `topic` with a unique key, including those that are still waiting for replication and
 * are therefore not indexed. A decision based on the index alone would miss what this master has just written.
 * @param sinceMs indexed messages stored before this time may be omitted
 * @returns a function that gives the messages which the log had when the search began. If it throws NotCached, its next
 *   call continues. A search that started over would never end if the page cache cannot hold all its index files
 */
export function keySearch(store: KeyQueries, topic: string, key: string, sinceMs = 0): () => KeyMatches {
  let begun: { readonly unindexed: Buffer[]; readonly step: () => KeyQueryResult } | undefined;
  let indexed: KeyQueryResult | undefined;
  return () => {
    begun ??= {
      unindexed: store.queryUnindexed(topic, key, MAX_COPIES),
      step: store.keyQuery(topic, key, MAX_COPIES, sinceMs - ROUNDING_MS, Number.MAX_SAFE_INTEGER),
    };
    indexed ??= begun.step();
    const { records, isTruncated, isIndexIncomplete } = indexed;
    const messages = [...records, ...begun.unindexed].map((record) => decodeMessage(record));
    return { messages, isTruncated, isIndexIncomplete };
  };
}

/**
 * For callers that must accept a miss: colliding keys stay, so waiting for a complete search would block them for good.
 */
export const messagesWithKey = (store: KeyQueries, topic: string, key: string, sinceMs = 0): StoredMessage[] =>
  keySearch(store, topic, key, sinceMs)().messages;
