import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';
import { TIMER_TOPIC } from '@batonmq/message/internals';
import { recordsOf } from '../read/pop-accumulator';
import { decodeReviveRecord } from '../records/revive-message';

const READ_RECORDS = 256;
const READ_BYTES = 1 << 20;

/** Finds the oldest commit log file that the pending checkpoints in one queue refer to. Reads each record once. */
export class CheckpointScanner {
  private position = 0;
  /** A sliding minimum: both members ascend, so there is at most one entry per commit log file. */
  private needs: { readonly writtenAt: number; readonly fileStart: number }[] = [];

  constructor(
    private readonly store: MessageStore,
    private readonly topic: string,
    private readonly queueId: number,
    private readonly reviveTopic: string,
  ) {}

  /** Commit log offset; Infinity if nothing is needed. Complete once `read` has returned true. */
  get needed(): number {
    return this.needs[0]?.fileStart ?? Infinity;
  }

  /** Skips the checkpoints below a commit log offset. */
  skipTo(logOffset: number): void {
    const { store, topic, queueId } = this;
    this.needs = this.needs.filter(({ writtenAt }) => writtenAt >= logOffset);
    this.position = Math.max(this.position, store.queueOffsetAt(topic, queueId, logOffset));
  }

  /** Reads one batch. @returns whether the end of the queue was reached */
  read(onlyPoints: MessageFilter | undefined): boolean {
    const { store, topic, queueId } = this;
    const end = store.maxOffsetInQueue(topic, queueId);
    if (this.position >= end) return true;
    const found = store.scan(topic, queueId, this.position, READ_RECORDS, READ_BYTES, onlyPoints);
    if (found.status === 'DAMAGED') throw new Error(`offset ${this.position} of ${topic} is damaged`);
    const messages = found.chunks.flatMap((bytes) =>
      Array.from(recordsOf(bytes), ({ at }) => decodeMessage(bytes, at)),
    );
    const logOffsets = store.reads.map(messages, (message) => this.neededBy(message));
    messages.forEach(({ physicalOffset }, index) => this.add(physicalOffset, logOffsets[index] as number));
    this.position = Math.max(this.position + 1, found.nextBeginOffset);
    return this.position >= end;
  }

  /** The commit log offset of a checkpoint's first retained message; Infinity for any other record. */
  private neededBy(message: StoredMessage): number {
    const { store } = this;
    if (this.topic === TIMER_TOPIC && propertyOf(message.properties, 'REAL_TOPIC') !== this.reviveTopic) {
      return Infinity;
    }
    const { point } = decodeReviveRecord(message);
    if (point === undefined) return Infinity;
    const min = store.minOffsetInQueue(point.topic, point.queueId);
    const first = point.offsets.find((offset) => offset >= min);
    return first === undefined ? Infinity : store.logOffsetOf(point.topic, point.queueId, first);
  }

  private add(writtenAt: number, logOffset: number): void {
    const { store, needs } = this;
    if (logOffset === Infinity) return;
    const fileStart = logOffset - (logOffset % store.log.fileSize);
    while ((needs.at(-1)?.fileStart ?? -1) >= fileStart) needs.pop();
    needs.push({ writtenAt, fileStart });
  }
}
