import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Host } from '@batonmq/host';
import { runInTicks } from '@batonmq/host/internals';
import type { LogApplier } from './log-applier';
import { SnapshotFile, type LogPoint, type SavedState } from './snapshot-file';
import type { StateMachine } from './state-machine';

const BYTES_PER_ROUND = 1 << 20;
/** A restart replays this many records, or this much of the log, in about a second. */
const MAX_REPLAYED_RECORDS = 40_000;
const MAX_REPLAYED_BYTES = 512 << 20;

export interface SnapshotsDeps {
  readonly host: Pick<Host, 'files' | 'checksums' | 'timers' | 'log'>;
  readonly store: MessageStore;
  /** Where snapshots are kept. */
  readonly directory: string;
  /** The epoch of the master that wrote a commit log offset; 0 if unknown. */
  epochAt(offset: number): number;
}

/**
 * Saves and loads the snapshot of one state machine. Methods throw HostError.
 *
 * Invariant: every record that a saved snapshot reflects was synced, and has not been truncated. A snapshot that broke
 * this rule could mark messages as delivered whose copies are not in the log. So the log is synced before a snapshot is
 * saved, the snapshot is removed before a truncation that affects it, and `load` compares it with the log.
 *
 * A restart continues from the saved snapshot, not from the state in memory. Retention must therefore keep the records
 * that the saved snapshot still needs; see `neededFrom`.
 */
export class Snapshots<Progress, Snapshot> {
  private readonly file: SnapshotFile<Progress, Snapshot>;
  /** The saved snapshot reflects the log below this offset. A truncation to a lower offset must remove the snapshot. */
  private savedUpTo = 0;
  /**
   * The lowest commit log offset that a restart from the saved snapshot would read. Undefined if the state has not
   * changed since the last save began.
   */
  private unsavedFrom: number | undefined;
  /** The value of `unsavedFrom` when the save in progress began. It applies until the new snapshot is durable. */
  private savingFrom = Infinity;
  private saving: Promise<void> | undefined;
  /** Changes whenever the state is replaced, which abandons a save in progress. */
  private generation = 0;
  private rounds = 0;
  /** The changes since a save was last due, and the commit log offsets of the first and the last. */
  private replay = { records: 0, from: 0, to: 0 };

  constructor(
    private readonly deps: SnapshotsDeps,
    private readonly machine: StateMachine<Progress, Snapshot>,
    private readonly applier: LogApplier<Progress, Snapshot>,
  ) {
    this.file = new SnapshotFile(deps.host, `${deps.directory}/${machine.name}.snapshot`);
  }

  /**
   * The commit log offset from which retention must keep the log for a restart. The state in memory may have finished
   * with those records, while the saved snapshot has not.
   */
  get neededFrom(): number {
    return Math.min(this.unsavedFrom ?? Infinity, this.savingFrom);
  }

  /** Call before the state changes because of the log at `offset`. */
  beforeChange(offset: number): void {
    if (this.replay.records++ === 0) this.replay.from = offset;
    this.replay.to = offset;
    this.unsavedFrom ??= Math.min(offset, this.machine.neededFrom?.(this.applier.progress) ?? Infinity);
  }

  /** Call before the log is truncated to an offset that the state depends on. */
  invalidateAbove(offset: number): void {
    this.generation++;
    if (this.savedUpTo > offset) this.discard();
  }

  /** Durably removes the snapshot, at a start or a truncation. */
  discard(): void {
    this.generation++;
    this.file.removeBlocking();
    this.savedUpTo = 0;
  }

  /** Like `discard`, without blocking. It also withdraws the export, so the next `load` need not wait for the disk. */
  async discardInBackground(): Promise<void> {
    this.generation++;
    while (this.saving !== undefined) await this.saving.catch(() => {});
    await this.file.remove();
    this.savedUpTo = 0;
    await this.machine.java?.withdrawExport?.();
  }

  /**
   * Restores the state from the snapshot, if the snapshot is intact and matches the log. Otherwise rebuilds the state.
   */
  load(): void {
    const { applier, file } = this;
    this.deps.host.files.checkWritable?.(this.deps.directory);
    this.generation++;
    const problem = this.restore();
    if (problem !== undefined) {
      if (problem !== 'missing') {
        this.deps.host.log.warn({ path: file.path, reason: problem }, 'snapshot discarded; rebuilding from the log');
      }
      this.discard();
      applier.rebuild();
    }
    // Mark the state as unsaved. The previous process may have ended between saving the snapshot and exporting
    // RocketMQ's files, and the next save writes those files again.
    this.unsavedFrom = applier.dependsOn > 0 ? 0 : undefined;
  }

