import type { Timers } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';

/** A cached read takes 5 µs, plus a millisecond for several megabytes. The fastest disks take 80 µs. */
const SLOW_READ_MS = 0.05;
const BYTES_PER_MS = 1 << 20;
/** The time for which one tick may wait. It takes two slow reads, because a single one may only have lost its CPU. */
const BUDGET_MS = 1;
const MIN_SLOW_READS = 2;
/** Loaded pages count as evicted only on strong evidence, since a reader that distrusts them has to load them again. */
const EVICTED_READ_MS = 0.5;
const MIN_EVICTED_READS = 8;
/** For this long, the file that used up the budget is read in the background. */
const SLOW_FILE_MS = 1000;
const MAX_SLOW_FILES = 256;

/**
 * The time for which all readers of one event-loop tick together may wait for the disk. Node.js cannot ask whether a
 * page is cached, so the duration of each read has to tell.
 */
export class WaitBudget {
  private waitedMs = 0;
  private slowReads = 0;
  private evictedReads = 0;
  /** The monotonic time until which each path counts as slow. */
  private readonly slowFiles = new LRUCache<string, number>({ max: MAX_SLOW_FILES });

  constructor(private readonly timers: Pick<Timers, 'endOfTick'>) {}

  /** Whether this tick has found that loaded pages were evicted before their use. */
  get isThrashing(): boolean {
    return this.evictedReads >= MIN_EVICTED_READS;
  }

  /** Whether a read that may have to wait for the disk is allowed now. */
  allows(path: string, nowMs: number): boolean {
    return !this.isSpent && !this.isSlow(path, nowMs);
  }

  /** Whether this file has used up the budget within the last second. */
  isSlow(path: string, nowMs: number): boolean {
    return (this.slowFiles.peek(path) ?? -Infinity) > nowMs;
  }

  /** Call after each read, with its monotonic times. */
  charge(path: string, bytes: number, beganMs: number, endedMs: number, wasLoaded: boolean): void {
    const waitedMs = endedMs - beganMs - bytes / BYTES_PER_MS;
    if (waitedMs < (wasLoaded ? EVICTED_READ_MS : SLOW_READ_MS)) return;
    if (this.slowReads === 0) this.timers.endOfTick(() => this.renew());
    this.slowReads++;
    this.waitedMs += waitedMs;
    if (wasLoaded) this.evictedReads++;
    if (this.isSpent) this.slowFiles.set(path, endedMs + SLOW_FILE_MS);
  }

  private get isSpent(): boolean {
    return this.slowReads >= MIN_SLOW_READS && this.waitedMs >= BUDGET_MS;
  }

  private renew(): void {
    this.waitedMs = 0;
    this.slowReads = 0;
    this.evictedReads = 0;
  }
}
