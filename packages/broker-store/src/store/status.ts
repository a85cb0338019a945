import type { PutService } from '../put/put-service';
import type { ReadService } from '../read/read-service';
import { lastTimestamp, type StoreComponents } from './store-components';

/** A snapshot of the store's state. Counters are totals since startup; timestamps are epoch milliseconds. */
export interface StoreStatus {
  readonly bootTimestamp: number;
  /** Messages, however they were batched. */
  readonly putCount: number;
  readonly putBytes: number;
  readonly putRejected: number;
  readonly getCount: number;
  readonly getFoundCount: number;
  readonly getMessageCount: number;
  readonly getBytes: number;
  readonly dispatchedCount: number;
  readonly skippedCount: number;
  /** The current size of the cache of the log's tail. */
  readonly tailCacheBytes: number;
  /** The commit log offset up to which the log is synced. */
  readonly flushedOffset: number;
  /** The commit log offset up to which the log is written, synced or not. */
  readonly writtenOffset: number;
  /** storeTimestamp of the newest record. */
  readonly lastTimestamp: number;
  /** Fraction from 0 to 1; -1 if unknown. */
  readonly diskUsedRatio: number;
  /** Commit log files that a full disk has deleted although a retention hold needed them. */
  readonly heldFilesDeleted: number;
  /** Unexpired commit log files that a full disk has deleted with `cleanFileForciblyEnable: true`. */
  readonly unexpiredFilesDeleted: number;
  /** The error message while the commit log is unwritable. */
  readonly failed: string | undefined;
  /** Corrupt ranges that are known and not repaired. */
  readonly damagedRanges: number;
  /** Corrupt ranges repaired since startup. */
  readonly repairedRanges: number;
  /** Corrupt queue units rebuilt since startup. */
  readonly rebuiltUnits: number;
  /**
   * How often a reader has blocked the event loop, because the page cache did not keep what it had loaded.
   * @internal
   */
  readonly stuckReads: number;
}

export function statusOf(
  deps: StoreComponents,
  bootTimestamp: number,
  putService: PutService,
  readService: ReadService,
): StoreStatus {
  const { commitLog, dispatcher, cleaner } = deps;
  const { putCount, putBytes, putRejected, flusher } = putService;
  const { getCount, getFoundCount, getMessageCount, getBytes } = readService;
  return {
    bootTimestamp,
    putCount,
    putBytes,
    putRejected,
    getCount,
    getFoundCount,
    getMessageCount,
    getBytes,
    dispatchedCount: dispatcher.dispatchedCount,
    skippedCount: dispatcher.skippedCount,
    tailCacheBytes: commitLog.cachedBytes,
    flushedOffset: flusher.flushed,
    writtenOffset: commitLog.writtenEnd,
    lastTimestamp: lastTimestamp(deps),
    diskUsedRatio: cleaner.usedRatio,
    heldFilesDeleted: cleaner.heldFilesDeleted,
    unexpiredFilesDeleted: cleaner.unexpiredFilesDeleted,
    failed: commitLog.failed?.message,
    damagedRanges: deps.damage.ranges.length,
    repairedRanges: deps.damage.repairedCount,
    rebuiltUnits: readService.unitRepair.rebuiltCount,
    stuckReads: deps.reads.stuckReads,
  };
}
