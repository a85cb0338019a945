import type { Half } from './half-message';

/** A sender, or the topic of transactions that have none. */
type Owner = number | string;

const ownerOf = ({ sender, realTopic }: Half): Owner => sender ?? realTopic;

/**
 * The transactions that are still to be examined. Their owners take turns, so that a long backlog delays only itself.
 */
export class CheckQueue {
  /** The first one is being served. Its transactions are in reverse order. */
  private readonly backlogs = new Map<Owner, { readonly halves: Half[]; readonly isResend: boolean }>();

  /**
   * An owner that has not finished the previous round continues it: starting over would never reach its last
   * transactions.
   */
  beginRound(open: Iterable<Half>): void {
    for (const [owner, { isResend }] of this.backlogs) if (isResend) this.backlogs.delete(owner);
    this.add(open, false);
  }

  /** @returns those whose owners have not finished their round */
  resend(halves: readonly Half[]): Half[] {
    const waiting = halves.filter((half) => this.backlogs.has(ownerOf(half)));
    this.add(halves, true);
    return waiting;
  }

  /** Takes back transactions that `serve` has passed on, in that order. They are the next of their owners. */
  putBack(halves: readonly Half[]): void {
    for (const half of halves.toReversed()) {
      this.backlogs.getOrInsert(ownerOf(half), { halves: [], isResend: true }).halves.push(half);
    }
  }

  /**
   * Passes transactions to `examine` until it returns false, which ends the turn of their owner.
   * @returns whether any are left
   */
  serve(examine: (half: Half) => boolean): boolean {
    for (const [owner, backlog] of this.backlogs) {
      let hasTime = true;
      while (hasTime && backlog.halves.length > 0) hasTime = examine(backlog.halves.pop() as Half);
      this.backlogs.delete(owner);
      if (backlog.halves.length > 0) this.backlogs.set(owner, backlog);
      if (!hasTime) break;
    }
    return this.backlogs.size > 0;
  }

  /** Shortest first. */
  private add(all: Iterable<Half>, isResend: boolean): void {
    const byOwner = Map.groupBy(all, ownerOf);
    for (const [owner, halves] of [...byOwner].sort((a, b) => a[1].length - b[1].length)) {
      if (!this.backlogs.has(owner)) this.backlogs.set(owner, { halves: halves.reverse(), isResend });
    }
  }
}
