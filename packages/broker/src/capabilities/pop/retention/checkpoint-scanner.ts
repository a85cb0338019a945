import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { NotCached } from '@batonmq/broker-store/internals';
import { decodeMessage, numberOf, propertyOf, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { recordsOf } from '../read/pop-accumulator';
import { reviveTime, type CheckPoint } from '../records/check-point';
import { decodeReviveRecord } from '../records/revive-message';

const READ_RECORDS = 256;
const READ_BYTES = 1 << 20;

/** When a checkpoint was written, as a commit log offset, and by when it leaves the timer topic, in epoch ms. */
export interface CheckpointTimes {
  readonly writtenAt: number;
  readonly dueMs: number;
}

/** Finds the oldest commit log file that the pending checkpoints in one queue refer to. Reads each record once. */
export class CheckpointScanner {
  /** How many batches were read and checkpoints looked up. No later attempt repeats them. */
  finishedSteps = 0;
  private position = 0;
  /** The commit log offset of the last `skipTo`, whose search is not repeated after each load. */
  private skippedTo = 0;
  /** By the start of a commit log file: the latest times of the checkpoints that refer to it. */
  private readonly needs = new Map<number, CheckpointTimes>();
  /**
   * The checkpoints of the last batch whose messages have not been looked up yet. They are kept when a load interrupts
   * the lookups: a batch that started over each time would never end if the page cache cannot hold all that it needs.
   */
  private unresolved: (CheckpointTimes & { readonly point: CheckPoint })[] = [];
  private batchSize = READ_RECORDS;

  constructor(
    private readonly store: MessageStore,
    private readonly topic: string,
    private readonly queueId: number,
    private readonly reviveTopic: string,
  ) {}

  /** Commit log offset; Infinity if nothing is needed. Complete once `read` has returned true. */
  get needed(): number {
    // A file that was deleted nevertheless must not hold the later ones.
    const logStart = this.store.log.minOffset();
    return [...this.needs.keys()].reduce((a, b) => (b < logStart ? a : Math.min(a, b)), Infinity);
  }

  /** Skips the checkpoints below a commit log offset. */
  skipTo(logOffset: number): void {
    const { store, topic, queueId } = this;
    this.forget(({ writtenAt }) => writtenAt < logOffset);
    this.unresolved = this.unresolved.filter(({ writtenAt }) => writtenAt >= logOffset);
    // An offset above the dispatched log, such as Infinity, means the end of the queue, which moves.
    const target = Math.min(logOffset, store.dispatchedOffset());
    if (target === this.skippedTo) return;
    this.position = Math.max(this.position, store.queueOffsetAt(topic, queueId, logOffset));
    this.skippedTo = target;
  }

  /** Forgets the files whose checkpoints have all left this queue. */
  forget(haveLeft: (latest: CheckpointTimes) => boolean): void {
    for (const [fileStart, latest] of this.needs) if (haveLeft(latest)) this.needs.delete(fileStart);
  }

  /** Reads one batch, or continues an interrupted one. @returns whether the end of the queue was reached */
  read(onlyPoints: MessageFilter | undefined): boolean {
    const end = this.store.maxOffsetInQueue(this.topic, this.queueId);
    if (this.unresolved.length === 0 && this.position < end) this.readBatch(onlyPoints);
    this.resolve();
    return this.position >= end;
  }

  private readBatch(onlyPoints: MessageFilter | undefined): void {
    const { store, topic, queueId } = this;
    const count = this.batchSize;
    // Stays if a load interrupts the scan. The page cache may be unable to hold a whole batch of scattered records.
    this.batchSize = Math.ceil(count / 2);
    const found = store.scan(topic, queueId, this.position, count, READ_BYTES, onlyPoints);
    this.batchSize = Math.min(2 * count, READ_RECORDS);
    if (found.status === 'DAMAGED') throw new Error(`offset ${this.position} of ${topic} is damaged`);
    const messages = found.chunks.flatMap((bytes) =>
      Array.from(recordsOf(bytes), ({ at }) => decodeMessage(bytes, at)),
    );
    for (const message of messages) {
      const point = this.checkpointIn(message);
      if (point === undefined) continue;
      const { physicalOffset: writtenAt, storeTimestamp, properties } = message;
      const dueMs = Math.max(reviveTime(point), storeTimestamp, numberOf(properties, 'TIMER_OUT_MS') ?? 0);
      this.unresolved.push({ writtenAt, dueMs, point });
    }
    this.position = Math.max(this.position + 1, found.nextBeginOffset);
    this.finishedSteps++;
  }

  private checkpointIn(message: StoredMessage): CheckPoint | undefined {
    const isOtherTimer =
      this.topic === TIMER_TOPIC && propertyOf(message.properties, 'REAL_TOPIC') !== this.reviveTopic;
    return isOtherTimer ? undefined : decodeReviveRecord(message).point;
  }

  private resolve(): void {
    const { unresolved } = this;
    try {
      for (let first = unresolved[0]; first !== undefined; first = unresolved[0]) {
        this.add(first, this.neededBy(first.point));
        unresolved.shift();
        this.finishedSteps++;
      }
    } catch (error) {
      if (error instanceof NotCached) {
        for (const { point } of unresolved.slice(1)) error.addRead(() => this.neededBy(point));
      }
      throw error;
    }
  }

  /** The commit log offset of a checkpoint's first retained message; Infinity if all have expired. */
  private neededBy(point: CheckPoint): number {
    const { store } = this;
    const min = store.minOffsetInQueue(point.topic, point.queueId);
    const first = point.offsets.find((offset) => offset >= min);
    return first === undefined ? Infinity : store.logOffsetOf(point.topic, point.queueId, first);
  }

  private add({ writtenAt, dueMs }: CheckpointTimes, logOffset: number): void {
    const { store, needs } = this;
    if (logOffset === Infinity) return;
    const fileStart = logOffset - (logOffset % store.log.fileSize);
    needs.set(fileStart, { writtenAt, dueMs: Math.max(dueMs, needs.get(fileStart)?.dueMs ?? 0) });
  }
}
