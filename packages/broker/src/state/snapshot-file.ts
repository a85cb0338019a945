import type { Host } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';

/** Identifies a record, and with it the log before it. */
export interface LogPoint {
  /** In the commit log, in bytes. */
  readonly offset: number;
  /** The master epoch that wrote it; 0 if unknown, as without a controller. */
  readonly epoch: number;
  /** CRC-32 of the whole record. */
  readonly checksum: number;
}

/** What a state reflects of the log. Offsets are in bytes. */
export interface Position<Progress> {
  /** All inputs below this offset are applied, or covered by `progress`. */
  readonly appliedTo: number;
  readonly progress: Progress | undefined;
  /** `progress` is true only of a log that reaches this offset. */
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

const CHECKSUM_CHARS = 8;

/** The snapshot of one state machine: a CRC-32 in hex, a space, and JSON. Methods throw HostError. */
export class SnapshotFile<Progress, Snapshot> {
  /** The size of the last version that was written. */
  bytes = 0;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums'>,
    readonly path: string,
  ) {}

  read(): SavedState<Progress, Snapshot> | 'missing' | 'damaged' {
    const bytes = this.host.files.readAll(this.path);
    if (bytes === undefined) return 'missing';
    const json = bytes.subarray(CHECKSUM_CHARS + 1);
    if (bytes.toString('latin1', 0, CHECKSUM_CHARS + 1) !== this.prefixOf(json)) return 'damaged';
    return JSON.parse(String(json)) as SavedState<Progress, Snapshot>;
  }

  /**
   * Writes and syncs a new version, without replacing the file yet. Calls must not overlap.
   * @returns a function that replaces the file at once, and resolves when that is durable
   */
  async stage(state: SavedState<Progress, Snapshot>): Promise<() => Promise<void>> {
    const { files } = this.host;
    const json = Buffer.from(JSON.stringify(state));
    const bytes = Buffer.concat([Buffer.from(this.prefixOf(json)), json]);
    this.bytes = bytes.length;
    const directory = parentDirectory(this.path);
    const staged = `${this.path}.next`;
    files.makeDirs(directory);
    const file = files.open(staged, 'create');
    try {
      file.truncateSync(0);
      file.writeSync(bytes, 0, bytes.length, 0);
      await file.datasync();
    } finally {
      file.close();
    }
    return () => {
      files.rename(staged, this.path);
      return files.syncDirs([directory]);
    };
  }

  /** Durable on return. */
  remove(): void {
    const { files } = this.host;
    const directory = parentDirectory(this.path);
    if (files.stat(this.path) !== undefined) files.remove(this.path);
    // Also if the file is gone: an earlier call may have failed here.
    if (files.stat(directory) !== undefined) files.syncDir(directory);
  }

  private prefixOf(json: Buffer): string {
    return `${this.host.checksums.crc32(json).toString(16).padStart(CHECKSUM_CHARS, '0')} `;
  }
}
