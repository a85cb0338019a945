/**
 * The format in which messages outlive the commit log, in a bucket (docs/decisions/0028) or in kept files (0049).
 *
 * - A segment has records of one range of the log, and an index of its own.
 * - A chunk is a part of a segment, with a narrower range.
 * - A block holds the records of one queue in one chunk, so that a consumer loads only its own queue.
 * - A run is an entry of the index. It says which block has some consecutive messages of a queue.
 */
import type { Trail } from './trail';

/** A byte range of a chunk or an index. */
export type Extent = readonly [position: number, bytes: number];

/** Records of the commit log range [`start`, `end`). */
export interface Segment {
  /** One more than that of the previous segment. Only trails use it. */
  readonly number: number;
  readonly start: number;
  readonly end: number;
  /** What the paths of its chunks and its index begin with. */
  readonly folder: string;
  readonly chunks: number;
  /** The name of the index, and where its header is. */
  readonly index: string;
  readonly header: Extent;
  /** The lowest and highest storeTimestamp. */
  readonly firstMs: number;
  readonly lastMs: number;
}

/** The messages [`minOffset`, `endOffset`) of a queue. */
export interface SegmentQueue {
  readonly minOffset: number;
  readonly endOffset: number;
  readonly earliestMs: number;
  /**
   * Commit log offsets of its first and last run. Earlier runs have expired, or are of a deleted topic of this name.
   */
  readonly firstRun: number;
  readonly lastRun: number;
  /** Of the segments after its first. */
  readonly trail?: Trail;
}

export const chunkName = (chunk: number): string => String(chunk).padStart(6, '0');
