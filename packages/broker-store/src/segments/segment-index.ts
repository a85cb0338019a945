import { javaHash } from '@batonmq/message';
import type { Extent } from './segment';
import type { Trail } from './trail';

/**
 * A remote segment is a range of one commit log file, cut into chunks. Within a chunk the records are grouped by queue
 * into blocks, one frame each, so a consumer downloads only its own queue. The index object has a frame for each page
 * of runs (JSON), each page of keys (binary) and, last, the header (JSON).
 */
export interface IndexHeader {
  /** The commit log offset at which each chunk starts. */
  readonly chunkStarts: readonly number[];
  readonly chunkBytes: readonly number[];
  readonly runPages: readonly Extent[];
  /** Queues with so many runs that each has one of the last `runPages` to itself. */
  readonly largeQueues: readonly string[];
  readonly keyPages: readonly Extent[];
}

/** Where a block is. `position` and `bytes` are those of its frame in the chunk. */
export interface BlockLocation {
  readonly chunk: number;
  readonly position: number;
  readonly bytes: number;
}

/** Consecutive messages of a queue: a whole block, or for an LMQ a single record of another queue's block. */
export interface Run extends BlockLocation {
  readonly queueOffset: number;
  readonly count: number;
  /** Commit log offset of the first record. */
  readonly logOffset: number;
  /** storeTimestamp of the first and the last record. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** In the first run of a queue: its trail before this segment. */
  readonly trail?: Trail | undefined;
}

/** The runs of each queue of a page, by {@link queueName}. */
export type RunPage = ReadonlyMap<string, readonly Run[]>;

const encodeRun = ({ queueOffset, count, logOffset, firstMs, lastMs, chunk, position, bytes, trail }: Run) =>
  [queueOffset, count, logOffset, firstMs, lastMs, chunk, position, bytes, ...(trail ? [trail] : [])] as const;

type EncodedRun = ReturnType<typeof encodeRun>;

function decodeRun([queueOffset, count, logOffset, firstMs, lastMs, chunk, position, bytes, trail]: EncodedRun): Run {
  return { queueOffset, count, logOffset, firstMs, lastMs, chunk, position, bytes, trail };
}

export const encodeRunPage = (page: RunPage): string =>
  JSON.stringify([...page].map(([name, runs]) => [name, runs.map(encodeRun)]));

export const decodeRunPage = (text: string): RunPage =>
  new Map((JSON.parse(text) as [string, EncodedRun[]][]).map(([name, runs]) => [name, runs.map(decodeRun)]));

/** The queue offset after a run. */
export const endOf = (run: Run): number => run.queueOffset + run.count;

export const queueName = (topic: string, queueId: number): string => `${topic}/${queueId}`;

function mix(value: number): number {
  const product = Math.imul(value, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/**
 * Assigns keys and queues to pages. It depends on the random name of the index, so that a client cannot crowd its own
 * into the page of another's, until that is too large for the cache.
 */
export class Paging {
  private readonly seed: number;

  constructor(
    indexPath: string,
    private readonly pages: number,
  ) {
    this.seed = javaHash(indexPath);
  }

  ofKey(hash: number): number {
    return (mix(mix(hash ^ this.seed)) >>> 8) % this.pages;
  }

  ofQueue(name: string): number {
    let hash = this.seed;
    for (let at = 0; at < name.length; at++) hash = mix(hash ^ name.charCodeAt(at));
    return this.ofKey(hash);
  }
}

/** The page that has the runs of a queue, if any has. */
export function runPageOf(indexPath: string, { runPages, largeQueues }: IndexHeader, name: string): Extent {
  const shared = runPages.length - largeQueues.length;
  const own = largeQueues.indexOf(name);
  return runPages[own < 0 ? new Paging(indexPath, shared).ofQueue(name) : shared + own] as Extent;
}

/** An entry of a key page: hash, chunk, position and bytes, each an i32. Entries are in the order of their chunks. */
export const KEY_ENTRY_BYTES = 16;

/** The blocks that have a key with this hash. Each has one entry for it. */
export function blocksWithKey(page: Buffer, hash: number): BlockLocation[] {
  const blocks: BlockLocation[] = [];
  for (let at = 0; at < page.length; at += KEY_ENTRY_BYTES) {
    if (page.readInt32BE(at) !== hash) continue;
    const chunk = page.readInt32BE(at + 4);
    const position = page.readInt32BE(at + 8);
    blocks.push({ chunk, position, bytes: page.readInt32BE(at + 12) });
  }
  return blocks;
}
