import type { FileHandle } from 'node:fs/promises';
import { HostError, codeOf, errorFields, textOf } from '../errors';
import type { DiskUsage, FileLock, FileStat, Files, Logger, OpenFile, OpenMode } from '../host';
import { SyncQueue, replacing } from '../sync-queue';
import { checkWritable } from './check-writable';
import { FileRemover, STAT_BLOCK_BYTES } from './file-remover';
import { lockFile } from './lock';
import { silentLog } from './log';
import { ReadThreads } from './read-threads';
import { setImmediate } from './real-timers';
import { retryWhileBusy } from './retry-while-busy';
import { DIRECTORY_MODE, FILE_MODE } from './file-modes';

const fs = process.getBuiltinModule('node:fs');
const { errno: ERRNO } = process.getBuiltinModule('node:os').constants;
const { dirname } = process.getBuiltinModule('node:path');
const { promisify } = process.getBuiltinModule('node:util');

const remover = new FileRemover();
const readThreads = new ReadThreads();
const FLAGS: Record<OpenMode, number> = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
};

/** Runs a file system call and wraps any failure in a HostError with the operation and path. */
function attempt<T>(what: string, path: string, call: () => T): T {
  try {
    return call();
  } catch (cause) {
    throw hostError(what, path, cause);
  }
}

function makeDirs(path: string): void {
  try {
    fs.mkdirSync(path, { recursive: true, mode: DIRECTORY_MODE });
  } catch (error) {
    // The recursive call also reports a read-only file system as ENOENT. The plain one gives the real reason.
    if (codeOf(error) !== 'ENOENT' || dirname(path) === path) throw error;
    makeDirs(dirname(path));
    fs.mkdirSync(path, DIRECTORY_MODE);
  }
}

/** libuv has no name for some errors, and reports them as UNKNOWN with the negated number. */
const hasErrno = (error: unknown, errno: number): boolean => (error as NodeJS.ErrnoException).errno === -errno;

function hostError(what: string, path: string, cause: unknown): HostError {
  const code = codeOf(cause);
  if (hasErrno(cause, ERRNO.EDQUOT)) {
    return new HostError('DISK_FULL', `cannot ${what} ${path}: the disk quota is used up`, {
      hint: 'free disk space, or raise the quota',
      cause,
    });
  }
  if (code === 'ENOSPC') {
    return new HostError('DISK_FULL', `cannot ${what} ${path}: no space left`, {
      hint: 'free or add disk space',
      cause,
    });
  }
  if (code === 'ENOENT') return new HostError('FILE_NOT_FOUND', `cannot ${what} ${path}: it does not exist`, { cause });
  const isChecksumWrong = hasErrno(cause, ERRNO.EBADMSG);
  if (what === 'read' && (code === 'EIO' || isChecksumWrong)) {
    const reason = isChecksumWrong ? 'a checksum of the file system is wrong' : textOf(cause);
    return new HostError('FILE_UNREADABLE', `cannot read ${path}: ${reason}`, { hint: 'check the disk', cause });
  }
  const hint = code === 'EACCES' || code === 'EPERM' ? 'check owner and permissions' : undefined;
  return new HostError('FILE_IO', `cannot ${what} ${path}: ${textOf(cause)}`, { hint, cause });
}

/** Guards against use after close: the descriptor number may by then refer to another file. */
class NodeFile implements OpenFile {
  private closed = false;
  /** Operations in the thread pool. Closing the descriptor is deferred until they finish. */
  private inFlight = 0;

  constructor(
    readonly path: string,
    private readonly fd: number,
    private readonly log: Logger,
  ) {}

