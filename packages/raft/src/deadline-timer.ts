import type { Cancel, Clock, Timers } from '@batonmq/host';

/** Calls `onDue` when a movable deadline is reached. Checks the clock, since timers can fire early (libuv) or late. */
export class DeadlineTimer {
  private cancel: Cancel | undefined;
  private armedMs = Number.POSITIVE_INFINITY;
  private stopped = false;

  /**
   * @param deadlineMs returns the current deadline
   * @param lateMs a longer delay indicates a blocked event loop; pending input is then read before the deadline check
   */
  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers },
    private readonly deadlineMs: () => number,
    private readonly lateMs: number,
    private readonly onDue: () => void,
  ) {}

  /** Rearms the timer if the deadline moved earlier. A later deadline is handled when the timer fires. */
  update(): void {
    if (this.stopped) return;
    const due = this.deadlineMs();
    if (due < this.armedMs) this.arm(due);
  }

  /** Stops for good: the event during which a node is stopped still ends with a call of `update`. */
  stop(): void {
    this.stopped = true;
    this.cancel?.();
  }

  private arm(due: number): void {
    this.cancel?.();
    this.armedMs = due;
    const delayMs = Math.max(1, due - this.host.clock.monotonicMs());
    this.cancel = this.host.timers.after(delayMs, () => {
      const late = this.host.clock.monotonicMs() - due;
      if (late <= this.lateMs) return this.fire();
      // Wait two ticks, so that pending socket data is read first.
      this.cancel = this.host.timers.after(1, () => {
        this.cancel = this.host.timers.after(1, () => this.fire());
      });
    });
  }

  private fire(): void {
    this.armedMs = Number.POSITIVE_INFINITY;
    this.cancel = undefined;
    if (this.host.clock.monotonicMs() >= this.deadlineMs()) this.onDue();
    this.update();
  }
}
