import type { MessageStore } from '@batonmq/broker-store';
import { isLmqTopic } from '@batonmq/broker-store/internals';
import { codeOf } from '@batonmq/host';
import { copyString } from '@batonmq/host/internals';
import { decodeMessage } from '@batonmq/message';
import { LRUCache } from '@batonmq/host/lru-cache';
import { originOf } from '../core/records/record-marks';

const MAX_SEARCHED = 10_000;

type Store = Pick<MessageStore, 'queueOffsetAt' | 'logOffsetOf' | 'blankAt' | 'recordAtTrustedOffset'>;

/**
 * Finds the outputs to LMQs that an earlier master appended at the end of the log, so that they are not appended again.
 *
 * For ordinary topics, `Leadership` reads the end of each queue. One record can be in thousands of LMQs, so doing the
 * same here could read that record thousands of times. This class reads the log itself instead, and each record once.
 */
export class LmqOutputs {
  private readonly found = new Set<string>();
  private readonly visited = new Set<number>();
  /** The next record of a search that a failed or postponed read has interrupted; Infinity if there is none. */
  private next = Infinity;
  private readonly searched = new LRUCache<string, true>({ maxSize: MAX_SEARCHED, sizeCalculation: () => 1 });

  constructor(
    private readonly store: Store,
    private readonly logEnd: number,
  ) {}

  /**
   * Whether the log has an output with this origin mark. The search stops at a damaged record, so an output after the
   * damage is missed, and is then delivered twice.
   * @param from a commit log offset, not necessarily the start of a record; the same in every call
   * @throws HostError
   */
  has(lmq: string, queueId: number, mark: number, from: number): boolean {
    const { searched } = this;
    const queue = `${queueId} ${lmq}`;
    if (!searched.has(queue)) {
      this.search(lmq, queueId, from);
      searched.set(copyString(queue), true);
    }
    return this.found.has(`${mark} ${lmq}`);
  }

  private search(lmq: string, queueId: number, from: number): void {
    const { store } = this;
    // A search stops at the first visited record, so an interrupted one must be completed first.
    this.readOn();
    this.next = store.logOffsetOf(lmq, queueId, store.queueOffsetAt(lmq, queueId, from));
    this.readOn();
  }

  private readOn(): void {
    while (this.next < this.logEnd && !this.visited.has(this.next)) {
      const distance = this.read(this.next);
      this.visited.add(this.next);
      this.next += distance;
    }
  }

  /** @returns the distance to the next record; Infinity if it is unknown */
  private read(offset: number): number {
    const blank = this.store.blankAt(offset);
    if (blank !== undefined) return blank.readInt32BE(0);
    try {
      const bytes = this.store.recordAtTrustedOffset(offset);
      if (bytes === undefined) return Infinity;
      const record = decodeMessage(bytes);
      if (isLmqTopic(record.topic)) this.found.add(`${originOf(record)} ${record.topic}`);
      return record.totalSize;
    } catch (error) {
      if (codeOf(error) === 'RECORD_DAMAGED') return Infinity;
      throw error;
    }
  }
}
