import type { MessageFilter, KeyKind } from '@batonmq/broker-store';
import type { GetResult, KeyQueryBudget } from '@batonmq/broker-store/internals';

/** A queue's messages in the archive. Times are epoch milliseconds. */
export interface ArchivedQueue {
  readonly minOffset: number;
  /** storeTimestamp of the message at `minOffset`. */
  readonly earliestMs: number;
  /** None of its messages precedes this commit log offset. */
  readonly firstLogOffset: number;
  /** The message at this queue offset was stored no later. */
  latestMsAt(offset: number): number;
  /** The messages below the result precede this commit log offset. Some later ones may do so too. */
  offsetAt(logOffset: number): number;
  /**
   * Like `MessageStore.getMessages`, for an offset from `minOffset` up to the local queue's first.
   * @throws NotLoaded
   */
  get(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult;
  /** Queue offset of the first archived message stored at or after the time; Infinity if there is none. */
  offsetByTime(timestampMs: number, user?: string): Promise<number>;
}

/** The result of a read that has found no message. */
export function emptyResult(
  status: GetResult['status'],
  next: number,
  minOffset: number,
  maxOffset: number,
): GetResult {
  const nothing = { chunks: [], count: 0, bytes: 0, suggestPullingFromSlave: false };
  return { status, nextBeginOffset: next, minOffset, maxOffset, ...nothing };
}

/** A search by key among the records stored in [`beginMs`, `endMs`]. */
export interface KeyQuery {
  readonly topic: string;
  readonly key: string;
  readonly kind: KeyKind;
  /** The key identifies one message, so a local match ends the search. */
  readonly isUnique: boolean;
  readonly maxNum: number;
  readonly beginMs: number;
  readonly endMs: number;
  /** Whose share of the archive the search takes. */
  readonly user?: string | undefined;
}

/**
 * Keeps messages that the local commit log no longer has. If it cannot read one, it fails: reporting the message as
 * absent would move consumers past it.
 */
export interface Archive {
  /** It has no record below this commit log offset. */
  readonly minLogOffset: number;
  /** Undefined if the archive has nothing of the queue. Does no I/O. */
  queue(topic: string, queueId: number): ArchivedQueue | undefined;
  /** The record that the archive's index has at this commit log offset, which comes from a client. @throws NotLoaded */
  messageAt(physicalOffset: number): Buffer | undefined;
  /** The latest matching records below the commit log offset `below`, oldest first, until `budget` is spent. */
  queryByKey(query: KeyQuery, below: number, budget: KeyQueryBudget): Promise<Buffer[]>;
}
