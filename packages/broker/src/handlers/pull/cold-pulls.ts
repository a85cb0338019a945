import type { Clock, Timers } from '@batonmq/host';

/**
 * Spreads pulls of old messages over the ticks of the event loop.
 *
 * Such a pull copies and verifies its records on the event loop, also when the disk is so fast that they are always
 * loaded in time. A replicated send takes about three ticks, so if each tick served all queues of a lagging consumer,
 * that consumer would multiply the latency of every producer. After one cold pull, further ones therefore wait. They
 * get as much of the next tick as all other work took, and at least one is served. With a fixed number per tick, a
 * backlog would never shrink while producers fill the ticks.
 */
export class ColdPulls {
  /** Oldest first. `LoadWaits` charges these pulls to their senders, which bounds their number. */
  private readonly waiting: (() => void)[] = [];
  /** The cold reads since the last turn; undefined if no further turn is scheduled. */
  private tick: { readMs: number; readCount: number } | undefined;

  constructor(
    private readonly host: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Pick<Timers, 'endOfTick'> },
  ) {}

  /** Whether a cold pull that arrives now should wait. */
  get isBusy(): boolean {
    return this.tick !== undefined;
  }

  /** Call after each cold read, with the monotonic time at which it began. */
  onRead(beganMs: number): void {
    const tick = this.tick ?? this.beginTick(beganMs);
    tick.readMs += this.host.clock.monotonicMs() - beganMs;
    tick.readCount++;
  }

  /** Resolves when it is the turn of a pull. */
  async turn(): Promise<void> {
    if (this.isBusy) await new Promise<void>((resolve) => this.waiting.push(resolve));
  }

  private beginTick(beganMs: number): NonNullable<ColdPulls['tick']> {
    const { clock, timers } = this.host;
    const tick = { readMs: 0, readCount: 0 };
    this.tick = tick;
    timers.endOfTick(() => {
      const nowMs = clock.monotonicMs();
      const otherMs = nowMs - beganMs - tick.readMs;
      // Pulls that have only started their loads take next to no time.
      const count = tick.readMs > 0 ? Math.floor((otherMs * tick.readCount) / tick.readMs) : Infinity;
      const served = this.waiting.splice(0, Math.max(1, count));

      this.tick = undefined;
      if (served.length > 0) this.beginTick(nowMs);
      for (const resolve of served) resolve();
    });
    return tick;
  }
}
