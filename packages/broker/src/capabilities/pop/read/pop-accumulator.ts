import type { MessageFilter } from '@batonmq/broker-store';
import { OffsetInfo } from '@batonmq/protocol';

/** The parameters of one pop. */
export interface PopCall {
  readonly topic: string;
  readonly group: string;
  /** Is charged for the downloads that the pop starts. */
  readonly user?: string | undefined;
  /** Negative: any queue. */
  readonly queueId: number;
  readonly maxCount: number;
  /** ms since 1970 */
  readonly popTime: number;
  /** ms */
  readonly invisibleTime: number;
  /** The start position for a group without a committed offset. */
  readonly begin: 'first' | 'last';
  readonly order: boolean;
  readonly attemptId: string | undefined;
  readonly filter: MessageFilter | undefined;
  readonly reviveQueueId: number;
  /**
   * The random numbers from 0 to 100 that decide the order of the queues, once they are drawn. A pop that is repeated
   * after a load keeps them, so that it reads the queue that was loaded.
   */
  readonly draws: { firstQueue?: number; priority?: number };
  /** Called before the group gets its first offset in a queue. @throws RequestRejected SYSTEM_BUSY */
  readonly chargeOffset: (topic: string, queueId: number) => void;
  /** Called before an ordered pop locks a queue. @throws RequestRejected SYSTEM_BUSY */
  readonly chargeLock: (queueId: number, messageCount: number) => void;
}

/** Accumulates the result of one pop across queues. */
export class PopAccumulator {
  /** The filter has used up the budget that all queues of a pop share. */
  isSpent = false;
  /** A queue is being loaded from the disk, so no further queue is read. */
  isLoading = false;
  /** A read has skipped messages and stopped before the end of its queue, so the next read may find a match. */
  hasUnscanned = false;
  /** One or several whole records each. */
  readonly messages: Buffer[] = [];
  count = 0;
  bytes = 0;
  /** See `GetResult.skippedBytes`. */
  skippedBytes = 0;
  /** Number of messages remaining in the visited queues. */
  rest = 0;
  readonly info = new OffsetInfo();
  /** Earliest time at which a blocked ordered queue unblocks; Infinity if none is blocked. */
  blockedUntil = Infinity;
  /** Why a checkpoint could not be written. No further messages are delivered. */
  rejection: string | undefined;
  /** The first error of a queue that could not be popped. */
  error: unknown;
  /** The ordered queues that this pop has locked. */
  readonly locked: number[] = [];
  /** The offsets that this pop has initialized, and not recorded yet. */
  readonly starts: { topic: string; group: string; queueId: number; offset: number }[] = [];
}

/** Yields the position, size and queue offset of each record in the buffer. */
export function* recordsOf(bytes: Buffer): Generator<{ at: number; size: number; queueOffset: number }> {
  for (let at = 0; at + 28 <= bytes.length;) {
    const size = bytes.readInt32BE(at);
    yield { at, size, queueOffset: bytes.readInt32BE(at + 20) * 0x1_0000_0000 + bytes.readUInt32BE(at + 24) };
    at += size;
  }
}
