import { type Host, textOf } from '@batonmq/host';
import type { DiskUsage } from '@batonmq/host/internals';
import type { Checkpoint } from '../checkpoint';
import type { IndexService } from '../index-file/index-service';
import type { CommitLog } from '../log/commit-log';
import { logDirectories, type ResolvedOptions } from '../options';
import type { QueueTable } from '../queue/queue-table';
import { type CleanDecision, decideByUse, effectiveRatio, isDeleteHour, usedRatio } from './clean-policy';
import { ExpiryClock } from './expiry-clock';
import { RetentionHolds } from './retention-holds';

const HOUR_MS = 3_600_000;

/**
 * Enforces retention by age and disk usage. Deletes commit log files first, then the queue and index files that refer
 * to them.
 * @source CleanCommitLogService
 */
export class Cleaner {
  /** Disk usage is above the warning threshold, so writes are rejected. */
  diskFull = false;
  /** Disk usage as a fraction; -1 if unknown. */
  usedRatio = -1;
  /** Commit log files that were deleted despite a hold, to keep the disk from filling up. */
  heldFilesDeleted = 0;
  readonly holds = new RetentionHolds();
  private readonly expiryClock: ExpiryClock;
  private cleanedMin = 0;
  private emptyBelow = 0;
  /** Start of the last file that was reported as held, so that each is reported once. */
  private reportedHeld = -1;

  constructor(
    private readonly host: Pick<Host, 'files' | 'clock' | 'log'>,
    private readonly options: ResolvedOptions,
    private readonly log: CommitLog,
    private readonly queues: QueueTable,
    private readonly index: IndexService | undefined,
    private readonly checkpoint: Checkpoint,
  ) {
    this.expiryClock = new ExpiryClock(host.clock);
  }

  /**
   * Runs one cleaning pass.
   * @param neededFrom the log is retained from this offset: it is the only durable record of the queue offsets there
   * @param atAnyHour for an operator's request: ignore `deleteWhen`, and trust the wall clock
   * @returns whether any commit log file was deleted
   */
  run(neededFrom: number, atAnyHour: boolean): boolean {
    const decision = this.decide();
    const nowMs = atAnyHour ? this.host.clock.wallMs() : this.expiryClock.nowMs();
    const hour = new Date(nowMs).getHours();
    const isTime = atAnyHour || isDeleteHour(this.options.deleteWhen, hour);
    const wanted = isTime || decision.atAnyHour || decision.immediately;
    const isForced = decision.immediately && this.options.cleanFileForciblyEnable;
    const removed = this.removeLogFiles(wanted ? neededFrom : 0, nowMs, isForced);
    this.removeDependents();
    // Writes are rejected only if the deletions have not made room.
    this.setDiskFull((removed > 0 ? this.decide() : decision).diskFull);
    return removed > 0;
  }

  /** Makes the next passes delete the files below `offset`, whatever their age and holds, because they have no content. */
  expireBelow(offset: number): void {
    this.emptyBelow = offset;
  }

  private decide(): CleanDecision {
    this.usedRatio = this.measure(usedRatio);
    const ratio = this.measure((usage) => effectiveRatio(usage, this.options.diskSpaceSufficientBytes));
    return decideByUse(ratio, this.options, this.diskFull);
  }

  private setDiskFull(isFull: boolean): void {
    if (isFull === this.diskFull) return;
    this.diskFull = isFull;
    this.host.log.warn(
      { used: this.usedRatio },
      isFull ? 'the disk is full; rejecting writes' : 'disk space available; accepting writes',
    );
  }

  /**
   * The higher of two ratios: that of the store's root, and that of the emptiest log directory, because the log can grow
   * while any directory has space. -1 if unknown.
   */
  private measure(ratioOf: (usage: DiskUsage) => number): number {
    const { files } = this.host;
    const useOf = (directory: string): number => ratioOf(files.diskUsage(directory));
    try {
      const logs = logDirectories(this.options.storePathCommitLog).filter((one) => files.stat(one) !== undefined);
      return Math.max(useOf(this.options.storePathRootDir), logs.length === 0 ? -1 : Math.min(...logs.map(useOf)));
    } catch {
      return -1;
    }
  }

  /** Deletes files oldest first, stopping at the first one to retain. The newest file is always retained. */
  private removeLogFiles(neededFrom: number, nowMs: number, immediately: boolean): number {
    const { log, options } = this;
    const expiry = nowMs - options.fileReservedTime * HOUR_MS;
    let count = 0;
    try {
      while (count < options.deleteFileBatchMax && log.series.starts.length > 1) {
        const first = log.series.first as number;
        const path = log.series.path(first);
        if (first >= this.emptyBelow) {
          if (first + log.fileSize > neededFrom) break;
          const modifiedMs = this.host.files.stat(path)?.modifiedMs ?? 0;
          if (!immediately && modifiedMs > expiry) break;
          if (this.isHeld(first, immediately)) break;
        }
        this.recordExpiry(first + log.fileSize);
        log.removeOldestFile();
        this.host.log.info({ path, immediately }, 'commit log file removed');
        count++;
      }
    } catch (error) {
      this.host.log.error({ error: textOf(error) }, 'removing commit log files failed');
    }
    return count;
  }

  /** Tells the next start that the file is not missing. A failure must not keep a full disk from being cleaned. */
  private recordExpiry(logStart: number): void {
    try {
      this.checkpoint.raiseLogStart(logStart);
    } catch (error) {
      this.host.log.warn({ error: textOf(error) }, 'writing the checkpoint failed');
    }
  }

  /** Whether a retention hold keeps the file that begins at `start`. The disk is measured anew for each held file. */
  private isHeld(start: number, isForced: boolean): boolean {
    const holds = this.holds.below(start + this.log.fileSize, isForced);
    if (holds.length === 0) return false;
    const fields = { path: this.log.series.path(start), heldBy: holds.map(({ name }) => name) };
    if (isForced && holds.every((hold) => hold.yieldsToFullDisk) && this.decide().nearlyFull) {
      this.heldFilesDeleted++;
      if (holds.every((hold) => hold.isForCopy))
        this.host.log.warn(fields, 'disk full; deleting a commit log file that a replica has not copied yet');
      else this.host.log.error(fields, 'disk full; deleting a commit log file with pending messages');
      return false;
    }
    if (this.reportedHeld !== start) this.host.log.info(fields, 'commit log file is still needed; deletion postponed');
    this.reportedHeld = start;
    return true;
  }

  private removeDependents(): void {
    const min = this.log.min;
    if (min <= this.cleanedMin) return;
    this.cleanedMin = min;
    this.queues.removeExpired(min);
    this.index?.removeExpired(min);
  }
}
