import { ChurnMap } from '@batonmq/host/internals';

/** Deletions to remember after dispatch has passed them. */
const KEPT = 10_000;

/** The log end at the last deletion of each LMQ, so that its earlier records are not dispatched afterwards. */
export class LmqDeletions {
  private readonly logEnds = new ChurnMap<string, number>();
  private highest = 0;
  private evictAt = 2 * KEPT;

  /** Whether the LMQ was deleted after the record at `phy`. */
  covers(name: string, phy: number): boolean {
    return phy < this.highest && phy < (this.logEnds.get(name) ?? 0);
  }

  /** @param dispatchedEnd deletions at or below it may be evicted, oldest first */
  add(name: string, logEnd: number, dispatchedEnd: number): void {
    const { logEnds } = this;
    const previous = logEnds.get(name) ?? 0;
    logEnds.delete(name);
    logEnds.set(name, Math.max(previous, logEnd));
    this.highest = Math.max(this.highest, logEnd);
    if (logEnds.size < this.evictAt) return;
    for (const [each, end] of logEnds) if (logEnds.size > KEPT && end <= dispatchedEnd) logEnds.delete(each);
    this.evictAt = 2 * logEnds.size;
  }

  /** Records that replace the truncated ones were not deleted. */
  truncateTo(phy: number): void {
    if (phy >= this.highest) return;
    for (const [name, logEnd] of this.logEnds) if (logEnd > phy) this.logEnds.set(name, phy);
    this.highest = phy;
  }
}
