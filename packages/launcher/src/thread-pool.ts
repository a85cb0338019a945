/** A store syncs eight queues at once, beside its log, indexes, tables, snapshots and their directories. */
const THREADS = 32;

/**
 * Gives libuv more threads than a broker has syncs in progress, unless the operator has chosen a number. On a slow
 * disk, background syncs would occupy the default four, and reads, DNS lookups and the commit log's sync would wait
 * behind them. libuv reads the variable when its pool is first used, so call this before any asynchronous I/O.
 */
export function enlargeThreadPool(): void {
  process.env['UV_THREADPOOL_SIZE'] ||= String(THREADS);
}
