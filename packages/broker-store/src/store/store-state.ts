import type { StoreComponents } from './store-components';

/**
 * How full a disk may be for a record: `new` messages stop at `diskSpaceWarningLevelRatio`. The `derived` records that
 * consuming causes use most of the space above it, and `reserved` ones all of it.
 */
export type SpaceClass = 'new' | 'derived' | 'reserved';

/** The lifecycle phase of a store and the conditions that block puts. */
export class StoreState {
  phase: 'new' | 'loaded' | 'started' | 'stopped' = 'new';
  fenced = false;
  /** A truncation or log repair is in progress; puts, appends and dispatch are blocked. */
  truncating = false;
  /** Set while queues cannot be written. */
  queueFailure: string | undefined;

  constructor(private readonly deps: Pick<StoreComponents, 'commitLog' | 'cleaner' | 'damage'>) {}

  /** The reason puts are rejected; undefined if the store is writable. */
  notWritableReason(space: SpaceClass = 'new'): string | undefined {
    const { commitLog, cleaner, damage } = this.deps;
    if (commitLog.failed !== undefined) return commitLog.failed.message;
    if (this.fenced) return 'the store is fenced';
    if (this.truncating) return 'the log is being truncated';
    if (this.phase !== 'started') return 'the store is not started';
    if (space === 'new' ? cleaner.diskFull : space === 'derived' && cleaner.isReserveUsedUp()) {
      return cleaner.owed === undefined ? 'the disk is full' : `the disk is full: ${cleaner.owed.describeHolder()}`;
    }
    if (damage.hidesQueueOffsets) return 'undispatched records are damaged and await their repair';
    return this.queueFailure;
  }
}
