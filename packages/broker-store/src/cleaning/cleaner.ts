import { errorFields, textOf, type Host } from '@batonmq/host';
import { SharedTask, parentDirectory } from '@batonmq/host/internals';
import type { Checkpoint } from '../checkpoint';
import type { IndexService } from '../index-file/index-service';
import type { BackgroundReads } from '../loading/background-reads';
import type { CommitLog } from '../log/commit-log';
import { logDirectories, type ResolvedOptions } from '../options';
import type { BatchQueue } from '../queue/batch-queue';
import type { ConsumeQueue } from '../queue/consume-queue';
import type { QueueTable } from '../queue/queue-table';
import {
  cleaningModeOf,
  isDeleteHour,
  reservedHoursOf,
  verdictOf,
  type CleaningMode,
  type FileAge,
  type Verdict,
} from './clean-policy';
import { nextDiscarded } from './discarded-files';
import { DiskGauge } from './disk-gauge';
import { ExpiryClock } from './expiry-clock';
import { Fullness, fullnessOf } from './fullness';
import { SavingPass, keptDirectoryOf, type DueLog } from './log-saver';
import { UNKNOWN_NEEDS, type NeededLog, type OwedLog } from './owed-log';
import { RetentionHolds, type RetentionHold } from './retention-holds';
import { findUnexpiredStart, storeTimeAt } from './unexpired-start';

const HOUR_MS = 3_600_000;
/** A modification time further ahead than this comes from a wrong clock. */
const FUTURE_FILE_MS = 60_000;
/** An operator needs time to notice a loss, however short `fileReservedTime` is. */
const MIN_BACKUP_HOURS = 72;
/** By how many files the logs of replicas differ that delete for space, each at a time of its own. */
const USUAL_DIFFERENCE_FILES = 2;
/** A catch-up has ended when no bytes of a backlog have arrived for this long. */
const CATCH_UP_PAUSE_MS = 10_000;

export const STOPPED = 'the store is not running';
const STILL_OWED = 'it has messages that may be unread; they expire only if fileReservedTime is set';
const STILL_RESERVED = 'it may have messages of a topic whose reserve.time is longer';

const atLeast = (fullness: Fullness, least: Fullness): Fullness => (fullness > least ? fullness : least);

/** The store keeps running while a pass waits for the disk, so the pass asks again after each wait. */
export interface CleaningPorts {
  /** The log is retained from this offset: it is the only durable record of the queue offsets there. */
  neededFrom(): number;
  /** Called in the same tick as the deletion of a log file. */
  removed(): void;
}

/**
 * Why a pass runs. A `periodic` one is skipped while another is deleting files. The others ignore `deleteWhen`, and
 * `deleteFileBatchMax` for expired files. An `operator` also trusts the wall clock. For `copy`, see `BacklogCopy`.
 */
export type CleaningCause = 'periodic' | 'copy' | 'operator';

/** What a cleaning pass has done to the commit log. */
export interface CleaningResult {
  /** The number of commit log files, without queue and index files. */
  readonly deletedFiles: number;
  /** Why the oldest file is still there although it was due; undefined if nothing was left undone. */
  readonly obstacle?: string | undefined;
}

type FoundNeeds = NeededLog & { readonly hasMoved: boolean };

/**
 * Enforces retention by age and disk usage. Deletes commit log files first, then the queue and index files that refer
 * to them.
 * @source CleanCommitLogService
 */
export class Cleaner {
  /** Disk usage is above the warning threshold, so new messages are rejected. */
  diskFull = false;
  /** Disk usage as a fraction; -1 if unknown. */
  usedRatio = -1;
  /** Commit log files that were deleted despite a hold, to keep the disk from filling up. */
  heldFilesDeleted = 0;
  /** Unexpired commit log files that `cleanFileForciblyEnable=true` has deleted, whether or not they were consumed. */
  unexpiredFilesDeleted = 0;
  /** Awaited once by a pass that is about to delete unexpired files, whether or not they are consumed. */
  beforeForcedDeletion: (() => Promise<void>) | undefined;
  /** Without it, every unexpired record counts as owed, and no expired one. */
  owed: OwedLog | undefined;
  readonly holds: RetentionHolds;
  readonly expiryClock: ExpiryClock;
  private readonly gauge: DiskGauge;
  /** The last result of `findUnexpiredStart`. */
  private expiredBelow = 0;
  /** See `noteCatchUp`. The time is monotonic. */
  private catchUp = { masterStart: 0, lastMs: -Infinity };
  /** Monotonic: when the last pass ended, unless it has deleted a file and the next one may delete more. */
  private stuckSinceMs = -Infinity;
  private cleanedMin = 0;
  private emptyBelow = 0;
  /** The start of the log after the last pass. `log.min` moves before a deletion is durable. */
  private durableMin = 0;
  private isStopped = false;
  /** The deletion of log files that is in progress. */
  private removing: Promise<CleaningResult> | undefined;
  /** Apart from `removing`, so that the files of many queues do not delay the next log file. */
  private readonly dependents = new SharedTask(() => this.removeDependents());
  /** Start of the last file that was reported as held, so that each is reported once. */
  private reportedHeld = -1;

