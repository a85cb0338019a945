import { retryWhileBusy } from './retry-while-busy';

const fs = process.getBuiltinModule('node:fs');

/** The unit of `stat.blocks`, regardless of the file system's block size. */
export const STAT_BLOCK_BYTES = 512;
const LARGE_BYTES = 16 << 20;
/** Bounds the descriptors that wait to be closed. Further files are freed at once. */
const MAX_PENDING = 64;
/** Many small files leave room for a large one. */
const MAX_PENDING_FOR_SMALL = 32;

interface HeldFile {
  readonly fd: number;
  readonly device: number;
  readonly bytes: number;
}

/**
 * Removes and replaces files without blocking the event loop. Freeing a commit log file can take the kernel a second,
 * which is enough for a failover. Even a small file takes tens of milliseconds if the file system waits for the disk to
 * discard its blocks. The kernel frees a file when its last descriptor is closed, so the file is held open and closed
 * on the thread pool.
 */
export class FileRemover {
  private readonly pending: HeldFile[] = [];

  /** The name is gone on return. A missing file is no error. @throws the error of `node:fs` */
  remove(path: string): void {
    this.unlinking(path, () => fs.rmSync(path, { force: true }));
  }

  /** Replaces the file `to`, if there is one. @throws the error of `node:fs` */
  rename(from: string, to: string): void {
    this.unlinking(to, () => fs.renameSync(from, to));
  }

  /** Bytes of removed files that the file system of `path` may still count as used. */
  pendingBytes(path: string): number {
    if (this.pending.length === 0) return 0;
    const { dev } = fs.statSync(path);
    return this.pending.reduce((sum, { device, bytes }) => sum + (device === dev ? bytes : 0), 0);
  }

  private unlinking(path: string, unlink: () => void): void {
    const held = this.hold(path);
    try {
      retryWhileBusy(unlink);
    } finally {
      if (held !== undefined && this.pending.push(held) === 1) this.closeNext();
    }
  }

  private hold(path: string): HeldFile | undefined {
    // On Windows, an open file may keep its name.
    if (process.platform === 'win32') return undefined;
    try {
      const stat = fs.lstatSync(path, { throwIfNoEntry: false });
      if (stat?.isFile() !== true || stat.blocks === 0) return undefined;
      const bytes = stat.blocks * STAT_BLOCK_BYTES;
      if (this.pending.length >= (bytes < LARGE_BYTES ? MAX_PENDING_FOR_SMALL : MAX_PENDING)) return undefined;
      return { fd: fs.openSync(path, 'r'), device: stat.dev, bytes };
    } catch {
      // A file that cannot be opened can still be removed.
      return undefined;
    }
  }

  /** One at a time, which leaves the other threads of the pool to syncs and reads. */
  private closeNext(): void {
    const [next] = this.pending;
    if (next === undefined) return;
    fs.close(next.fd, () => {
      this.pending.shift();
      this.closeNext();
    });
  }
}
