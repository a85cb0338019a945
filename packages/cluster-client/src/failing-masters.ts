import type { Clock } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';

/** Longer than the default timeout of an attempt, so that only one send at a time waits for a master that hangs. */
const AVOID_MS = 5000;
const MAX_MASTERS = 10_000;

/**
 * Tracks the masters whose last attempt has failed, so that sends can prefer the others. The caller chooses how a
 * master is named, and what counts as a failure.
 */
export class FailingMasters {
  private readonly avoidedUntilMs = new LRUCache<string, number>({ maxSize: MAX_MASTERS, sizeCalculation: () => 1 });

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  isAvoided(master: string): boolean {
    return this.avoidedUntilMs.size > 0 && (this.avoidedUntilMs.peek(master) ?? -Infinity) > this.clock.monotonicMs();
  }

  /** An attempt at a failing master finds out whether it has recovered. Other sends keep avoiding it meanwhile. */
  noteAttempt(master: string): void {
    if (this.avoidedUntilMs.size > 0 && this.avoidedUntilMs.has(master)) this.noteFailure(master);
  }

  noteFailure(master: string): void {
    this.avoidedUntilMs.set(master, this.clock.monotonicMs() + AVOID_MS);
  }

  noteRecovery(master: string): void {
    if (this.avoidedUntilMs.size > 0) this.avoidedUntilMs.delete(master);
  }
}