  bytes(): number {
    return this.attempt('stat', () => fs.fstatSync(this.fd).size);
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    let done = 0;
    while (done < length) {
      const count = this.attempt('read', () =>
        fs.readSync(this.fd, target, targetStart + done, length - done, position + done),
      );
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  async read(targets: readonly Buffer[], position: number): Promise<number> {
    let done = 0;
    for (let left = targets; left.length > 0;) {
      const at = done;
      const count = await this.background<number>('read', at > 0, (callback) =>
        readThreads.acquire(() =>
          fs.readv(this.fd, left, position + at, (error, bytes) => {
            readThreads.release();
            callback(error, bytes);
          }),
        ),
      );
      if (count === 0) break;
      done += count;
      left = behind(left, count);
    }
    return done;
  }

  writeSync(source: Buffer, sourceStart: number, length: number, position: number): void {
    let done = 0;
    while (done < length) {
      done += this.attempt('write', () =>
        fs.writeSync(this.fd, source, sourceStart + done, length - done, position + done),
      );
    }
  }

  truncateSync(bytes: number): void {
    this.attempt('truncate', () => fs.ftruncateSync(this.fd, bytes));
  }

  datasync(): Promise<void> {
    return this.background<void>('sync', false, (callback) => fs.fdatasync(this.fd, callback));
  }

  datasyncSync(): void {
    this.attempt('sync', () => fs.fdatasyncSync(this.fd));
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    if (this.inFlight === 0) this.release();
  }

  private release(): void {
    attempt('close', this.path, () => fs.closeSync(this.fd));
  }

  /** The caller of `close` has returned, so only the log can get a failure. NFS reports a full disk here. */
  private releaseLate(): void {
    try {
      this.release();
    } catch (error) {
      this.log.error({ ...errorFields(error) }, 'closing a file failed');
    }
  }

  private attempt<T>(what: string, call: () => T): T {
    if (this.closed) throw closedError(what, this.path);
    return attempt(what, this.path, call);
  }

  /** @param begun continues an earlier partial operation, which `close` must not interrupt */
  private background<T>(
    what: string,
    begun: boolean,
    call: (callback: (error: NodeJS.ErrnoException | null, value?: T) => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.closed && !begun) return reject(closedError(what, this.path));
      this.inFlight++;
      call((error, value) => {
        // A partial read continues in a microtask, so defer closing the descriptor until after it.
        setImmediate(() => {
          if (--this.inFlight === 0 && this.closed) this.releaseLate();
        });
        if (error) reject(hostError(what, this.path, error));
        else resolve(value as T);
      });
    });
  }
}

/** The unfilled remainder of `buffers` after `count` bytes. */
function behind(buffers: readonly Buffer[], count: number): Buffer[] {
  let filled = count;
  const left: Buffer[] = [];
  for (const buffer of buffers) {
    if (buffer.length > filled) left.push(buffer.subarray(filled));
    filled = Math.max(0, filled - buffer.length);
  }
  return left;
}

function closedError(what: string, path: string): HostError {
  return new HostError('FILE_IO', `cannot ${what} ${path}: it was closed`);
}

export class NodeFiles implements Files {
  readonly hasWindowsNames = process.platform === 'win32';

  constructor(private readonly log: Logger = silentLog) {}

  open(path: string, mode: OpenMode): OpenFile {
    const fd = attempt('open', path, () => fs.openSync(path, FLAGS[mode], FILE_MODE));
    return new NodeFile(path, fd, this.log);
  }

  stat(path: string): FileStat | undefined {
    const stat = attempt('stat', path, () => fs.statSync(path, { throwIfNoEntry: false }));
    if (stat === undefined) return undefined;
    const kind = stat.isFile() ? 'file' : stat.isDirectory() ? 'directory' : 'other';
    // Windows does not report allocated blocks.
    const allocatedBytes = stat.blocks > 0 || stat.size === 0 ? stat.blocks * STAT_BLOCK_BYTES : undefined;
    return { kind, bytes: stat.size, modifiedMs: stat.mtimeMs, allocatedBytes };
  }

  list(path: string): string[] {
    try {
      return fs.readdirSync(path).sort();
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return [];
      throw hostError('list', path, cause);
    }
  }

  makeDirs(path: string): void {
    attempt('make directory', path, () => makeDirs(path));
  }

