import type { MessageStore } from '@batonmq/broker-store';

const MAX_UNCONFIRMED_BYTES = 16 << 20;
/** Copies with many keys are written much faster than they are indexed. */
const MAX_BYTES_BEHIND_DISPATCH = 2 << 20;

/**
 * What a background task has appended that is not yet confirmed and dispatched. All sends and consumers wait behind it.
 * Valid for one period as master.
 */
export class WriteBacklog {
  private readonly ranges: { readonly bytes: number; readonly end: number }[] = [];
  private bytes = 0;

  constructor(private readonly store: Pick<MessageStore, 'dispatchedOffset' | 'isDispatchBehind'>) {}

  /** Adds the records between two log offsets. */
  add(start: number, end: number): void {
    if (end <= start) return;
    this.ranges.push({ bytes: end - start, end });
    this.bytes += end - start;
  }

  /** Whether the task should wait before it appends more. */
  isFull(): boolean {
    const { ranges, store } = this;
    const waiting = ranges.findIndex(({ end }) => end > store.dispatchedOffset());
    for (const { bytes } of ranges.splice(0, waiting < 0 ? ranges.length : waiting)) this.bytes -= bytes;
    return this.bytes >= (store.isDispatchBehind() ? MAX_BYTES_BEHIND_DISPATCH : MAX_UNCONFIRMED_BYTES);
  }
}
