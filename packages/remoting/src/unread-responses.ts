import type { Timers } from '@batonmq/host';

/** A smaller response counts as read once it is delivered, which saves most requests a task at the end of the tick. */
const SMALL_BYTES = 32 << 10;
const HIGH_WATER_BYTES = 4 << 20;

/**
 * Takes the place of a socket's send buffer in an in-process connection. A response passes three stages:
 * 1. Queued: it waits until the scheduler runs its delivery.
 * 2. Delivered: the caller's promise is resolved, but the caller has not yet charged the body to its own budget.
 * 3. Read: the event-loop tick has ended, so the caller has done that. The response no longer counts.
 */
export class UnreadResponses {
  private queuedBytes = 0;
  private deliveredBytes = 0;

  /** @param onRead is called when responses have stopped counting, so that there may be room again */
  constructor(
    private readonly timers: Pick<Timers, 'endOfTick'>,
    private readonly onRead: () => void,
  ) {}

  get bytes(): number {
    return this.queuedBytes + this.deliveredBytes;
  }

  /** Whether further requests must wait. */
  get isFull(): boolean {
    return this.bytes > HIGH_WATER_BYTES;
  }

  markQueued(bytes: number): void {
    this.queuedBytes += bytes;
  }

  markDelivered(bytes: number): void {
    // While requests wait, a small response counts too, because only `onRead` resumes them.
    const stillCounts = bytes > SMALL_BYTES || this.isFull;
    this.queuedBytes -= bytes;
    if (!stillCounts) return;

    if (this.deliveredBytes === 0) this.timers.endOfTick(() => this.markRead());
    this.deliveredBytes += bytes;
  }

  private markRead(): void {
    this.deliveredBytes = 0;
    this.onRead();
  }
}
