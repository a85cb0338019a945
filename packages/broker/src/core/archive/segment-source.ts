import type { Extent, Segment, SegmentQueue } from '@batonmq/broker-store/internals';

/** A queue as a catalog lists it. */
export interface ListedQueue extends SegmentQueue {
  /** The segments that have its messages, in log order. Without this list, its trails lead to them. */
  readonly segments?: readonly Segment[];
}

/** Lists the segments of an archive, without I/O. */
export interface SegmentCatalog<Queue extends ListedQueue = ListedQueue> {
  /** In log order. */
  readonly segments: readonly Segment[];
  /** The segments that contain any of the commit log offsets from `first` to `last`. */
  between(first: number, last: number): readonly Segment[];
  has(segment: Segment): boolean;
  queue(topic: string, queueId: number): Queue | undefined;
  /** The latest time at which a message that precedes the start of the log can have been stored. */
  latestMsOf(queue: Queue, offset: number, logStart: number): number;
  /** The queue's messages below the result precede a commit log offset. Absent if the catalog cannot tell. */
  offsetAt?(queue: Queue, logOffset: number): number;
}

/** Has the chunks and indexes of segments. */
export interface SegmentSource {
  /** Loads whole frames, and verifies them. It fails if they are missing or damaged. */
  getFrames(path: string, extent?: Extent): Promise<Buffer>;
  /** The error for intact frames that contradict the catalog or an index. */
  inconsistent(problem: string): Error;
}