  /** Saves the state if it has changed, after any save in progress. */
  async save(): Promise<void> {
    while (this.saving !== undefined) await this.saving.catch(() => {});
    if (this.unsavedFrom === undefined) return;
    this.savingFrom = this.unsavedFrom;
    this.unsavedFrom = undefined;
    try {
      this.saving = this.write();
      await this.saving;
    } catch (error) {
      this.unsavedFrom = this.neededFrom;
      throw error;
    } finally {
      this.savingFrom = Infinity;
      this.saving = undefined;
    }
  }

  /**
   * Whether to save in this round of checkpoints. No save is due while another one runs, so saves do not pile up on a
   * slow disk. A large snapshot waits one round per `BYTES_PER_ROUND`, unless a restart would have too much to replay.
   */
  isDue(): boolean {
    const { records, from, to } = this.replay;
    const isReplayShort = records < MAX_REPLAYED_RECORDS && to - from < MAX_REPLAYED_BYTES;
    if (this.saving !== undefined || (++this.rounds * BYTES_PER_ROUND < this.file.bytes && isReplayShort)) return false;
    this.replay = { records: 0, from: 0, to: 0 };
    this.rounds = 0;
    return true;
  }

  private async write(): Promise<void> {
    const { machine, applier, generation } = this;
    const { appliedTo, progress, progressAt, isImported, lastRecord, dependsOn } = applier;
    const snapshot = machine.snapshot?.();
    const point = lastRecord === undefined ? undefined : this.pointAt(lastRecord);
    const digestSteps = applier.digestInSteps(snapshot);
    const exportToJava = machine.java?.prepareExport(progress, applier.appliedOffset);

    // Only the copies above must be made in one tick. Their encoding takes much longer, and is done in slices.
    await machine.files?.sync();
    await this.syncLog(dependsOn);
    const digest = await runInTicks(this.deps.host.timers, digestSteps);
    const replace = await this.file.stage({ point, appliedTo, progress, progressAt, isImported, digest, snapshot });
    if (generation !== this.generation) return;
    // Raise the bound before the rename. Until the rename is durable, a restart may find either version, so a
    // truncation that affects either one must remove the file.
    this.savedUpTo = Math.max(this.savedUpTo, dependsOn);
    await replace();
    if (generation === this.generation) await exportToJava?.();
  }

  /**
   * Syncs the log up to `end`, before a snapshot that reflects it is saved. Otherwise a power loss could leave a
   * snapshot that is ahead of the log. The next start would reject that snapshot, and retention may by then have
   * deleted the records that a rebuild needs.
   */
  private async syncLog(end: number): Promise<void> {
    const { store } = this.deps;
    if (store.status().flushedOffset < end) await store.log.sync();
  }

  /** @returns why the snapshot cannot be used */
  private restore(): string | undefined {
    try {
      const saved = this.file.read();
      if (typeof saved === 'string') return saved;
      if (!this.isTrueOfLog(saved)) return 'the log does not have the records that it reflects';
      this.savedUpTo = Math.max(saved.appliedTo, saved.progressAt);
      this.applier.restore(saved);
      return undefined;
    } catch (error) {
      // Rebuilding also replaces files that cannot be read.
      return textOf(error);
    }
  }

  /**
   * Whether the log still has the records that the snapshot reflects. Comparing lengths is not enough: the log may have
   * been truncated and have grown again, for example under a Java broker. So the last reflected record is compared too.
   */
  private isTrueOfLog({ point, appliedTo, progressAt }: SavedState<Progress, Snapshot>): boolean {
    const { log } = this.deps.store;
    if (Math.max(appliedTo, progressAt) > log.maxOffset()) return false;
    if (point === undefined || point.offset < log.minOffset()) return true;
    const found = this.pointAt(point.offset);
    return found?.checksum === point.checksum && (found.epoch === point.epoch || found.epoch * point.epoch === 0);
  }

  private pointAt(offset: number): LogPoint | undefined {
    const { store, host } = this.deps;
    const record = store.recordAtTrustedOffset(offset);
    return record && { offset, epoch: this.deps.epochAt(offset), checksum: host.checksums.crc32(record) };
  }
}
