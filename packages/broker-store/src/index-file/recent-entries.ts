const MARK_INTERVAL_MS = 10_000;
const MAX_MARKS = 32;

/**
 * Remembers where the last minutes begin in an index file. A hash chain usually leads to an entry that is hours old and
 * not cached. A search for a recent message, as for every retried send, can then stop without reading that entry.
 */
export class RecentEntries {
  /** No entry below `count` was stored after `untilMs`. Both ascend. */
  private marks: { readonly count: number; readonly untilMs: number }[] = [];
  private newestMs = -Infinity;
  private nextMarkMs = -Infinity;

  /** Call before entry number `count` is added, with the store times of the previous entry and of that one. */
  adding(count: number, previousMs: number, storedMs: number): void {
    if (previousMs > this.newestMs) this.newestMs = previousMs;
    if (storedMs < this.nextMarkMs) return;
    this.nextMarkMs = storedMs + MARK_INTERVAL_MS;
    this.marks = [...this.marks.slice(1 - MAX_MARKS), { count, untilMs: this.newestMs }];
  }

  /** An entry number below which all entries were stored before `timeMs`. Entries count from 1. */
  firstSince(timeMs: number): number {
    return Math.max(1, this.marks.findLast(({ untilMs }) => untilMs < timeMs)?.count ?? 1);
  }

  /** Call when the entries from `count` on were removed. */
  truncateTo(count: number): void {
    this.marks = this.marks.map((mark) => ({ ...mark, count: Math.min(mark.count, count) }));
  }
}
