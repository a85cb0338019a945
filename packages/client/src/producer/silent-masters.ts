import type { Clock } from '@batonmq/host';
import { LRUCache } from 'lru-cache';

/** Longer than the default timeout of an attempt, so that only one send at a time waits for a master that hangs. */
const AVOID_MS = 5000;
const MAX_MASTERS = 10_000;

/** Tracks the masters whose last attempt has ended without a response. */
export class SilentMasters {
  private readonly avoidedUntilMs = new LRUCache<string, number>({ maxSize: MAX_MASTERS, sizeCalculation: () => 1 });

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  isAvoided(address: string): boolean {
    return this.avoidedUntilMs.size > 0 && (this.avoidedUntilMs.peek(address) ?? -Infinity) > this.clock.monotonicMs();
  }

  /** An attempt at a silent master finds out whether it has recovered. Other sends keep avoiding it meanwhile. */
  noteAttempt(address: string): void {
    if (this.avoidedUntilMs.has(address)) this.noteSilence(address);
  }

  noteSilence(address: string): void {
    this.avoidedUntilMs.set(address, this.clock.monotonicMs() + AVOID_MS);
  }

  noteResponse(address: string): void {
    this.avoidedUntilMs.delete(address);
  }
}
