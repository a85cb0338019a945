import type { Clock, Timers } from '@batonmq/host';
import { entryBytes } from '@batonmq/remoting/internals';
import type { WaitingPull } from './suspended-pulls';

/** Room for about 3,000 pulls. Further ones are served at once, so a full queue rejects nobody. */
const MAX_WAITING_BYTES = 4 << 20;
/** How often a connection that has not read its earlier responses is checked again. */
const BUSY_PEER_MS = 5;

/**
 * Spreads pulls of messages that are no longer in memory over the ticks of the event loop.
 *
 * Such a pull reads the disk on the event loop. A replicated send takes about three ticks, so if each tick served the
 * cold pulls of all queues, a consumer with a backlog would multiply the latency of every producer. After one cold
 * pull, further ones therefore wait here. They are served in order, for as long per tick as all other work took, and at
 * least one per tick. With a fixed number per tick, a backlog would never shrink while producers fill the ticks.
 *
 * A pull whose connection has too much unsent output keeps its place until its deadline. If it had to be sent again,
 * the same queues of a consumer on a slow link could lose their turn every time.
 */
export class ColdPulls {
  /** The bytes of each pull, oldest first. */
  private readonly waiting = new Map<WaitingPull, number>();
  private waitingBytes = 0;
  /** When the last cold pull ended, while a turn is scheduled for the end of the tick. */
  private pausedMs: number | undefined;
  private isRetryScheduled = false;

  constructor(
    private readonly host: {
      readonly clock: Pick<Clock, 'monotonicMs'>;
      readonly timers: Pick<Timers, 'after' | 'endOfTick'>;
    },
    private readonly serve: (pull: WaitingPull) => void,
  ) {}

  /** Whether a cold pull that arrives now should wait. */
  get isBusy(): boolean {
    return this.pausedMs !== undefined;
  }

  /** Call after each cold read. */
  onRead(): void {
    if (!this.isBusy) this.pause();
  }

  /** Call only while `isBusy`. @returns false if there is no room, and the caller must serve the pull */
  add(pull: WaitingPull): boolean {
    const bytes = entryBytes(pull.request);
    if (this.waitingBytes + bytes > MAX_WAITING_BYTES) return false;
    this.waiting.set(pull, bytes);
    this.waitingBytes += bytes;
    return true;
  }

  private pause(): void {
    this.pausedMs = this.host.clock.monotonicMs();
    this.host.timers.endOfTick(() => this.takeTurn());
  }

  private takeTurn(): void {
    const { clock } = this.host;
    const nowMs = clock.monotonicMs();
    const untilMs = nowMs + (nowMs - (this.pausedMs as number));
    const countBefore = this.waiting.size;
    for (const [pull, bytes] of this.waiting) {
      const { peer, deadlineMs } = pull;
      if (!peer.closed && peer.busy && nowMs < deadlineMs) continue;
      this.waiting.delete(pull);
      this.waitingBytes -= bytes;
      if (!peer.closed) this.serve(pull);
      if (clock.monotonicMs() >= untilMs) break;
    }
    if (this.waiting.size < countBefore) return this.pause();
    this.pausedMs = undefined;
    if (this.waiting.size > 0) this.retryLater();
  }

  private retryLater(): void {
    if (this.isRetryScheduled) return;
    this.isRetryScheduled = true;
    this.host.timers.after(BUSY_PEER_MS, () => {
      this.isRetryScheduled = false;
      if (!this.isBusy) this.pause();
    });
  }
}
