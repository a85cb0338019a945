import { MIN_FILLER_BYTES } from '../damage/filler';

/** The largest gap that is filled with blank units, which take 20 MB then. */
export const MAX_GAP_UNITS = 1_000_000;

/**
 * Whether a record's queue offset, which is `gap` beyond the end of its queue, is the result of damage. RocketMQ's
 * checksum does not cover that field.
 *
 * A large gap can also be real. A slave of RocketMQ 4 keeps the queue of a deleted topic, and continues at its end if
 * an operator makes it master. Rejecting such a record would lose all later messages of the queue too. But that offset
 * has counted records of this log, so it is at most their possible number. One flipped bit can stay below that bound,
 * and shows as a gap that is a power of two.
 */
export function isCorruptJump(queueOffset: number, gap: number, physicalOffset: number): boolean {
  if (gap <= MAX_GAP_UNITS) return false;
  const isOneBit = 2 ** Math.round(Math.log2(gap)) === gap;
  return isOneBit || queueOffset > physicalOffset / MIN_FILLER_BYTES;
}