  constructor(
    private readonly host: Pick<Host, 'files' | 'clock' | 'timers' | 'log'>,
    private readonly options: ResolvedOptions,
    private readonly log: CommitLog,
    private readonly queues: QueueTable,
    private readonly index: IndexService | undefined,
    private readonly checkpoint: Checkpoint,
    private readonly reads: BackgroundReads,
  ) {
    this.holds = new RetentionHolds(host.timers, reads);
    this.gauge = new DiskGauge(host, options, log);
    this.expiryClock = new ExpiryClock(host.clock);
  }

  /** Where the first unexpired file begins. Until the first pass, all files count as unexpired. */
  get unexpiredStart(): number {
    return Math.max(this.expiredBelow, this.log.min);
  }

  /** Where the first file begins that is unexpired, or that is kept because it has an owed message. */
  get keptStart(): number {
    const owedFrom = this.keepsOwed ? (this.owed?.owedFrom ?? 0) : Infinity;
    if (owedFrom >= this.unexpiredStart) return this.unexpiredStart;
    return Math.max(this.log.series.startOf(owedFrom), this.log.min);
  }

  /** Up to a second old. It is `FULL` for as long as writes are rejected. */
  get fullness(): Fullness {
    return atLeast(this.gauge.recent(), this.diskFull ? Fullness.FULL : Fullness.ROOMY);
  }

  /** Whether the disk is too full even for the records that consuming causes. */
  isReserveUsedUp(): boolean {
    return this.diskFull && this.gauge.recent() === Fullness.EXHAUSTED;
  }

  /**
   * Whether a pass should not wait for its interval. If unread messages are kept, the space above the limit for sends
   * is all that consumers have, so producers must not use it up between two passes.
   */
  isPassUrgent(): boolean {
    const { options, host } = this;
    if (this.mode !== 'unowed') return false;
    const fullness = this.gauge.fullness();
    const isFull = fullness >= Fullness.FULL;
    const mayFindMore = host.clock.monotonicMs() - this.stuckSinceMs >= options.cleanResourceInterval;
    return isFull !== this.diskFull || (fullness >= Fullness.SHORT && mayFindMore && this.removing === undefined);
  }

  /** Call when a pass that has found nothing to delete might now find more. */
  retrySoon(): void {
    this.stuckSinceMs = -Infinity;
  }

  /** Whether the disk is above `diskMaxUsedSpaceRatio` now. */
  needsSpace(): boolean {
    return this.measure() >= Fullness.LOW;
  }

  /** See `MessageStore.findMissingFiles`. */
  async findMissingFiles(logStart: number): Promise<number | undefined> {
    const { log, options, reads } = this;
    if (log.min < 0 || logStart <= log.min) return undefined;
    const expiryMs = this.expiryClock.nowMs() - reservedHoursOf(options) * HOUR_MS;

    // The file before the first one would not have expired yet, so this log has lost files too. Unlike the count of
    // deletions, that still shows after a restart.
    const isShortened = log.min > 0 && (await reads.complete(() => storeTimeAt(log, log.min))) > expiryMs;
    // The other replica can be a whole pass ahead. That costs little if one more percent forces the same pass here.
    const deletesForSpace = this.mode !== 'never' && this.gauge.afterOnePercent() >= Fullness.SHORT;
    const toleratedFiles = Math.max(USUAL_DIFFERENCE_FILES, deletesForSpace ? options.deleteFileBatchMax : 0);
    if (isShortened && logStart - log.min <= toleratedFiles * log.fileSize) return undefined;

    const unexpiredStart = await findUnexpiredStart(log, expiryMs, () => this.isStopped);
    return Math.min(unexpiredStart ?? log.min, logStart);
  }

