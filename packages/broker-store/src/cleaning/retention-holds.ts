import type { Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { BackgroundReads } from '../loading/background-reads';
import { NotCached } from '../loading/not-loaded';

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
   * For a hold whose `offset` is too low until some work is done, such as a scan: does a bounded part of that work.
   * Called before the log below `logOffset` is deleted. It passes on NOT_LOADED too, and must not fail otherwise.
   * @returns whether it must be called again
   * @internal
   */
  readonly refresh?: ((logOffset: number) => boolean | Promise<boolean>) | undefined;
  /**
   * Whether `cleanFileForciblyEnable=true` overrides the hold just before a full disk would reject writes.
   * Default: false.
   */
  readonly yieldsToFullDisk?: boolean;
  /**
   * Whether overriding the hold costs only a repeated copy, and no message. On an expired file, `yieldsToFullDisk` then
   * applies without forced cleaning too. Default: false.
   * @internal
   */
  readonly isForCopy?: boolean;
  /**
   * Whether the held records are messages that the broker has yet to deliver, such as timers. Default: false.
   * @internal
   */
  readonly isForDelivery?: boolean;
  /** Whether `cleanFileForciblyEnable=true` overrides the hold, which then only delays expiry. Default: false. */
  readonly yieldsToForcedCleaning?: boolean;
}

/** The retention holds of a store. They take precedence over `fileReservedTime` and `diskSpaceCleanForciblyRatio`. */
export class RetentionHolds {
  private readonly holds = new Set<RetentionHold>();

  /** @internal */
  constructor(
    private readonly timers: Pick<Timers, 'endOfTick'>,
    private readonly reads: BackgroundReads,
  ) {}

  /** @returns a function that releases the hold */
  hold(hold: RetentionHold): () => void {
    this.holds.add(hold);
    return () => this.holds.delete(hold);
  }

  /** @internal */
  all(): RetentionHold[] {
    return [...this.holds];
  }

  /** Lowest commit log offset that is held for pending work; Infinity if none is. */
  lowestOffset(): number {
    return Math.min(...[...this.holds].filter((hold) => !hold.isForCopy).map((hold) => hold.offset()));
  }

  /** Does a part of the work that `lowestOffset` needs. @returns a promise if more remains @internal */
  prepareLowestOffset(): Promise<unknown> | undefined {
    const { reads, timers } = this;
    try {
      const hasMore = reads.attempt(() => [...this.holds].some((hold) => hold.refresh?.(0) === true));
      if (hasMore) return yieldToEventLoop(timers);
      reads.attempt(() => this.lowestOffset());
      return undefined;
    } catch (error) {
      if (error instanceof NotCached) return error.loaded;
      throw error;
    }
  }

  /** The holds that need records below a commit log offset. @internal */
  below(offset: number, isForced = false): RetentionHold[] {
    return [...this.holds].filter((hold) => applies(hold, isForced) && hold.offset() < offset);
  }

  /**
   * Like `below`, after the holds have been refreshed, and without waiting for the disk in the event loop.
   * @param isForced is asked again after each wait, because the disk may fill up during a long scan
   * @throws StoreError STORE_STOPPED
   * @internal
   */
  async findBelow(offset: number, isForced = (): boolean => false): Promise<RetentionHold[]> {
    const { reads, timers } = this;
    for (const hold of this.holds) {
      const refresh = (): boolean | Promise<boolean> =>
        hold.refresh !== undefined && applies(hold, isForced()) && hold.refresh(offset);
      while (await reads.complete(refresh)) await yieldToEventLoop(timers);
    }
    return reads.complete(() => this.below(offset, isForced()));
  }
}

const applies = (hold: RetentionHold, isForced: boolean): boolean => !(isForced && hold.yieldsToForcedCleaning);
