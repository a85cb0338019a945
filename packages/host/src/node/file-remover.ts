import { retryWhileBusy } from './retry-while-busy';

const fs = process.getBuiltinModule('node:fs');

/** The unit of `stat.blocks`, regardless of the file system's block size. */
export const STAT_BLOCK_BYTES = 512;
const LARGE_BYTES = 16 << 20;
/** Bounds the descriptors that wait to be closed. Further files are freed at once. */
const MAX_PENDING = 64;

interface HeldFile {
  readonly fd: number;
  readonly device: number;
  readonly bytes: number;
}

/**
 * Removes files without blocking the event loop. Freeing a commit log file can take the kernel a second, which is
 * enough for a failover. It does that when the last descriptor is closed, so a large file is held open and closed on
 * the thread pool.
 */
export class FileRemover {
  private readonly pending: HeldFile[] = [];

  /** The name is gone on return. A missing file is no error. @throws the error of `node:fs` */
  remove(path: string): void {
    const held = this.hold(path);
    try {
      retryWhileBusy(() => fs.rmSync(path, { force: true }));
    } finally {
      if (held !== undefined && this.pending.push(held) === 1) this.closeNext();
    }
  }

  /** Bytes of removed files that the file system of `path` may still count as used. */
  pendingBytes(path: string): number {
    if (this.pending.length === 0) return 0;
    const { dev } = fs.statSync(path);
    return this.pending.reduce((sum, { device, bytes }) => sum + (device === dev ? bytes : 0), 0);
  }

  private hold(path: string): HeldFile | undefined {
    // On Windows, an open file may keep its name.
    if (process.platform === 'win32' || this.pending.length >= MAX_PENDING) return undefined;
    try {
      const stat = fs.lstatSync(path, { throwIfNoEntry: false });
      if (stat === undefined || stat.blocks * STAT_BLOCK_BYTES < LARGE_BYTES) return undefined;
      return { fd: fs.openSync(path, 'r'), device: stat.dev, bytes: stat.blocks * STAT_BLOCK_BYTES };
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