  /**
   * Call whenever a slave copies a part of a backlog. The records that hold an old file, such as pop checkpoints, may
   * still be ahead of the copy. So the files that the master has are kept meanwhile, unless cleaning is forced.
   * @param masterStart where the master's log began when the slave connected; 0 if that is unknown
   */
  noteCatchUp(masterStart: number): void {
    this.catchUp = { masterStart, lastMs: this.host.clock.monotonicMs() };
  }

  /** Runs one cleaning pass. */
  async run(ports: CleaningPorts, cause: CleaningCause): Promise<CleaningResult> {
    while (cause !== 'periodic' && this.removing !== undefined) await this.removing;
    if (this.removing !== undefined || this.isStopped) {
      this.setDiskFull(this.measure() >= Fullness.FULL);
      return { deletedFiles: 0, obstacle: this.isStopped ? STOPPED : undefined };
    }

    const nowMs = cause === 'operator' ? this.host.clock.wallMs() : this.expiryClock.nowMs();
    const expiryMs = nowMs - reservedHoursOf(this.options) * HOUR_MS;
    const isTime = cause !== 'periodic' || isDeleteHour(this.options.deleteWhen, new Date(nowMs).getHours());
    const isWanted = isTime || this.needsSpace();
    let result: CleaningResult = { deletedFiles: 0 };
    const saving = new SavingPass(this.owed?.saver);
    if (isWanted || this.log.min < this.emptyBelow) {
      // Backups go first, so that they never cost a file of the log. A copy may run before the clock is set.
      this.removing = this.removeBackups(cause === 'copy' ? -Infinity : nowMs)
        // What is needed can depend on which files have expired.
        .then(() => this.updateUnexpiredStart(expiryMs))
        .then(() => this.removeLogFiles(ports, isWanted ? expiryMs : -Infinity, cause, saving))
        .then((removed) => this.shrinkKeptFiles(removed, saving))
        .finally(() => {
          this.removing = undefined;
        });
      result = await this.removing;
    }

    // Writes are rejected only if the deletions have not made room.
    const fullness = this.measure();
    this.setDiskFull(fullness >= Fullness.FULL);
    const isStuck = result.deletedFiles === 0 && !saving.hasFreed && fullness >= Fullness.SHORT;
    this.stuckSinceMs = isStuck ? this.host.clock.monotonicMs() : -Infinity;
    this.durableMin = this.log.min;
    await this.dependents.run();
    await this.updateUnexpiredStart(expiryMs);
    return result;
  }

  /** Ends the pass in progress as soon as its last deletion is durable. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.removing;
    await this.dependents.whenIdle();
  }

  /**
   * Makes the next passes delete the files below `offset`, whatever their age and holds, because they have no content.
   */
  expireBelow(offset: number): void {
    this.emptyBelow = offset;
  }

  private get mode(): CleaningMode {
    return cleaningModeOf(this.options);
  }

  /** Whether owed messages outlive the default retention. */
  private get keepsOwed(): boolean {
    return this.options.fileReservedTime === undefined && this.owed !== undefined;
  }

  /**
   * RocketMQ accepts writes again only below `diskSpaceCleanForciblyRatio`. That never happens if other programs keep
   * the disk above it, so by default the limit for rejecting applies in both directions.
   */
  private measure(): Fullness {
    this.usedRatio = this.gauge.used();
    const fullness = this.gauge.fullness();
    const staysFull = this.diskFull && this.mode !== 'unowed' && fullness >= Fullness.NEEDED;
    return staysFull ? atLeast(fullness, Fullness.FULL) : fullness;
  }

  private async updateUnexpiredStart(expiryMs: number): Promise<void> {
    if (this.isStopped) return;
    try {
      this.expiredBelow = (await findUnexpiredStart(this.log, expiryMs, () => this.isStopped)) ?? 0;
    } catch (error) {
      if (!this.isStopped) this.host.log.warn({ ...errorFields(error) }, 'cannot read the age of the commit log files');
    }
  }

  private setDiskFull(isFull: boolean): void {
    if (isFull === this.diskFull) return;
    this.diskFull = isFull;
    this.host.log.warn(
      { used: this.usedRatio },
      isFull ? 'the disk is full; rejecting writes' : 'disk space available; accepting writes',
    );
  }

