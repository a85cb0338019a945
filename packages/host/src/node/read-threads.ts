/** The size of libuv's thread pool unless `UV_THREADPOOL_SIZE` is set. */
const DEFAULT_THREADS = 4;

/**
 * Limits asynchronous file reads to half of libuv's threads. Syncs and DNS lookups use the same threads, and would
 * otherwise wait behind the reads of a consumer with a backlog. The callers bound the number of waiting reads.
 */
export class ReadThreads {
  private freeCount: number | undefined;
  private readonly waiting: (() => void)[] = [];

  /** Calls `read` when a thread is free. It must call `release` when it has finished. */
  acquire(read: () => void): void {
    // The programs set the variable after this module is loaded.
    this.freeCount ??= Math.max(1, (Number(process.env['UV_THREADPOOL_SIZE']) || DEFAULT_THREADS) >> 1);
    if (this.freeCount === 0) {
      this.waiting.push(read);
      return;
    }
    this.freeCount--;
    read();
  }

  release(): void {
    const next = this.waiting.shift();
    if (next === undefined) this.freeCount = (this.freeCount ?? 0) + 1;
    else next();
  }
}
