import type { Timers } from '@batonmq/host';
import { LRUCache } from 'lru-cache';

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
/** A reader that meets evicted pages at the same place again within this time has made no progress. */
const REPETITION_MS = 10_000;
const MAX_PLACES = 256;

interface Read {
  readonly path: string;
  readonly position: number;
  readonly bytes: number;
}

/** How often readers have been interrupted for thrashing that began at one position of a file. */
interface Place {
  interruptions: number;
  readonly lastMs: number;
}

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
  private readonly places = new LRUCache<string, Place>({ max: MAX_PLACES });
  /** Where this tick has reached `MIN_EVICTED_READS`. */
  private place: Place | undefined;

  constructor(private readonly timers: Pick<Timers, 'endOfTick'>) {}

  /** Whether this tick has found that loaded pages were evicted before their use. */
  get isThrashing(): boolean {
    return this.evictedReads >= MIN_EVICTED_READS + this.extraReads;
  }

  /**
   * The further evicted pages that this tick waits for, because its reader is stuck. A lookup that needs more pages
   * than the page cache can keep would otherwise be interrupted at the same place forever. So it may go further after
   * each interruption, and blocks for little longer than it has to.
   */
  get extraReads(): number {
    return MIN_EVICTED_READS * (this.place?.interruptions ?? 0);
  }

  /** Whether a read that may have to wait for the disk is allowed now. */
  allows(path: string, nowMs: number): boolean {
    return !this.isSpent && (this.slowFiles.peek(path) ?? -Infinity) <= nowMs;
  }

  /** Call after each read, with its monotonic times. */
  charge({ path, position, bytes }: Read, beganMs: number, endedMs: number, wasLoaded: boolean): void {
    const waitedMs = endedMs - beganMs - bytes / BYTES_PER_MS;
    if (waitedMs < (wasLoaded ? EVICTED_READ_MS : SLOW_READ_MS)) return;
    if (this.slowReads === 0) this.timers.endOfTick(() => this.renew());
    this.slowReads++;
    this.waitedMs += waitedMs;
    if (wasLoaded) this.evictedReads++;
    if (this.evictedReads === MIN_EVICTED_READS) this.place ??= this.placeAt(`${path}@${position}`, endedMs);
    if (this.isSpent) this.slowFiles.set(path, endedMs + SLOW_FILE_MS);
  }

  private get isSpent(): boolean {
    return this.slowReads >= MIN_SLOW_READS && this.waitedMs >= BUDGET_MS;
  }

  private placeAt(key: string, nowMs: number): Place {
    const known = this.places.get(key);
    const isRepeated = known !== undefined && nowMs - known.lastMs < REPETITION_MS;
    const place = { interruptions: isRepeated ? known.interruptions : 0, lastMs: nowMs };
    this.places.set(key, place);
    return place;
  }

  private renew(): void {
    if (this.place !== undefined && this.isThrashing) this.place.interruptions++;
    this.place = undefined;
    this.waitedMs = 0;
    this.slowReads = 0;
    this.evictedReads = 0;
  }
}
