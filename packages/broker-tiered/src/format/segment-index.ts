import { javaHash } from '@batonmq/message/internals';
import type { Extent } from '../object-store';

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
}

/** The runs of each queue of a page, by {@link queueName}, as {@link encodeRun} writes them. */
export type RunPage = Readonly<Record<string, readonly (readonly number[])[]>>;

const RUN_FIELDS = ['queueOffset', 'count', 'logOffset', 'firstMs', 'lastMs', 'chunk', 'position', 'bytes'] as const;

export const encodeRun = (run: Run): number[] => RUN_FIELDS.map((field) => run[field]);

export const decodeRun = (values: readonly number[]): Run =>
  Object.fromEntries(RUN_FIELDS.map((field, at) => [field, values[at]])) as unknown as Run;

/** The queue offset after a run. */
export const endOf = (run: Run): number => run.queueOffset + run.count;

export const queueName = (topic: string, queueId: number): string => `${topic}/${queueId}`;

/** The page of a key's hash. The multiplication spreads the hashes of similar keys. */
export const pageOf = (hash: number, pages: number): number => (Math.imul(hash, 0x9e3779b1) >>> 8) % pages;

export const pageOfQueue = (name: string, pages: number): number => pageOf(javaHash(name), pages);

/** An entry of a key page: hash, chunk, position and bytes, each an i32. Entries are in the order of their chunks. */
export const KEY_ENTRY_BYTES = 16;

/** The distinct blocks that have a key with this hash. */
export function blocksWithKey(page: Buffer, hash: number): BlockLocation[] {
  const blocks = new Map<string, BlockLocation>();
  for (let at = 0; at < page.length; at += KEY_ENTRY_BYTES) {
    if (page.readInt32BE(at) !== hash) continue;
    const [chunk, position] = [page.readInt32BE(at + 4), page.readInt32BE(at + 8)];
    blocks.set(`${chunk}@${position}`, { chunk, position, bytes: page.readInt32BE(at + 12) });
  }
  return [...blocks.values()];
}
