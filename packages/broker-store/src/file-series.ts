import { codeOf, type Files, type Logger, type OpenFile } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { DISCARDED } from './cleaning/discarded-files';
import { PROVISIONAL, fileName, startOffsetOf } from './format/file-name';
import { type ListedFile, validateFiles } from './listed-files';
import { moveFile } from './move-file';
import type { OpenFiles } from './open-files';

const CLEAR_BYTES = 16 << 10;

/**
 * A sequence of fixed-size files named by start offset, used for the commit log and consume queues. Files are created
 * sparse at full length, so the end of the data is found by reading. With several directories, new files are assigned
 * round-robin.
 * @source MappedFileQueue, MultiPathMappedFileQueue
 */
export class FileSeries {
  /** Start offsets of the files, ascending. */
  readonly starts: number[] = [];
  /** The files as `list` found them, until `repair`. */
  listed: readonly ListedFile[] = [];
  /** Directory of each file outside the primary directory, by start offset. */
  private readonly directoryByStart = new Map<number, string>();
  /** Start offsets of the files that get their names only when the first file is durable. */
  private readonly provisional = new Set<number>();
  private lastPathStart = -1;
  private lastPath = '';
  /** Allocated bytes of the last file at load time; a hint for finding the end of the data. */
  lastAllocated: number | undefined;
  /** Incremented on every truncation, file deletion and repair. Read caches use it for invalidation. */
  removals = 0;
  /** Ranges of files that were missing or short at load time and have been zero-filled. */
  readonly holes: { readonly from: number; readonly to: number }[] = [];
  /** Set it if missing data can be fetched or rebuilt: a file that disappears or shrinks is then filled with zeros. */
  repairLog: Logger | undefined;
  private unsyncedDirs: 'none' | 'file' | 'directory' = 'none';

  constructor(
    private readonly files: Files,
    private readonly open: OpenFiles,
    readonly directory: string,
    readonly fileSize: number,
    /** Additional directories. */
    private readonly others: readonly string[] = [],
  ) {}

  get first(): number | undefined {
    return this.starts[0];
  }

  get last(): number | undefined {
    return this.starts.at(-1);
  }

  startOf(position: number): number {
    return position - (position % this.fileSize);
  }

  path(start: number): string {
    if (start !== this.lastPathStart) {
      const suffix = this.provisional.has(start) ? PROVISIONAL : '';
      this.lastPath = `${this.directoryByStart.get(start) ?? this.directory}/${fileName(start)}${suffix}`;
      this.lastPathStart = start;
    }
    return this.lastPath;
  }

  /** Whether a file is missing between the first and the last. */
  get hasGap(): boolean {
    const { first, last, starts } = this;
    return first !== undefined && last !== undefined && last - first !== (starts.length - 1) * this.fileSize;
  }

  has(start: number): boolean {
    return this.starts.includes(start);
  }

  /** `list`, `validate` and `repair`, for a series that no other file's refusal has to precede. */
  load(clean: boolean, log: Logger, isRepairable = false): void {
    this.list(log, isRepairable);
    this.validate(clean);
    this.repair(clean, log);
  }

  /**
   * Finds the files, and changes none. Unrecognized entries are logged and ignored.
   * @param isRepairable missing data can be fetched or rebuilt, so any short file is accepted and added to `holes`
   */
  list(log: Logger, isRepairable = false): void {
    this.repairLog = isRepairable ? log : undefined;
    this.starts.length = 0;
    this.holes.length = 0;
    this.directoryByStart.clear();
    this.lastPathStart = -1;
    this.lastAllocated = undefined;

    const found: ListedFile[] = [];
    for (const { directory, name } of this.entries()) {
      if (name === DISCARDED) continue;
      const path = `${directory}/${name}`;
      const start = startOffsetOf(name);
      const stat = start === undefined ? undefined : this.files.stat(path);
      if (start === undefined || stat?.kind !== 'file') {
        log.warn({ path }, 'ignoring unrecognized file in store directory');
        continue;
      }
      found.push({ path, start, bytes: stat.bytes });
      this.lastAllocated = stat.allocatedBytes;
      if (directory !== this.directory) this.directoryByStart.set(start, directory);
    }

    this.listed = found;
    for (const { start } of found.at(-1)?.bytes === 0 ? found.slice(0, -1) : found) this.starts.push(start);
  }

