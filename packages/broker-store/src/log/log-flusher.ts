import type { Cancel, Host } from '@batonmq/host';
import type { CommitLog } from './commit-log';

const PAGE_BYTES = 4096;
/** flushCommitLogLeastPages: fewer dirty pages wait for the thorough flush interval. */
const LEAST_PAGES = 4;
/**
 * With ASYNC_FLUSH, this much unsynced data starts a sync before the interval has passed. A file system can make a
 * write wait while it flushes the same file, and that write blocks the event loop. Smaller flushes shorten the wait.
 */
const EARLY_SYNC_BYTES = 16 << 20;

export interface LogFlusherOptions {
  readonly flushDiskType: 'ASYNC_FLUSH' | 'SYNC_FLUSH';
  readonly flushIntervalCommitLog: number;
  readonly flushCommitLogThoroughInterval: number;
}

/**
 * Syncs the commit log with group commit: one datasync is in flight, and later writes share the next one. Syncs
 * by time and size with ASYNC_FLUSH, and after every write with SYNC_FLUSH. There, appends that arrive during a sync
 * need the next one anyway, so they are written only then.
 * @source CommitLog.FlushRealTimeService, GroupCommitService
 */
export class LogFlusher {
  /** The log is synced up to this offset. */
  flushed = 0;
  /** storeTimestamp of a message known to be on the disk. */
  flushedTimestamp = 0;
  private running: Promise<void> | undefined;
  private lastThoroughMs = 0;
  private syncingSinceMs: number | undefined;
  private cancel: Cancel = () => {};

  /**
   * @param lastTimestamp storeTimestamp of the last message written
   * @param onFlushed after `flushed` has grown, or the log has failed
   */
  constructor(
    private readonly host: Pick<Host, 'timers' | 'clock'>,
    private readonly log: CommitLog,
    private readonly options: LogFlusherOptions,
    private readonly lastTimestamp: () => number,
    private readonly onFlushed: () => void,
  ) {}

  /** Duration of the sync in flight; 0 if there is none. */
  get syncingMs(): number {
    return this.syncingSinceMs === undefined ? 0 : this.host.clock.monotonicMs() - this.syncingSinceMs;
  }

  /** How long puts have waited for that sync. With ASYNC_FLUSH they do not wait. */
  get waitedMs(): number {
    return this.options.flushDiskType === 'SYNC_FLUSH' ? this.syncingMs : 0;
  }

  start(): void {
    this.lastThoroughMs = this.host.clock.monotonicMs();
    this.cancel = this.host.timers.every(this.options.flushIntervalCommitLog, () => this.tick());
  }

  /** Called after each write. */
  written(): void {
    const allowedBytes = this.options.flushDiskType === 'SYNC_FLUSH' ? 0 : EARLY_SYNC_BYTES;
    if (this.log.end - this.flushed > allowedBytes) void this.sync();
  }

  private tick(): void {
    const now = this.host.clock.monotonicMs();
    const thorough = now - this.lastThoroughMs >= this.options.flushCommitLogThoroughInterval;
    const unsynced = this.log.writtenEnd - this.flushed;
    if (unsynced === 0 || (!thorough && unsynced < LEAST_PAGES * PAGE_BYTES)) return;
    if (thorough) this.lastThoroughMs = now;
    void this.sync();
  }

  /** Joins the sync in flight: a concurrent one would find no dirty files and report durability too early. */
  private sync(): Promise<void> {
    this.running ??= this.syncOnce().finally(() => {
      this.running = undefined;
      if (this.log.failed === undefined) this.written();
    });
    return this.running;
  }

  private async syncOnce(): Promise<void> {
    if (this.log.failed !== undefined) return;
    const timestamp = this.lastTimestamp();
    const putsWait = this.options.flushDiskType === 'SYNC_FLUSH';
    this.syncingSinceMs = this.host.clock.monotonicMs();
    try {
      this.log.writePending();
      const target = this.log.writtenEnd;
      // The zeros pay off only where puts wait for each sync.
      if (putsWait) this.log.zeroFill.extend(target - this.flushed);
      this.log.holdsWrites = putsWait;
      await this.log.sync();
      // A truncation during the sync may have lowered the end.
      this.flushed = Math.max(this.flushed, Math.min(target, this.log.writtenEnd));
      this.flushedTimestamp = timestamp;
    } catch (cause) {
      this.log.fail('syncing the commit log failed', cause);
    } finally {
      this.syncingSinceMs = undefined;
      this.log.holdsWrites = false;
    }
    this.onFlushed();
  }

  /**
   * Syncs everything appended so far, within two syncs however many callers wait. Also resolves on failure; check
   * `log.failed`.
   */
  async flushNow(): Promise<void> {
    const target = this.log.end;
    if (this.running !== undefined) await this.running;
    if (this.flushed < Math.min(target, this.log.end)) await this.sync();
  }

  /** Resolves when no sync is in flight. */
  async whenIdle(): Promise<void> {
    while (this.running !== undefined) await this.running;
  }

  /** Called after a truncation, which does its own sync. */
  resetTo(offset: number, timestamp: number): void {
    this.flushed = Math.min(this.flushed, offset);
    this.flushedTimestamp = Math.min(this.flushedTimestamp, timestamp);
  }

  async stop(): Promise<void> {
    this.cancel();
    await this.whenIdle();
    await this.flushNow();
  }
}
