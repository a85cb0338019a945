import type { Files, OpenFile } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';

/** An LRU cache of at most `limit` open files, keyed by path. */
export class OpenFiles {
  private readonly open: LRUCache<string, OpenFile>;
  private newestPath = '';
  private newest: OpenFile | undefined;

  constructor(
    private readonly files: Pick<Files, 'open' | 'stat'>,
    limit: number,
  ) {
    this.open = new LRUCache({ max: limit, disposeAfter: (file) => file.close() });
  }

  /** Returns a read-write handle. Do not retain it: a later call may close it. @throws HostError */
  get(path: string): OpenFile {
    if (this.newest !== undefined && this.newestPath === path) return this.newest;
    let file = this.open.get(path);
    if (file === undefined) {
      file = this.files.open(path, 'write');
      this.open.set(path, file);
    }
    this.newestPath = path;
    this.newest = file;
    return file;
  }

  /** Like `get`, but undefined if the file does not exist. */
  find(path: string): OpenFile | undefined {
    return this.open.has(path) || this.files.stat(path) !== undefined ? this.get(path) : undefined;
  }

  /** Closes the cached handle. Call before deleting or renaming the file. */
  forget(path: string): void {
    this.newest = undefined;
    this.open.delete(path);
  }

  closeAll(): void {
    this.newest = undefined;
    this.open.clear();
  }

  get count(): number {
    return this.open.size;
  }
}
