import { decodeMessage, decodeProperties, PROPERTY, SYS_FLAG, javaHash } from '@batonmq/message';
import { indexHash } from '../format/index-hash';
import type { ChainWalk } from '../index-file/index-file';
import type { IndexService } from '../index-file/index-service';
import type { RecordReader } from './record-reader';

/** Entries of hash chains, in all files, that one step of a query visits. */
const MAX_STEPS = 100_000;
/** Bytes of colliding records after which a query gives up. */
const MAX_WASTED_BYTES = 32 << 20;
/** Bytes of matches after which older ones are omitted. No response could carry more. */
export const MAX_FOUND_BYTES = 16 << 20;
/** The cost of a read, and of parsing one character of properties, in bytes read. */
const READ_COST = 2048;
const PARSE_COST = 32;

/** `key` matches UNIQ_KEY or any key in KEYS; `tag` matches the entire TAGS value. */
export type KeyKind = 'key' | 'tag';

/** Matching records, oldest first, with the storeTimestamp and physical offset of the last indexed record. */
export interface KeyQueryResult {
  /** Encoded records, oldest first. `decodeMessage` of `@batonmq/message` reads one. */
  readonly records: Buffer[];
  /** The search reached a limit other than `maxNum`, so older matches may exist even if `records` is empty. */
  readonly isTruncated: boolean;
  /** The index is being rebuilt, after damage or a full disk, so any match may be missing. */
  readonly isIndexIncomplete: boolean;
  /** Set if the search stopped only to keep this step short. It takes the next step, and returns all matches so far. */
  readonly resume?: (() => KeyQueryResult) | undefined;
  readonly indexLastUpdateTimestamp: number;
  readonly indexLastUpdatePhyoffset: number;
}

/** The bytes that one query by key may return, and may spend on hash collisions. */
export class KeyQueryBudget {
  private found = 0;
  private wasted = 0;

  constructor(private readonly topic: string) {}

  /** Whether the query must end, and omit older matches. */
  get isSpent(): boolean {
    return this.found >= MAX_FOUND_BYTES || this.wasted >= MAX_WASTED_BYTES;
  }

  /** Charges a record that has the key. */
  match(record: Buffer): void {
    this.found += record.length;
  }

  /** Charges a read in vain. @param record undefined if it was not parsed */
  miss(record?: Buffer): void {
    this.wasted += READ_COST + (record === undefined ? 0 : costOf(record, this.topic));
  }
}

/**
 * Queries the index and verifies each hit against its record, since the index stores only hashes. This excludes hash
 * collisions, stale entries after a truncation (store-format.md B7) and rolled-back messages. Records at or above
 * `limit` are also excluded: they may have been indexed before a restart but are not yet visible.
 * @returns a function that takes the next step. If it throws NotCached, its next call continues at the same entry
 * @source DefaultMessageStore.queryMessage
 */
export function keyQuery(
  index: IndexService | undefined,
  reader: Pick<RecordReader, 'recordAt'> & { isOfOtherTopic?(phy: number): boolean },
  topic: string,
  key: string,
  maxNum: number,
  begin: number,
  end: number,
  limit: number,
  kind: KeyKind = 'key',
): () => KeyQueryResult {
  const hash = indexHash(javaHash(key, keyPrefixHash(topic, kind)));
  const records: Buffer[] = [];
  const seen = new Set<number>();
  const budget = new KeyQueryBudget(topic);

  const visit = (phy: number): boolean => {
    if (seen.has(phy) || phy >= limit) return true;
    const record = reader.isOfOtherTopic?.(phy) ? undefined : reader.recordAt(phy);
    seen.add(phy);
    if (record !== undefined && hasKey(record, topic, key, kind)) {
      records.push(record);
      budget.match(record);
    } else {
      budget.miss(record);
    }
    return records.length < maxNum && !budget.isSpent;
  };

  const walk: ChainWalk = { stepsLeft: 0 };
  let isIndexIncomplete = false;
  const step = (): KeyQueryResult => {
    isIndexIncomplete ||= index?.isComplete === false;
    walk.stepsLeft = MAX_STEPS;
    if (maxNum > 0) index?.query(hash, begin, end, visit, walk);
    const isUnfinished = walk.stepsLeft < 0;

    return {
      records: [...records].reverse(),
      isTruncated: records.length < maxNum && (budget.isSpent || isUnfinished),
      isIndexIncomplete,
      resume: isUnfinished ? step : undefined,
      indexLastUpdateTimestamp: index?.lastTimestamp ?? 0,
      indexLastUpdatePhyoffset: index?.lastPhyOffset ?? 0,
    };
  };

  return step;
}

function costOf(record: Buffer, topic: string): number {
  const message = decodeMessage(record);
  return record.length + (message.topic === topic ? PARSE_COST * message.properties.length : 0);
}

/** The `javaHash` of what precedes a topic's keys in the index; a key's hash continues from it. */
export const keyPrefixHash = (topic: string, kind: KeyKind): number =>
  javaHash(kind === 'tag' ? `${topic}#T#` : `${topic}#`);

/** Whether a query by key returns this record. */
export function hasKey(record: Buffer, topic: string, key: string, kind: KeyKind): boolean {
  const message = decodeMessage(record);
  const isRolledBack = (message.sysFlag & SYS_FLAG.transactionMask) === SYS_FLAG.transactionRollback;
  if (message.topic !== topic || isRolledBack) return false;
  const properties = decodeProperties(message.properties);
  if (kind === 'tag') return properties.get(PROPERTY.tags) === key;
  return properties.get(PROPERTY.uniqueKey) === key || (properties.get(PROPERTY.keys) ?? '').split(' ').includes(key);
}
