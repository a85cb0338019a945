/** Keeps commit log files from being deleted while a component still needs their records. */
export interface RetentionHold {
  /** Identifies the component in log messages. */
  readonly name: string;
  /**
   * Lowest commit log offset that is still needed; Infinity if none is. Called on every replica. Must not throw, except
   * that it must pass on the error NOT_LOADED from a read of the store. It is then called again.
   */
  offset(): number;
  /**
   * Whether forced cleaning overrides the hold just before a full disk would reject writes. Set it if releasing the
   * hold takes a write to the log: a full disk rejects that write, so the broker could never recover. Default: false.
   */
  readonly yieldsToFullDisk?: boolean;
  /**
   * Whether overriding the hold costs only a repeated copy, and no message. On an expired file, `yieldsToFullDisk` then
   * applies without forced cleaning too. Default: false.
   */
  readonly isForCopy?: boolean;
  /** Whether the hold applies only to `fileReservedTime`, so that any forced cleaning overrides it. Default: false. */
  readonly yieldsToForcedCleaning?: boolean;
}

/** The retention holds of a store. They take precedence over `fileReservedTime` and `diskSpaceCleanForciblyRatio`. */
export class RetentionHolds {
  private readonly holds = new Set<RetentionHold>();

  /** @returns a function that releases the hold */
  hold(hold: RetentionHold): () => void {
    this.holds.add(hold);
    return () => this.holds.delete(hold);
  }

  /** Lowest commit log offset that is held for pending work; Infinity if none is. */
  lowestOffset(): number {
    return Math.min(...[...this.holds].filter((hold) => !hold.isForCopy).map((hold) => hold.offset()));
  }

  /** The holds that need records below a commit log offset. */
  below(offset: number, isForced = false): RetentionHold[] {
    return [...this.holds].filter((hold) => !(isForced && hold.yieldsToForcedCleaning) && hold.offset() < offset);
  }
}
