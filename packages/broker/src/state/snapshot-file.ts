import type { Host } from '@batonmq/host';
import { CheckedFile, parentDirectory, yieldToEventLoop } from '@batonmq/host/internals';

/** Identifies a record, and with it the log before it. */
export interface LogPoint {
  /** In the commit log, in bytes. */
  readonly offset: number;
  /** The master epoch that wrote it; 0 if unknown, as without a controller. */
  readonly epoch: number;
  /** CRC-32 of the whole record. */
  readonly checksum: number;
}

/** The part of the log that a state reflects. Offsets are in bytes. */
export interface Position<Progress> {
  /** All inputs below this offset are applied, or covered by `progress`. */
  readonly appliedTo: number;
  readonly progress: Progress | undefined;
  /**
   * All outputs that `progress` covers lie below this offset. A truncation to a lower offset makes `progress` invalid.
   */
  readonly progressAt: number;
  /** Whether `progress` is a Java broker's, and so is not in the log. */
  readonly isImported: boolean;
}

export interface SavedState<Progress, Snapshot> extends Position<Progress> {
  /** The last record that the state reflects; undefined if there is none, or it has expired. */
  readonly point: LogPoint | undefined;
  readonly digest: number;
  readonly snapshot: Snapshot | undefined;
}

/** The snapshot of one state machine. Methods throw HostError. */
export class SnapshotFile<Progress, Snapshot> {
  /** The size of the last version that was written. */
  bytes = 0;
  private readonly file: CheckedFile<SavedState<Progress, Snapshot>>;
  private isDurablyRemoved = false;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'timers'>,
    readonly path: string,
  ) {
    this.file = new CheckedFile(host, path, 'snapshot');
  }

  read(): SavedState<Progress, Snapshot> | 'missing' | 'damaged' {
    return this.file.read();
  }

  /**
   * Writes and syncs a new version, without replacing the file yet. Calls must not overlap.
   * @returns a function that replaces the file at once, and resolves when that is durable
   */
  async stage(state: SavedState<Progress, Snapshot>): Promise<() => Promise<void>> {
    this.host.files.makeDirs(parentDirectory(this.path));
    const { bytes, commit } = await this.file.stage(state, () => yieldToEventLoop(this.host.timers));
    this.bytes = bytes;
    return () => {
      this.isDurablyRemoved = false;
      return commit();
    };
  }

  /** Durable when it resolves. Must not overlap a replacement. */
  async remove(): Promise<void> {
    if (this.unlink()) await this.host.files.syncDirs([parentDirectory(this.path)]);
    this.isDurablyRemoved = true;
  }

  /** Like `remove`, for a start or a truncation. It does not wait for the disk after `remove`. */
  removeBlocking(): void {
    if (this.unlink()) this.host.files.syncDir(parentDirectory(this.path));
    this.isDurablyRemoved = true;
  }

  /** @returns whether the directory must be synced */
  private unlink(): boolean {
    const { files } = this.host;
    if (files.stat(this.path) !== undefined) {
      this.isDurablyRemoved = false;
      files.remove(this.path);
    }
    // Sync even if the file is already gone. An earlier call may have removed the file and then failed to sync, and a
    // power loss would bring the outdated snapshot back.
    return !this.isDurablyRemoved && files.stat(parentDirectory(this.path)) !== undefined;
  }
}