  /**
   * Checks the listed files, and changes none.
   * @throws StoreError STORE_CORRUPT unless `repair` can make them a series; HostError
   */
  validate(clean: boolean): void {
    const isRepairable = this.repairLog !== undefined;
    validateFiles(this.listed, this.fileSize, { acceptsShort: isRepairable || !clean, acceptsLong: isRepairable });
    // Files are created and opened on first use, which would be too late to fail the start.
    for (const directory of [this.directory, ...this.others]) this.files.checkWritable?.(directory);
    const last = this.listed.at(-1);
    if (last !== undefined) this.files.checkWritable?.(last.path);
  }

  /** Gives the validated files their full size. Recovery then detects the missing data. @throws HostError */
  repair(clean: boolean, log: Logger): void {
    const { fileSize, listed } = this;
    this.listed = [];
    // The previous process may have created directory entries without syncing them.
    this.unsyncedDirs = clean || listed.length === 0 ? 'none' : 'directory';

    for (const file of listed) {
      const { path, start, bytes } = file;
      const isLast = file === listed.at(-1);
      if (bytes === 0 && isLast) {
        log.warn({ path }, 'deleting empty file left by a crash');
        this.files.remove(path);
      } else if (bytes < fileSize) {
        log.warn({ path, bytes, expected: fileSize }, 'extending short file with zeros');
        if (!isLast) this.holes.push({ from: start, to: start + fileSize });
        this.open.get(path).truncateSync(fileSize);
      } else if (bytes > fileSize) {
        log.warn({ path, bytes, expected: fileSize }, 'truncating oversized file');
        this.open.get(path).truncateSync(fileSize);
        this.open.get(path).datasyncSync();
      }
    }
    if (!clean && this.starts.length === 0) this.syncEmptied();
  }

  private entries(): { directory: string; name: string }[] {
    const entries = [this.directory, ...this.others].flatMap((directory) =>
      this.files.list(directory).map((name) => ({ directory, name })),
    );
    return this.others.length === 0
      ? entries
      : entries.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  }

  /** Syncs an empty directory, so that a power loss cannot restore deleted files. */
  private syncEmptied(): void {
    if (this.files.stat(this.directory)?.kind === 'directory') this.syncDirectoriesBlocking();
  }

  get hasProvisional(): boolean {
    return this.provisional.size > 0;
  }

  /**
   * Makes file creations and deletions durable in all directories, and names the provisional files.
   * @throws HostError
   */
  async syncDirectories(): Promise<void> {
    const { removals, hasProvisional } = this;
    await this.files.syncDirs([this.directory, ...this.others]);
    if (!hasProvisional) return;
    // After a removal, the first file may be a newer one.
    for (const start of removals === this.removals ? this.provisional : []) {
      const path = this.path(start);
      this.open.forget(path);
      this.files.rename(path, path.slice(0, -PROVISIONAL.length));
      this.setProvisional(start, false);
      if (this.unsyncedDirs === 'none') this.unsyncedDirs = 'file';
    }
    await this.syncDirectories();
  }

  private setProvisional(start: number, isProvisional: boolean): void {
    if (isProvisional) this.provisional.add(start);
    else this.provisional.delete(start);
    this.lastPathStart = -1;
  }

  private syncDirectoriesBlocking(): void {
    this.files.syncDir(this.directory);
    for (const other of this.others) if (this.files.stat(other) !== undefined) this.files.syncDir(other);
  }

  /** Round-robin, skipping directories without enough free space. */
  private chooseDirectory(start: number): void {
    if (this.others.length === 0) return;
    const all = [this.directory, ...this.others];
    const first = (start / this.fileSize) % all.length;
    const order = [...all.slice(first), ...all.slice(0, first)];
    for (const directory of order) this.files.makeDirs(directory);
    const hasRoom = (directory: string): boolean => this.files.diskUsage(directory).availableBytes >= this.fileSize;
    const chosen = order.find(hasRoom) ?? (order[0] as string);
    if (chosen === this.directory) this.directoryByStart.delete(start);
    else this.directoryByStart.set(start, chosen);
    this.lastPathStart = -1;
  }