  /** Deletes what a slave set aside when it started over, once that is old or its volume needs the space. */
  private async removeBackups(nowMs: number): Promise<void> {
    const { options } = this;
    const { files, log } = this.host;
    const expiryMs = nowMs - Math.max(MIN_BACKUP_HOURS, reservedHoursOf(options)) * HOUR_MS;
    try {
      for (const directory of [
        ...logDirectories(options.storePathCommitLog),
        `${options.storePathRootDir}/compaction`,
        keptDirectoryOf(options),
      ]) {
        const isDue = (madeMs: number): boolean =>
          madeMs <= expiryMs ||
          this.log.isOutOfSpace ||
          fullnessOf(files.diskUsage(directory), options) >= Fullness.SHORT;
        const next = (): string | undefined => (this.isStopped ? undefined : nextDiscarded(files, directory, isDue));
        for (let path = next(); path !== undefined; path = next()) {
          files.removeTree(path);
          log.warn({ path }, 'deleted a backup from before this replica started over');
          await files.syncDirs([parentDirectory(path)]);
        }
      }
    } catch (error) {
      log.warn({ ...errorFields(error) }, 'removing backups failed');
    }
  }

  /** Deletes files oldest first, stopping at the first one to retain. The newest file is always retained. */
  private async removeLogFiles(
    ports: CleaningPorts,
    expiryMs: number,
    cause: CleaningCause,
    saving: SavingPass,
  ): Promise<CleaningResult> {
    const { log, options, mode } = this;
    const isForced = mode === 'forced' && this.measure() >= Fullness.SHORT;
    const { masterStart, lastMs } = this.catchUp;
    const hasJustCopied = this.host.clock.monotonicMs() - lastMs < CATCH_UP_PAUSE_MS;
    const isCatchingUp = cause === 'copy' || (cause === 'periodic' && hasJustCopied);
    let deletedFiles = 0;
    /** A pass that has begun to delete early completes its batch, although the first files may have made room. */
    let isEarly = false;
    let hasWarned = false;
    let needs: FoundNeeds | undefined;
    try {
      while (log.series.starts.length > 1) {
        if (this.isStopped) return { deletedFiles, obstacle: STOPPED };
        const end = log.min + log.fileSize;
        const hasContent = log.min >= this.emptyBelow;
        const age = hasContent ? this.ageOfOldest(expiryMs) : 'expired';
        const isYoung = age === 'young';
        const fullness = this.measure();
        const isShort = isEarly || fullness >= Fullness.SHORT;
        const verdict = verdictOf(age, mode, isShort ? atLeast(fullness, Fullness.SHORT) : fullness);
        if (verdict === 'keep') break;
        if (deletedFiles >= options.deleteFileBatchMax && (isYoung || cause === 'periodic')) break;
        const isKeptForNow = isCatchingUp && hasContent && (isYoung || log.min >= masterStart);
        if (isKeptForNow && fullness < Fullness.SHORT) break;
        if (hasContent && end > ports.neededFrom()) {
          return { deletedFiles, obstacle: 'its messages are not in synced consume queues yet' };
        }

        // Each of these steps waits, so the file is judged again afterwards.
        if (isYoung && verdict === 'delete' && !hasWarned) {
          hasWarned = true;
          await this.beforeForcedDeletion?.();
          continue;
        }
        const isSaved = end <= saving.kept.below;
        const save = (): Promise<boolean> => saving.ask(log.min, this.dueLog(verdict, isShort, deletedFiles));
        const mayStillMove = mode === 'unowed' && isShort && !isSaved && needs?.hasMoved !== true;
        // Which owed messages must go for space is then the saver's decision, even if it cannot decide now.
        const waitsForSaver = age === 'savable' && mode !== 'forced' && !this.gauge.isWithoutSpace();
        if (!isSaved && (verdict === 'if-unneeded' || verdict === 'if-unowed' || waitsForSaver)) {
          if (needs === undefined || mayStillMove) {
            needs = await this.findNeeds(mayStillMove ? Math.max(1, options.deleteFileBatchMax - deletedFiles) : 0);
            continue;
          }
          const keptFrom = verdict === 'if-unneeded' ? needs.neededFrom : needs.owedFrom;
          if (end > needs.neededFrom && (await save())) continue;
          if (end > keptFrom) return isYoung ? { deletedFiles } : { deletedFiles, obstacle: STILL_OWED };
        } else if (!isSaved && hasContent) {
          const hasReserved = this.owed?.saver?.hasReserved === true;
          if ((hasReserved || verdict === 'for-space') && (await save())) continue;
          if (hasReserved) return { deletedFiles, obstacle: STILL_RESERVED };
        }

        const mayLose = verdict !== 'delete' && (isSaved ? saving.kept.mayLose : end > (needs?.neededFrom ?? 0));
        const reportLoss = mayLose ? await this.owed?.beforeLoss(end) : undefined;
        const obstacle = await this.removeUnlessHeld(ports, isYoung, isForced || (isYoung && verdict === 'delete'));
        if (obstacle !== undefined && mayStillMove) {
          // What holds an expired file can perhaps be appended again.
          needs = await this.findNeeds(options.deleteFileBatchMax);
          continue;
        }
        if (obstacle !== undefined && !isSaved && (await save())) continue;
        // An unexpired file is due only if its deletion is forced.
        if (obstacle !== undefined) {
          return isYoung && verdict !== 'delete' ? { deletedFiles } : { deletedFiles, obstacle };
        }

        reportLoss?.();
        if (mayLose) needs = undefined;
        isEarly ||= isYoung;
        deletedFiles++;
      }
      return { deletedFiles };
    } catch (error) {
      if (!this.isStopped) this.host.log.error({ ...errorFields(error) }, 'removing commit log files failed');
      return { deletedFiles, obstacle: textOf(error) };
    }
  }

