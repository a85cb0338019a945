import type { Clock } from '@batonmq/host';

/** A page is remembered for one or two generations after its last use. Later, the kernel may have evicted it. */
const GENERATION_MS = 5000;
/** 128 MiB of files, and about 1 MiB of memory. */
const GENERATION_PAGES = 32_768;

/** The pages of files that were loaded recently, and are therefore expected to be in the page cache. */
export class LoadedPages {
  /** Page numbers by path. */
  private current = new Map<string, Set<number>>();
  private previous = new Map<string, Set<number>>();
  private count = 0;
  private beganMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Whether all pages from `first` to `last` are loaded. That counts as their use. */
  has(path: string, first: number, last: number): boolean {
    const current = this.current.get(path);
    for (let page = first; page <= last; page++) {
      if (current?.has(page)) continue;
      if (!this.previous.get(path)?.has(page)) return false;
      this.add(path, page, page);
    }
    return true;
  }

  add(path: string, first: number, last: number): void {
    const pages = this.current.get(path) ?? new Set<number>();
    const before = pages.size;
    for (let page = first; page <= last; page++) pages.add(page);
    this.current.set(path, pages);
    this.count += pages.size - before;
  }

  /** Forgets the pages that have not been used for long. Call it before a series of `has` or `add`. */
  expire(nowMs = this.clock.monotonicMs()): void {
    const ageMs = nowMs - this.beganMs;
    if (ageMs < GENERATION_MS && this.count < GENERATION_PAGES) return;
    if (ageMs >= 2 * GENERATION_MS) this.current.clear();
    this.previous = this.current;
    this.current = new Map();
    this.count = 0;
    this.beganMs = nowMs;
  }

  clear(): void {
    this.current.clear();
    this.previous.clear();
    this.count = 0;
  }
}
