import type { Delivery } from '@batonmq/client/internals';

/** The default of `maxMsgsNumBatch`. RocketMQ's response does not tell whether it was cut at that limit. */
const FULL_PAGE = 64;
const MAX_COUNT = 2 ** 31 - 1;
/** The index keeps store times in whole seconds. */
const INDEX_STEP_MS = 1000;

/** One response of a key index. */
export interface IndexPage {
  readonly entries: Delivery[];
  /** The broker says that it has omitted older entries, or may have. */
  readonly isCut: boolean;
}

/** One key at one broker, as {@link readIndex} reads it. */
export interface IndexSource {
  /** The newest entries up to a store time, including hash collisions. */
  page(limits: { readonly max: number; readonly endMs?: number }): Promise<IndexPage>;
  /** The newest matches of a period, from the queues. @returns undefined if those may not be read */
  scan(beginMs: number, endMs: number): Promise<Delivery[] | undefined>;
  matches(message: Delivery): boolean;
}

/**
 * Reads the newest `wanted` matches or more, or all of them. Each page ends at the time of the oldest entry so far. If
 * one second fills a whole page, the index cannot reach the rest of that second, which is then read from the queues.
 * @returns `isStuck` if that was not possible
 */
export async function readIndex(
  source: IndexSource,
  wanted: number,
): Promise<{ messages: Delivery[]; isStuck: boolean }> {
  const seen = new Set<number>();
  const messages: Delivery[] = [];
  const isNew = ({ physicalOffset }: Delivery): boolean => !seen.has(physicalOffset);
  let endMs = Infinity;
  let longestPage = FULL_PAGE;
  while (messages.length < wanted) {
    // A page repeats some entries, and never more than have been seen.
    const max = Math.min(wanted - messages.length + seen.size, MAX_COUNT);
    const { entries, isCut } = await source.page(endMs === Infinity ? { max } : { max, endMs });
    longestPage = Math.max(longestPage, entries.length);
    let found = entries.filter(isNew);
    if (found.length === 0) {
      if (!isCut && entries.length < longestPage) break;
      const scanned = await source.scan(endMs - INDEX_STEP_MS + 1, endMs);
      if (scanned === undefined) return { messages, isStuck: true };
      found = scanned.filter(isNew);
      endMs -= INDEX_STEP_MS;
    }
    for (const entry of found) {
      seen.add(entry.physicalOffset);
      endMs = Math.min(endMs, entry.storeTimestamp);
      if (source.matches(entry)) messages.push(entry);
    }
  }
  return { messages, isStuck: false };
}
