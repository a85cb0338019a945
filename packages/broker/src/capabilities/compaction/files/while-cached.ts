import { NotCached } from '@batonmq/broker-store/internals';

const READ_AHEAD_BYTES = 1 << 20;

/**
 * Passes on consecutive records of a file until one is not cached. That one and those after it are then loaded for the
 * next read, so that no read has to start again for each record.
 * @throws NotCached if not even the first record is cached
 */
export function* whileCached<T>(records: Iterable<T>): Generator<T, void> {
  let hasProgress = false;
  try {
    for (const record of records) {
      hasProgress = true;
      yield record;
    }
  } catch (error) {
    if (!(error instanceof NotCached)) throw error;
    error.readAhead(READ_AHEAD_BYTES);
    if (!hasProgress) throw error;
  }
}
