/** What a broker knows of where a group without an offset wants to start. */
export type StartWish = 'end' | 'time' | 'unknown';

/** The offsets are queue offsets. */
export interface StartFacts {
  readonly wish: StartWish;
  readonly first: number;
  readonly end: number;
  /** Where the messages begin that have waited for this group; undefined if it is a later group of the topic. */
  readonly awaitedFrom: number | undefined;
  /** Whether the queue's first message ever is recent. It may have to read from the disk. */
  readonly isYoung: () => boolean;
}

/**
 * Where a group starts in a queue. As in RocketMQ, a young queue is read from its start by every new group.
 * @returns undefined if the client must decide
 */
export function startOf({ wish, first, end, awaitedFrom, isYoung }: StartFacts): number | undefined {
  if (wish === 'time') return undefined;
  // A client whose wish is unknown may want every message that the queue has.
  if (awaitedFrom !== undefined && (awaitedFrom <= first || wish === 'unknown')) return first;
  if (isYoung()) return first;
  if (awaitedFrom !== undefined) return Math.min(awaitedFrom, end);
  return wish === 'end' ? end : undefined;
}
