import type { Clock } from '@batonmq/host';

/** Timer counters since startup. */
export class TimerCounts {
  enqueued = 0;
  delivered = 0;
  rolled = 0;
  deleted = 0;
  /** Missing or undeliverable messages. */
  dropped = 0;
}

export interface TimerStatus {
  /** Messages in the wheel. */
  readonly pending: number;
  /** Delivery lag. */
  readonly readBehindMs: number;
  /** Messages of the timer topic that are not linked yet. */
  readonly offsetBehind: number;
}

/** Messages per second since the previous sample, which is at least one second old. */
export class TimerRates {
  private sample = { atMs: 0, enqueued: 0, delivered: 0 };
  private last = { enqueued: 0, delivered: 0 };

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly counts: Readonly<TimerCounts>,
  ) {}

  read(): { readonly enqueued: number; readonly delivered: number } {
    const { sample } = this;
    const { enqueued, delivered } = this.counts;
    const atMs = this.clock.monotonicMs();
    const seconds = (atMs - sample.atMs) / 1000;
    if (seconds >= 1) {
      this.last = {
        enqueued: (enqueued - sample.enqueued) / seconds,
        delivered: (delivered - sample.delivered) / seconds,
      };
      this.sample = { atMs, enqueued, delivered };
    }
    return this.last;
  }
}