  checkWritable(path: string): void {
    attempt('write to', path, () => checkWritable(path));
  }

  remove(path: string): void {
    attempt('remove', path, () => remover.remove(path));
  }

  removeTree(path: string): void {
    attempt('remove', path, () => retryWhileBusy(() => fs.rmSync(path, { force: true, recursive: true })));
  }

  rename(from: string, to: string): void {
    attempt('rename', from, () => remover.rename(from, to));
  }

  setModified(path: string, modifiedMs: number): void {
    const time = new Date(modifiedMs);
    attempt('set the time of', path, () => fs.utimesSync(path, time, time));
  }

  syncDir(path: string): void {
    const fd = attempt('open', path, () => fs.openSync(path, fs.constants.O_RDONLY));
    try {
      fs.fsyncSync(fd);
    } catch (cause) {
      throwUnlessUnsupported(path, cause);
    } finally {
      fs.closeSync(fd);
    }
  }

  async syncDirs(paths: Iterable<string>): Promise<void> {
    const left = paths[Symbol.iterator]();
    const work = async (): Promise<void> => {
      for (let next = left.next(); next.done !== true; next = left.next()) await syncDirAsync(next.value);
    };
    await Promise.all(Array.from({ length: DIRS_AT_ONCE }, work));
  }

  readAll(path: string): Buffer | undefined {
    try {
      return fs.readFileSync(path);
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return undefined;
      throw hostError('read', path, cause);
    }
  }

  replace(path: string, content: Buffer | string, options?: { readonly secret?: boolean }): void {
    new SyncQueue(this).runBlocking(replacing(this, path, content, options));
  }

  stage(path: string, content: Buffer | string, options?: { readonly secret?: boolean }): void {
    const temporary = `${path}.new`;
    const bytes = typeof content === 'string' ? Buffer.from(content, 'utf8') : content;
    const mode = options?.secret ? 0o600 : modeInPlaceOf(path);
    // A temporary file left by a crash would keep its old permissions.
    this.remove(temporary);
    attempt('write', temporary, () => fs.writeFileSync(temporary, bytes, { mode }));
  }

  async lock(path: string, loadLevelDb?: () => unknown): Promise<FileLock> {
    this.makeDirs(dirname(path));
    return lockFile(path, loadLevelDb);
  }

  diskUsage(path: string): DiskUsage {
    return attempt('get disk usage of', path, () => {
      const { blocks, bfree, bavail, bsize } = fs.statfsSync(path);
      const used = (blocks - bfree) * bsize;
      // Otherwise retention would delete further files to get the same space.
      const freed = Math.min(used, remover.pendingBytes(path));
      return { totalBytes: blocks * bsize, usedBytes: used - freed, availableBytes: bavail * bsize + freed };
    });
  }
}

function modeInPlaceOf(path: string): number {
  const old = attempt('stat', path, () => fs.statSync(path, { throwIfNoEntry: false }));
  return old === undefined ? FILE_MODE : (old.mode & 0o064) | 0o600;
}

/** Half of Node's default thread pool, leaving capacity for commit log syncs. */
const DIRS_AT_ONCE = 2;

async function syncDirAsync(path: string): Promise<void> {
  let handle: FileHandle;
  try {
    handle = await fs.promises.open(path, fs.constants.O_RDONLY);
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return;
    throw hostError('open', path, cause);
  }
  try {
    // Yarn replaces FileHandle by a class of its own, whose `sync` is not implemented.
    await promisify(fs.fsync)(handle.fd);
  } catch (cause) {
    throwUnlessUnsupported(path, cause);
  } finally {
    await handle.close();
  }
}

/** Ignores errors from file systems (and Windows) that do not support syncing a directory. */
function throwUnlessUnsupported(path: string, cause: unknown): void {
  if (!['EINVAL', 'EPERM', 'EISDIR', 'ENOTSUP'].includes(codeOf(cause) ?? '')) throw hostError('sync', path, cause);
}