  private ageOfOldest(expiryMs: number): FileAge {
    if (this.oldestFileMs() > expiryMs) return 'young';
    if (!this.keepsOwed) return 'expired';
    return this.owed?.saver?.isOn === true ? 'savable' : 'old';
  }

  private dueLog(verdict: Verdict, isShort: boolean, deletedFiles: number): DueLog {
    const { log, options } = this;
    const lastStart = log.series.startOf(log.end - 1);
    const expiredEnd = Math.max(this.unexpiredStart, log.min + log.fileSize);
    const dueOffset = isShort && this.mode !== 'never' ? lastStart : Math.min(lastStart, expiredEnd);
    const wantedFiles = Math.max(1, options.deleteFileBatchMax - deletedFiles);
    return { wantedOffset: Math.min(dueOffset, log.min + wantedFiles * log.fileSize), dueOffset, verdict };
  }

  /** The kept files may be what fills the disk. */
  private async shrinkKeptFiles(removed: CleaningResult, saving: SavingPass): Promise<CleaningResult> {
    const { log } = this;
    const isStuck = removed.deletedFiles === 0 && !saving.hasAsked && !this.isStopped;
    if (isStuck && this.owed?.saver?.hasFiles === true && this.measure() >= Fullness.SHORT) {
      await saving.ask(log.min, { ...this.dueLog('keep', true, 0), wantedOffset: log.min });
    }
    return removed;
  }

  /** @param wantedFiles out of so many of the oldest files, a few records may be moved first */
  private async findNeeds(wantedFiles: number): Promise<FoundNeeds> {
    const { log } = this;
    const wantedOffset = Math.min(log.min + wantedFiles * log.fileSize, log.series.starts.at(-1) ?? 0);
    const needs = await this.owed?.releaseBelow(wantedFiles === 0 ? 0 : wantedOffset);
    return { ...(needs ?? UNKNOWN_NEEDS), hasMoved: wantedFiles > 0 };
  }

  /** @returns why the oldest file was kept @throws HostError, StoreError */
  private async removeUnlessHeld(
    ports: CleaningPorts,
    isUnexpired: boolean,
    wasForced: boolean,
  ): Promise<string | undefined> {
    const { log } = this;
    const start = log.min;
    const end = start + log.fileSize;
    const path = log.series.path(start);
    const isForced = (): boolean => wasForced || (this.mode === 'forced' && this.gauge.recent() >= Fullness.SHORT);

    const holds = await this.holds.findBelow(end, isForced);
    if (start >= this.emptyBelow && this.isHeld(start, holds, isForced())) {
      return `it is still needed for ${holds.map(({ name }) => name).join(', ')}`;
    }
    if (!(await this.removeOldest(ports, end, holds, isForced))) return 'it came into use meanwhile; try again';
    this.reportRemoval(path, isUnexpired && wasForced);
    return undefined;
  }

  /**
   * When the oldest file was last written. If that lies in the future, the clock was ahead then, and the file would
   * stop retention until that time. It is not newer than any later file, so the next plausible time applies.
   */
  private oldestFileMs(): number {
    const { log, host } = this;
    const nowMs = host.clock.wallMs();
    for (const start of log.series.starts) {
      // A file that was created in advance can be older than its predecessor's last record.
      if (start > log.min && start >= log.end) break;
      const modifiedMs = host.files.stat(log.series.path(start))?.modifiedMs ?? 0;
      if (modifiedMs <= nowMs + FUTURE_FILE_MS) return modifiedMs;
    }
    return Infinity;
  }

