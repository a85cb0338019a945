import type { StoreComponents } from './store-components';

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
  notWritableReason(useReserve = false): string | undefined {
    const { commitLog, cleaner, damage } = this.deps;
    if (commitLog.failed !== undefined) return commitLog.failed.message;
    if (this.fenced) return 'the store is fenced';
    if (this.truncating) return 'the log is being truncated';
    if (this.phase !== 'started') return 'the store is not started';
    if (cleaner.diskFull && !useReserve) return 'the disk is full';
    if (damage.hidesQueueOffsets) return 'undispatched records are damaged and await their repair';
    return this.queueFailure;
  }
}
