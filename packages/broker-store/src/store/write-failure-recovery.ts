import { codeOf, errorFields, textOf } from '@batonmq/host';
import { CheckedFile } from '@batonmq/host/internals';
import { LogRepair } from '../log/log-repair';
import type { PutService } from '../put/put-service';
import type { ReplicaLog } from '../replica-log';
import type { StoreComponents } from './store-components';
import type { StoreState } from './store-state';
import type { TickScheduler } from './tick-scheduler';

/**
 * Restores the store after a commit log write or sync failure, retrying until the disk recovers. Puts are rejected in
 * the meantime, and pending ones have already failed.
 */
export class WriteFailureRecovery {
  private readonly repair: LogRepair;
  private readonly marker: CheckedFile<number>;
  private running: Promise<void> | undefined;
  private noted = false;
  private unrecoverable = false;

  constructor(
    private readonly deps: StoreComponents,
    private readonly state: StoreState,
    private readonly tickScheduler: TickScheduler,
    private readonly putService: PutService,
    private readonly log: ReplicaLog,
    /** Called before the offsets of discarded appends are reused. */
    private readonly onDiscarded: (logEnd: number) => void,
  ) {
    const { host, commitLog, check, options } = deps;
    this.repair = new LogRepair(host.files, commitLog, check);
    this.marker = new CheckedFile(host, `${options.storePathRootDir}/unsynced`, 'unsynced');
  }

  /** Resolves when the repair in progress, if any, has finished. */
  async whenIdle(): Promise<void> {
    await this.running;
  }

  /**
   * Writes the `unsynced` marker, so that the next process repairs the log if this one exits first. The marker needs no
   * sync: it describes the page cache and is only relevant until a reboot.
   */
  writeFailureMarker(): void {
    const { host } = this.deps;
    if (this.noted) return;
    this.noted = true;
    try {
      const file = host.files.open(this.marker.path, 'create');
      const text = this.marker.encode(this.putService.flusher.flushed);
      file.truncateSync(0);
      file.writeSync(text, 0, text.length, 0);
      file.close();
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'failed to write the sync failure marker; do not kill this process');
    }
  }

  /** Start of the data that the previous process failed to sync; undefined if there is no marker. */
  unsyncedFrom(): number | undefined {
    const from = this.marker.read();
    if (from === 'missing') return undefined;
    return from === 'damaged' ? 0 : from;
  }

  /** Rewrites the data that the previous process failed to sync. @throws HostError, StoreError */
  async afterRecovery(): Promise<void> {
    const from = this.unsyncedFrom();
    if (from === undefined) return;
    const { commitLog, host } = this.deps;
    const begin = Math.max(Math.min(from, commitLog.writtenEnd), commitLog.min);
    await this.repair.run(begin);
    host.files.remove(this.marker.path);
    host.log.warn({ from }, 'rewrote and synced log data that the previous process failed to sync');
  }

  /** Starts a repair if the log has failed and none is in progress. */
  tick(): void {
    if (this.unrecoverable || this.state.phase !== 'started' || this.state.truncating) return;
    if (this.deps.commitLog.failed === undefined) return this.deps.commitLog.retryCreation();
    this.running ??= this.tryRecover().finally(() => {
      this.running = undefined;
    });
  }

  private async tryRecover(): Promise<void> {
    const { commitLog, host } = this.deps;
    const { flusher } = this.putService;
    const log = host.log;
    this.state.truncating = true;
    try {
      await flusher.whenIdle();
      await this.repair.run(flusher.flushed);
      commitLog.clearFailure();
      flusher.flushed = commitLog.writtenEnd;
      if (commitLog.hasDiscarded) this.deps.table.limitDeletions(commitLog.end);
      this.log.rebuildQueueOffsets();
      if (commitLog.hasDiscarded) this.onDiscarded(commitLog.end);
      if (this.noted) host.files.remove(this.marker.path);
      this.noted = false;
      log.warn({ end: commitLog.writtenEnd }, 'commit log is writable again; accepting messages');
    } catch (error) {
      this.unrecoverable = codeOf(error) === 'STORE_CORRUPT';
      if (this.unrecoverable) {
        log.error({ ...errorFields(error) }, 'the log cannot be repaired while running: restart the store');
      } else {
        log.debug({ error: textOf(error) }, 'commit log is still not writable; retrying');
      }
    } finally {
      this.state.truncating = false;
      this.tickScheduler.schedule();
    }
  }
}