  private reportRemoval(path: string, mayBeUnread: boolean): void {
    if (!mayBeUnread) return this.host.log.info({ path }, 'commit log file removed');
    this.unexpiredFilesDeleted++;
    this.host.log.warn(
      { path, used: this.usedRatio },
      'commit log file removed before it expired, because the disk is above diskSpaceCleanForciblyRatio',
    );
  }

  /**
   * @param end where the file ends
   * @param overridden the holds on the file that do not keep it
   * @returns false if the file has become needed again meanwhile
   * @throws HostError
   */
  private async removeOldest(
    ports: CleaningPorts,
    end: number,
    overridden: readonly RetentionHold[],
    isForced: () => boolean,
  ): Promise<boolean> {
    const { log, holds } = this;
    await this.findQueueStarts(end);
    if (log.min + log.fileSize !== end || this.isStopped) return false;
    // The holds are asked again below, where they must not be interrupted.
    await holds.findBelow(end, isForced);
    // The next file must be durable first, or a power loss could leave no log at all.
    await Promise.all([this.recordExpiry(end), log.series.syncDirectories().catch(() => {})]);
    if (log.min + log.fileSize !== end || log.series.starts.length < 2 || log.series.hasProvisional) return false;
    const isNeeded = end > ports.neededFrom() || holds.below(end, isForced()).length > overridden.length;
    if (isNeeded && log.min >= this.emptyBelow) return false;
    const durable = log.removeOldestFile();
    try {
      ports.removed();
      this.queues.correctMin(log.min);
    } finally {
      await durable;
    }
    return true;
  }

  /**
   * Searches all queues for their first message from `logStart` on, in the background. Each queue remembers the result,
   * so all minimum offsets can move in the same tick as the start of the log, without a read.
   */
  private async findQueueStarts(logStart: number): Promise<void> {
    const { queues, reads } = this;
    // An unreadable queue must not keep a full disk from being cleaned. `correctMin` reports it after the deletion.
    await reads.forEachInBackground(queues.all(), (queue) => queue.findMin(logStart, queues.unitView)).catch(() => {});
  }

  /** Tells the next start that the file is not missing. A failure must not keep a full disk from being cleaned. */
  private async recordExpiry(logStart: number): Promise<void> {
    try {
      await this.checkpoint.raiseLogStart(logStart);
    } catch (error) {
      this.host.log.warn({ ...errorFields(error) }, 'writing the checkpoint failed');
    }
  }

  /** Whether a retention hold keeps the file that begins at `start`. The disk is measured again for each held file. */
  private isHeld(start: number, holds: readonly RetentionHold[], isForced: boolean): boolean {
    if (holds.length === 0) return false;
    const fields = { path: this.log.series.path(start), heldBy: holds.map(({ name }) => name) };
    const yields = (hold: RetentionHold): boolean =>
      (hold.yieldsToFullDisk === true && (isForced || hold.isForCopy === true)) ||
      this.isGivenUp(hold, start + this.log.fileSize);
    if (holds.every(yields) && this.measure() >= Fullness.NEARLY_FULL) {
      this.heldFilesDeleted++;
      if (holds.every((hold) => hold.isForCopy)) {
        this.host.log.warn(fields, 'disk full; deleting a commit log file that a replica has not copied yet');
      } else {
        this.host.log.error(fields, 'disk full; deleting a commit log file with pending messages');
      }
      return false;
    }
    if (this.reportedHeld !== start) this.host.log.info(fields, 'commit log file is still needed; deletion postponed');
    this.reportedHeld = start;
    return true;
  }

  private isGivenUp({ name }: RetentionHold, end: number): boolean {
    return end <= (this.owed?.givenUpBelow(name) ?? 0);
  }

  private async removeDependents(): Promise<void> {
    const min = Math.min(this.durableMin, this.log.min);
    if (min <= this.cleanedMin || this.isStopped) return;
    this.cleanedMin = min;
    try {
      const { queues } = this;
      const expired: (ConsumeQueue | BatchQueue)[] = [];
      this.index?.removeExpired(min);
      await this.reads.forEachInBackground(queues.all(), (queue) => {
        queue.correctMin(this.log.min, queues.unitView);
        if (queue.hasExpiredFile(min, queues.unitView)) expired.push(queue);
      });
      for (const queue of expired) if (!this.isStopped) await queues.removeExpired(queue, min);
    } catch (error) {
      if (!this.isStopped) {
        this.host.log.error({ ...errorFields(error) }, 'removing expired queue and index files failed');
      }
    }
  }
}