  /** Creates the zero-filled, full-length file that starts at `start`. @throws HostError */
  create(start: number, isProvisional = false): OpenFile {
    this.chooseDirectory(start);
    const path = this.path(start) + (isProvisional ? PROVISIONAL : '');
    this.files.makeDirs(this.directory);
    this.open.forget(path);
    const file = this.files.open(path, 'create');
    try {
      file.truncateSync(0);
      file.truncateSync(this.fileSize);
    } finally {
      file.close();
    }
    if (this.starts.length === 0) this.unsyncedDirs = 'directory';
    else if (this.unsyncedDirs === 'none') this.unsyncedDirs = 'file';
    this.starts.push(start);
    this.setProvisional(start, isProvisional);
    return this.open.get(path);
  }

  /** Creates the missing files and records them in `holes`. @throws HostError */
  fillGaps(missing: readonly number[]): void {
    for (const start of missing) {
      this.create(start);
      this.holes.push({ from: start, to: start + this.fileSize });
    }
    this.starts.sort((a, b) => a - b);
  }

  /** Returns a cached handle, which the caller must not retain. @throws HostError */
  file(start: number): OpenFile {
    try {
      return this.open.get(this.path(start));
    } catch (error) {
      this.recreateAfter(error, start);
      return this.open.get(this.path(start));
    }
  }

  /** Opens the file by its name, and so notices a deletion that a cached handle would hide. */
  private reopen(start: number): OpenFile {
    try {
      return this.files.open(this.path(start), 'write');
    } catch (error) {
      this.recreateAfter(error, start);
      return this.files.open(this.path(start), 'write');
    }
  }

  private recreateAfter(error: unknown, start: number): void {
    if (codeOf(error) !== 'FILE_NOT_FOUND' || !this.recreate(start)) throw error;
  }

  /**
   * Replaces a file that someone else has deleted by zeros, which reads find as damage. Not if its directory is gone
   * too.
   * @returns whether it did
   * @throws HostError
   */
  recreate(start: number): boolean {
    const path = this.path(start);
    if (this.repairLog === undefined || !this.has(start) || !this.files.stat(parentDirectory(path))) return false;
    this.repairLog.error({ path }, 'a file is missing and must be restored');
    this.open.forget(path);
    const file = this.files.open(path, 'create');
    try {
      file.truncateSync(this.fileSize);
    } finally {
      file.close();
    }
    this.removals++;
    if (this.unsyncedDirs === 'none') this.unsyncedDirs = 'file';
    return true;
  }

  /** Reads from one file, which must exist, stopping at its end. @returns bytes read */
  read(target: Buffer, targetStart: number, length: number, position: number): number {
    const start = this.startOf(position);
    const count = Math.min(length, start + this.fileSize - position);
    const file = this.file(start);
    const got = file.readSync(target, targetStart, count, position - start);
    if (got === count || this.repairLog === undefined) return got;
    this.repairLog.error({ path: this.path(start) }, 'the end of a file is missing and must be restored');
    file.truncateSync(this.fileSize);
    return file.readSync(target, targetStart, count, position - start);
  }

  /** Writes across file ends; all files must exist. */
  write(source: Buffer, sourceStart: number, length: number, position: number): void {
    for (let done = 0; done < length;) {
      const at = position + done;
      const start = this.startOf(at);
      const count = Math.min(length - done, start + this.fileSize - at);
      this.file(start).writeSync(source, sourceStart + done, count, at - start);
      done += count;
    }
  }

