import { unshared } from '@batonmq/host/internals';
import { sizeOf, type Buffered } from '../message/buffered';
import type { Entry } from './entry';
import type { MemoryBudget } from './memory-budget';
import { DEFAULT_BATCH_SIZE, type BatchConsumerOptions } from './options';

const MAX_MESSAGES = 1000;

/** The number of unprocessed messages at which a queue stops pulling. A batch that waits to fill must fit. */
export function maxMessagesOf(options: BatchConsumerOptions<unknown>): number {
  const { ordered, batchWaitMs, batchSize = DEFAULT_BATCH_SIZE } = options;
  // Each pull commits, so an ordered consumer that pulls only when it is idle repeats little after a failover.
  return Math.max(ordered ? 1 : MAX_MESSAGES, batchWaitMs ? batchSize : 1);
}

const canJoin = (first: Entry, other: Entry | undefined): boolean =>
  !first.alone && !other?.alone && other?.message.topic === first.message.topic;

/** Buffers a queue's pulled messages and tracks the offset that is safe to commit. */
export class ProcessQueue {
  /** Set while an ordered consumer waits to retry a message. */
  isSuspended = false;
  /** The size of the next message, as far as it is known; 0 if the queue has been read to its end. */
  expectedBytes = 0;
  private isDiscarded = false;
  private waiting: Entry[] = [];
  /** The sizes of waiting and running messages, by ascending offset. */
  private readonly open = new Map<number, number>();
  private openBytes = 0;
  private wake: (() => void) | undefined;

  constructor(
    private next: number,
    private readonly budget: MemoryBudget,
    private readonly maxMessages = MAX_MESSAGES,
  ) {}

  /** The next offset to pull. */
  get nextOffset(): number {
    return this.next;
  }

  /** All messages below this offset have been processed. */
  get commitOffset(): number {
    for (const offset of this.open.keys()) return offset;
    return this.next;
  }

  /** Number of waiting and running messages. */
  get count(): number {
    return this.open.size;
  }

  /** The next message to process, if any. */
  get head(): Buffered | undefined {
    return this.isSuspended ? undefined : this.waiting[0]?.message;
  }

  /** How many messages are worth pulling. */
  get room(): number {
    if (this.expectedBytes === 0) return Infinity;
    const bytes = Math.min(this.budget.shareBytes - this.openBytes, this.budget.freeBytes + this.expectedBytes);
    return Math.max(1, Math.floor(bytes / this.expectedBytes));
  }

  /**
   * Accepts the messages of a pull as far as they fit, and advances the pull position. The others are pulled again
   * later: only decompression shows their size, and the long polls of all queues can return at once.
   * The caller must have reserved `expectedBytes` for the pull.
   * @returns the messages to pass to `add`
   */
  admit(pulled: { messages: Iterable<Buffered>; nextOffset: number; hasMore: boolean }): Buffered[] {
    const { budget } = this;
    const admitted: Buffered[] = [];
    let bytes = 0;
    for (const message of pulled.messages) {
      bytes = sizeOf(message);
      const isReserved = admitted.length === 0 && bytes <= this.expectedBytes;
      if (!isReserved && (bytes > budget.freeBytes || this.exceedsShare(bytes))) {
        this.expectedBytes = bytes;
        this.readTo(message.queueOffset);
        // A slice would keep the whole response in memory.
        return admitted.map((one) => ({ ...one, body: unshared(one.body) }));
      }
      this.begin(message.queueOffset, bytes);
      admitted.push(message);
    }
    this.expectedBytes = pulled.hasMore ? bytes : 0;
    this.readTo(pulled.nextOffset);
    return admitted;
  }

  /** Makes admitted messages available to `take`. */
  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.waiting.push(entry);
  }

  /** Drops the waiting messages and leaves the budget. Running handlers can still advance `commitOffset`. */
  discard(): void {
    if (!this.isDiscarded) this.budget.add(-this.openBytes);
    this.isDiscarded = true;
    this.waiting.length = 0;
  }

  /** Removes up to `max` waiting messages of one topic; a retry queue holds several topics. */
  take(max: number): Entry[] {
    const first = this.waiting.shift();
    if (first === undefined) return [];
    const taken = [first];
    while (taken.length < max && canJoin(first, this.waiting[0])) {
      taken.push(this.waiting.shift() as Entry);
    }
    this.checkCapacity();
    return taken;
  }

  /** Until when the next batch may wait for more messages; undefined if it must not wait, or cannot grow. */
  fillsUntilMs(batchSize: number): number | undefined {
    const first = this.waiting[0];
    if (first?.dueMs === undefined || this.waiting.length >= batchSize) return undefined;
    // While handlers run, their end makes room.
    if (this.open.size === this.waiting.length && this.isFull()) return undefined;
    return canJoin(first, this.waiting.at(-1)) ? first.dueMs : undefined;
  }

  /** Returns taken messages to the front, for a retry. */
  putBack(entries: readonly Entry[]): void {
    this.waiting = entries.concat(this.waiting);
  }

  begin(offset: number, bytes: number): void {
    this.addBytes(bytes - (this.open.get(offset) ?? 0));
    this.open.set(offset, bytes);
  }

  end(offset: number): void {
    this.addBytes(-(this.open.get(offset) ?? 0));
    this.open.delete(offset);
    this.checkCapacity();
  }

  /** Advances the pull position, including past messages that were filtered out. */
  readTo(next: number): void {
    this.next = Math.max(this.next, next);
  }

  /** Flow control: waits while `maxMessages` or the queue's share of the memory are unprocessed. */
  waitForCapacity(): Promise<void> | undefined {
    return this.isFull()
      ? new Promise((resolve) => {
          this.wake = resolve;
        })
      : undefined;
  }

  /** Ends the wait for capacity if there is some now. */
  checkCapacity(): void {
    if (this.wake !== undefined && !this.isFull()) this.release();
  }

  /** Wakes a reader that is waiting for capacity. */
  release(): void {
    this.wake?.();
    this.wake = undefined;
  }

  private addBytes(bytes: number): void {
    this.openBytes += bytes;
    if (!this.isDiscarded) this.budget.add(bytes);
  }

  /** An empty queue may take a message that is larger than its share. */
  private exceedsShare(moreBytes: number): boolean {
    return this.open.size > 0 && this.openBytes + moreBytes > this.budget.shareBytes;
  }

  private isFull(): boolean {
    if (this.open.size >= this.maxMessages) return true;
    // One large message can fill the share. Its handler must not hold up the rest of the queue while memory is unused.
    if (this.waiting.length === 0 && this.expectedBytes <= this.budget.spareBytes) return false;
    // While messages wait, half of the share must be free. Otherwise every finished message would cause a pull.
    const wantedBytes = Math.max(this.expectedBytes, this.waiting.length > 0 ? this.budget.shareBytes / 2 : 0);
    return this.exceedsShare(wantedBytes);
  }
}
