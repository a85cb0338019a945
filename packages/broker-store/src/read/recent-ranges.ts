import type { Clock } from '@batonmq/host';

/** After this long, the operating system may have evicted a range from the page cache. */
const MAX_AGE_MS = 10_000;

interface Range {
  readonly start: number;
  readonly end: number;
  readonly addedMs: number;
}

/** The log ranges that were prefetched last, oldest first. */
export class RecentRanges {
  private ranges: Range[] = [];
  private bytes = 0;

  /** @param maxBytes the oldest ranges are forgotten above this total */
  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly maxBytes: number,
  ) {}

  add(start: number, end: number): void {
    this.ranges.push({ start, end, addedMs: this.clock.monotonicMs() });
    this.bytes += end - start;
    while (this.bytes > this.maxBytes) this.dropOldest();
  }

  /** @returns the end of a range that contains `offset`, or undefined */
  endOf(offset: number): number | undefined {
    const oldestMs = this.clock.monotonicMs() - MAX_AGE_MS;
    while ((this.ranges[0]?.addedMs ?? Infinity) < oldestMs) this.dropOldest();
    return this.ranges.find(({ start, end }) => start <= offset && offset < end)?.end;
  }

  clear(): void {
    this.ranges = [];
    this.bytes = 0;
  }

  private dropOldest(): void {
    const { start, end } = this.ranges.shift() as Range;
    this.bytes -= end - start;
  }
}
