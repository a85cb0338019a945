import type { ReplicatedCallback } from './replication-waiters';

/**
 * Ranges of the log that the confirm offset may not enter until every member of the SyncStateSet has them, whatever
 * the ack rule for sends is. No clean election truncates such a range once it is confirmed. Pure.
 */
export class ConfirmBarriers {
  private readonly ranges: { start: number; end: number; done?: ReplicatedCallback }[] = [];

  /** The highest allowed confirm offset. */
  get limit(): number {
    return this.ranges[0]?.start ?? Infinity;
  }

  /** Ranges must be added in log order. */
  add(start: number, end: number, done?: ReplicatedCallback): void {
    this.ranges.push({ start, end, ...(done && { done }) });
  }

  /** Removes the ranges that end at or below the offset that all members have. */
  release(replicatedToAll: number): void {
    while ((this.ranges[0]?.end ?? Infinity) <= replicatedToAll) this.ranges.shift()?.done?.('ok');
  }

  /**
   * Shortens and fails the ranges whose bytes a failed write has discarded, so that they do not block later messages.
   */
  truncate(logEnd: number): void {
    if ((this.ranges.at(-1)?.end ?? 0) <= logEnd) return;
    for (const range of this.ranges.filter(({ end }) => end > logEnd)) {
      range.start = Math.min(range.start, logEnd);
      range.end = logEnd;
      range.done?.('timeout');
      delete range.done;
    }
  }

  /** Fails the callbacks. The ranges stay, because the confirm offset can still advance on a fenced master. */
  fail(): void {
    for (const range of this.ranges) {
      range.done?.('not-master');
      delete range.done;
    }
  }
}
