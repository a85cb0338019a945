import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { decodeMessage, propertyOf, TIMER_TOPIC } from '@batonmq/message';
import { decodeCheckPoint, type CheckPoint } from '../records/check-point';
import { recordsOf } from '../read/pop-accumulator';
import { generationOf, type History } from '../history';

/**
 * A pop can take this many copies of the consumer offsets to show on a slave, because the master commits the offset
 * only after the checkpoint is flushed and replicated.
 */
const COPIES = 3;
/** Maximum number of records scanned on becoming master. */
const MAX_RECORDS = 50_000;
/**
 * Limits the bytes scanned on becoming master. `MAX_RECORDS` real checkpoints are smaller than this, but any producer
 * can schedule large timer messages with the same tag, which would delay the takeover.
 */
const MAX_BYTES = 64 << 20;
const AT_ONCE = 512;
const AT_ONCE_BYTES = 4 << 20;

/**
 * Remembers on a slave where the timer topic ended at each recent copy of the consumer offsets. After a promotion, the
 * checkpoints from there on are the pops that those offsets may not reflect yet; see `InheritedInFlight`.
 */
export class RecentCheckpoints {
  /** The timer topic's max offset at each recent sync. */
  private marks: { readonly queueOffset: number; readonly logOffset: number }[] = [];

  constructor(
    private readonly store: Pick<MessageStore, 'scan' | 'maxOffsetInQueue' | 'dispatchedOffset'>,
    private readonly reviveTopic: string,
    private readonly history: History,
  ) {}

  /** Called after each consumer offset sync. */
  copied(): void {
    this.marks.push({ queueOffset: this.end(), logOffset: this.store.dispatchedOffset() });
    if (this.marks.length > COPIES) this.marks.shift();
  }

  forget(): void {
    this.marks = [];
  }

  /**
   * Reads the recent checkpoints from the timer topic, in log order.
   * @param onlyPoints a tag filter that selects checkpoints
   */
  *read(onlyPoints: MessageFilter | undefined): Generator<CheckPoint> {
    const end = this.end();
    // Before the first sync nothing is read, so everything after the committed offsets is redelivered.
    const [since] = this.marks;
    if (since === undefined) return;
    let at = Math.max(since.queueOffset, end - MAX_RECORDS);
    for (let left = MAX_BYTES; at < end && left > 0;) {
      const read = this.store.scan(TIMER_TOPIC, 0, at, AT_ONCE, AT_ONCE_BYTES, onlyPoints);
      for (const bytes of read.chunks) {
        for (const { at: start, size } of recordsOf(bytes)) {
          const { body, properties } = decodeMessage(bytes.subarray(start, start + size));
          // Any producer can schedule a message that looks like a checkpoint, but not for the revive topic.
          const point = propertyOf(properties, 'REAL_TOPIC') === this.reviveTopic ? decodeCheckPoint(body) : undefined;
          // Ignore the checkpoints of a queue that was reset or deleted recently. Its messages at these offsets must be
          // delivered, not skipped.
          if (point !== undefined && generationOf(this.history, point) < since.logOffset) yield point;
        }
      }
      if (read.nextBeginOffset <= at) return;
      left -= read.bytes;
      at = read.nextBeginOffset;
    }
  }

  private end(): number {
    return this.store.maxOffsetInQueue(TIMER_TOPIC, 0);
  }
}