  /**
   * Discards data at and after `position`: deletes later files and zeroes the rest of the containing file. Not durable
   * until `sync`.
   * @param keepEmpty keep a file that starts exactly at `position`
   * @param inOrder sync after each deletion, so that a power loss cannot leave a gap
   */
  truncate(position: number, keepEmpty: boolean, inOrder = false): void {
    this.removals++;
    for (let last = this.last; last !== undefined; last = this.last) {
      if (last < position || (keepEmpty && last === position)) break;
      this.removeAt(this.starts.length - 1);
      if (inOrder) this.syncDirectoriesBlocking();
    }
    const last = this.last;
    if (last === undefined || last + this.fileSize <= position) return;
    const file = this.file(last);
    file.truncateSync(position - last);
    file.truncateSync(this.fileSize);
  }

  /**
   * Truncates contiguously written data by overwriting it with zeros, up to the first all-zero block. Keeps a file that
   * starts at `position`.
   */
  clear(position: number): void {
    this.removals++;
    for (let last = this.last; last !== undefined && last > position; last = this.last) {
      this.removeAt(this.starts.length - 1);
    }
    const end = (this.last ?? 0) + this.fileSize;
    if (this.last === undefined || end <= position) return;
    const zeros = Buffer.alloc(CLEAR_BYTES);
    const found = Buffer.allocUnsafeSlow(CLEAR_BYTES);
    for (let at = position; at < end; at += CLEAR_BYTES) {
      const length = Math.min(CLEAR_BYTES, end - at);
      this.read(found, 0, length, at);
      if (found.compare(zeros, 0, length, 0, length) === 0) return;
      this.write(zeros, 0, length, at);
    }
  }

  /**
   * Deletes the oldest file at once, and resolves when that is durable. Wait for it before deleting the next one: a
   * power loss that undid only some deletions would leave a gap.
   * @throws HostError
   */
  removeFirst(): Promise<void> {
    this.removeAt(0);
    return this.syncDirectories();
  }

  /** Moves the newest file out of the series, durably. @throws HostError */
  moveLastTo(path: string): void {
    this.removals++;
    const start = this.starts.at(-1);
    if (start === undefined) return;
    this.open.forget(this.path(start));
    moveFile(this.files, this.path(start), path);
    this.starts.pop();
    this.setProvisional(start, false);
    this.files.syncDir(parentDirectory(path));
    this.syncDirectoriesBlocking();
  }

  private removeAt(index: number): void {
    this.removals++;
    const [start] = this.starts.splice(index, 1);
    if (start === undefined) return;
    this.open.forget(this.path(start));
    this.files.remove(this.path(start));
    this.setProvisional(start, false);
    // A removal can be undone by a power loss too.
    if (this.unsyncedDirs === 'none') this.unsyncedDirs = 'file';
  }

  /** Syncs the last file, through a separate handle, and the directories. @throws HostError */
  async sync(): Promise<void> {
    if (this.last !== undefined) await this.syncFile(this.last);
    await this.syncDirectories();
  }

  /**
   * Adds to `into` the directories that must be synced to persist files created since the last call.
   * @param depth number of ancestor directories that may have been created with the first file
   */
  takeUnsyncedDirs(depth: number, into: Set<string>): void {
    if (this.unsyncedDirs === 'none') return;
    into.add(this.directory);
    for (const other of this.others) {
      if (this.files.stat(other) !== undefined) into.add(other).add(parentDirectory(other));
    }
    let directory = this.directory;
    for (let up = 0; up < depth && this.unsyncedDirs === 'directory'; up++) {
      directory = parentDirectory(directory);
      into.add(directory);
    }
    this.unsyncedDirs = 'none';
  }

  /** @throws HostError */
  async syncFile(start: number): Promise<void> {
    if (!this.has(start)) return;
    const file = this.reopen(start);
    try {
      await file.datasync();
    } finally {
      file.close();
    }
  }

  /** Deletes all files and their directories. */
  removeAll(): void {
    while (this.starts.length > 0) this.removeAt(this.starts.length - 1);
    for (const directory of [this.directory, ...this.others]) this.files.removeTree(directory);
  }

  /** Closes and forgets all files, whose directory the caller removes. */
  abandon(): void {
    this.removals++;
    for (const start of this.starts.splice(0)) this.open.forget(this.path(start));
  }
}
