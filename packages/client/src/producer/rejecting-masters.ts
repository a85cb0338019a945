import type { Clock } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';

/** The pause as a part of the time for which a master has rejected sends. A brief rejection thus delays nothing. */
const PAUSE_SHARE = 0.1;
const MAX_PAUSE_MS = 1000;
/** After so long without a rejection, the next one starts a new series. */
const FORGET_MS = 5000;
const MAX_SERIES = 10_000;

interface Series {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Tracks the masters that keep rejecting the sends to a topic, for example because their disk is full. */
export class RejectingMasters {
  private readonly series = new LRUCache<string, Series>({ maxSize: MAX_SERIES, sizeCalculation: () => 1 });

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  noteRejection(topic: string, address: string): void {
    const key = `${topic}@${address}`;
    const nowMs = this.clock.monotonicMs();
    const known = this.series.get(key);
    const firstMs = known !== undefined && nowMs - known.lastMs < FORGET_MS ? known.firstMs : nowMs;
    this.series.set(key, { firstMs, lastMs: nowMs });
  }

  noteSuccess(topic: string, address: string): void {
    if (this.series.size > 0) this.series.delete(`${topic}@${address}`);
  }

  /** How much longer this master should be left alone; 0 if it may be tried now. */
  pauseMs(topic: string, address: string): number {
    const known = this.series.size > 0 ? this.series.peek(`${topic}@${address}`) : undefined;
    if (known === undefined) return 0;
    const pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_SHARE * (known.lastMs - known.firstMs));
    return Math.max(0, Math.floor(known.lastMs + pauseMs - this.clock.monotonicMs()));
  }
}
