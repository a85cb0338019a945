import { firstIndex } from '@batonmq/host/internals';
import { readInt64, storeTimestampPosition } from '@batonmq/message';
import { isBlankUnit, unitPhy } from '../format/queue-unit';
import type { CommitLog } from '../log/commit-log';
import { LogCursor } from '../log/log-cursor';
import type { ReadableQueue } from '../queue/readable-queue';
import { UnitView } from '../queue/unit-view';

/** Header bytes up to the end of storeTimestamp, with an IPv6 born host. */
const HEAD_BYTES = 76;

/**
 * Binary search by storeTimestamp, which never decreases within a queue.
 * @source ConsumeQueue.binarySearchInQueueByTime
 */
export class TimeSearch {
  private readonly view = new UnitView();
  private readonly cursor: LogCursor;

  constructor(private readonly log: CommitLog) {
    this.cursor = new LogCursor(log, HEAD_BYTES, true);
  }

  /** storeTimestamp of the message at `offset` of the queue; -1 when it is gone. */
  timeAt(queue: ReadableQueue, offset: number): number {
    if (queue.view(offset, 1, this.view) !== 1 || isBlankUnit(this.view.units, this.view.at)) return -1;
    return this.timeOf(unitPhy(this.view.units, this.view.at));
  }

  private timeOf(phy: number): number {
    const { cursor, log } = this;
    if (phy < log.min || !cursor.seek(phy, HEAD_BYTES)) return -1;
    return readInt64(cursor.buffer, cursor.at + storeTimestampPosition(cursor.buffer.readInt32BE(cursor.at + 36)));
  }

  /**
   * LOWER: the first message stored at or after `timestamp`, one past the last when there is none.
   * UPPER: the last one stored at or before it. Both within [minOffset, maxOffset].
   */
  search(queue: ReadableQueue, timestamp: number, boundary: 'LOWER' | 'UPPER'): number {
    const { minOffset, maxOffset } = queue;
    // The first offset whose message is later than the wanted time (UPPER) or not earlier (LOWER).
    const isReached = (index: number): boolean => {
      const time = this.timeAt(queue, minOffset + index);
      return boundary === 'LOWER' ? time >= timestamp : time > timestamp;
    };
    const first = minOffset + firstIndex(maxOffset - minOffset, isReached);
    return boundary === 'LOWER' ? first : Math.max(minOffset, first - 1);
  }

  reset(): void {
    this.cursor.reset();
  }
}
