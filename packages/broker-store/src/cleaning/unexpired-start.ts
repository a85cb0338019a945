import { storeTimestampPosition } from '@batonmq/message';
import type { CommitLog } from '../log/commit-log';

const SYS_FLAG_POSITION = 36;
/** Includes the store timestamp, whatever the kind of the producer's address. */
const HEAD_BYTES = 76;

/**
 * Finds the first log file with a record that was stored after `expiryMs`, or else the last file.
 *
 * Replicas compare the result, so it does not depend on modification times, which differ among them. A
 * file was completed when the first record of the next one was stored.
 * @returns the offset at which that file begins; undefined for an empty log
 * @throws HostError
 */
export async function findUnexpiredStart(
  log: CommitLog,
  expiryMs: number,
  isStopped: () => boolean,
): Promise<number | undefined> {
  const starts = [...log.series.starts];
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const next = starts[middle + 1] as number;
    // This often follows a deletion, when the disk is so busy that a single read can take 100 ms.
    await log.load(next, HEAD_BYTES);
    if (isStopped()) return undefined;
    if (storeTimeAt(log, next) <= expiryMs) low = middle + 1;
    else high = middle;
  }
  return starts[low];
}

/** The time of the record at `offset`, which is not verified; Infinity if it has not been written yet. */
export function storeTimeAt(log: CommitLog, offset: number): number {
  const head = Buffer.alloc(HEAD_BYTES);
  if (log.readInto(head, 0, HEAD_BYTES, offset) < HEAD_BYTES) return Infinity;
  return Number(head.readBigInt64BE(storeTimestampPosition(head.readInt32BE(SYS_FLAG_POSITION))));
}
