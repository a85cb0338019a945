import { storeTimestampPosition } from '@batonmq/message/internals';
import type { CommitLog } from '../log/commit-log';

const SYS_FLAG_POSITION = 36;
/** Includes the store timestamp, whatever the kind of the producer's address. */
const HEAD_BYTES = 76;

/**
 * Finds the first log file with a record that was stored after `expiryMs`, or else the last file.
 *
 * Replicas compare the result, so it does not depend on modification times, which are recent for all files that a new
 * replica has copied. A file was completed when the first record of the next one was stored.
 * @returns the offset at which that file begins; undefined for an empty log
 * @throws NotCached; HostError
 */
export function findUnexpiredStart(log: CommitLog, expiryMs: number): number | undefined {
  const { starts } = log.series;
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (storeTimeAt(log, starts[middle + 1] as number) <= expiryMs) low = middle + 1;
    else high = middle;
  }
  return starts[low];
}

/** Infinity if the record has not been written yet. It is not verified, because only a preference depends on it. */
function storeTimeAt(log: CommitLog, offset: number): number {
  const head = Buffer.alloc(HEAD_BYTES);
  if (log.readInto(head, 0, HEAD_BYTES, offset) < HEAD_BYTES) return Infinity;
  return Number(head.readBigInt64BE(storeTimestampPosition(head.readInt32BE(SYS_FLAG_POSITION))));
}
