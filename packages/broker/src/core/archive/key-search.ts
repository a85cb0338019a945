import type { KeyQuery } from '../read/archive';
import {
  hasKey,
  keyPrefixHash,
  type KeyQueryBudget,
  type Segment,
  logOffsetOf,
  storeTimestampOf,
  type Block,
} from '@batonmq/broker-store/internals';
import { unshared } from '@batonmq/host/internals';
import { decodeMessage, javaHash } from '@batonmq/message';
import type { SegmentReader } from './segment-reader';

/** Segments whose indexes a query by key downloads concurrently. */
const SEGMENTS_AT_ONCE = 8;
/** The local index has a resolution of one second, and callers rely on that margin. */
const TIME_MARGIN_MS = 1000;
/** Searching a record for a long key can take the product of their lengths. */
const SUFFIX_BYTES = 32;

const overlaps = ({ beginMs, endMs }: KeyQuery, firstMs: number, lastMs = firstMs): boolean =>
  lastMs >= beginMs - TIME_MARGIN_MS && firstMs <= endMs + TIME_MARGIN_MS;

/** The latest matches, oldest first. It can exceed the budget by one chunk. */
export async function findByKey(
  reader: SegmentReader,
  all: readonly Segment[],
  query: KeyQuery,
  budget: KeyQueryBudget,
): Promise<Buffer[]> {
  const { topic, key, kind, maxNum, isUnique } = query;
  const hash = javaHash(key, keyPrefixHash(topic, kind));
  const segments = all.filter(({ firstMs, lastMs }) => overlaps(query, firstMs, lastMs)).reverse();
  let found: Buffer[] = [];
  const needs = (count: number): boolean => found.length < count && !budget.isSpent;
  for (let at = 0; at < segments.length && needs(isUnique ? 1 : maxNum); at += SEGMENTS_AT_ONCE) {
    const some = segments.slice(at, at + SEGMENTS_AT_ONCE);
    const candidates = await Promise.all(some.map((segment) => reader.blocksWithKey(segment, hash)));
    for (const [index, segment] of some.entries()) {
      let chunk = -1;
      for (const location of candidates[index]?.reverse() ?? []) {
        // The blocks of a chunk overlap in the log, so any of them can have the latest match.
        if (location.chunk !== chunk && !needs(maxNum)) return found;
        chunk = location.chunk;
        const block = await reader.block(segment, location);
        await reader.nextTick();
        for (const match of matchesIn(block, query, budget)) found.push(match);
        found = found.sort((a, b) => logOffsetOf(a) - logOffsetOf(b)).slice(-maxNum);
      }
    }
  }
  return found;
}

function matchesIn(block: Block, query: KeyQuery, budget: KeyQueryBudget): Buffer[] {
  const { topic, key, kind, maxNum } = query;
  const suffix = Buffer.from(key).subarray(-SUFFIX_BYTES);
  const records = decodeMessage(block.record(0)).topic === topic ? block.records() : [];
  const candidates = records.filter((record) => overlaps(query, storeTimestampOf(record)) && record.includes(suffix));
  const matches = candidates.filter((record) => hasKey(record, topic, key, kind)).slice(-maxNum);
  for (const record of matches) budget.match(record);
  // The neighbors of a match are not collisions.
  if (matches.length === 0) for (const record of [undefined, ...candidates]) budget.miss(record);
  // Copies, so that the result does not retain whole blocks.
  return matches.map(unshared);
}
