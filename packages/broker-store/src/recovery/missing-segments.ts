import type { Checkpoint } from '../checkpoint';
import { StoreError } from '../errors';
import type { FileSeries } from '../file-series';

/** Maximum missing segments to restore from other replicas. */
const MAX_MISSING = 8;

/**
 * The start offsets of the segments that the log lacks. Normal operation never leaves a gap, even after a crash, so a
 * missing segment means data loss. The checkpoint tells whether the last one is missing.
 * @throws StoreError STORE_CORRUPT if there are no replicas, or so many segments are missing that a disk is probably
 *   absent
 */
export function missingSegments(
  series: Pick<FileSeries, 'fileSize' | 'directory' | 'starts'>,
  checkpoint: Pick<Checkpoint, 'logStart' | 'durableEnd'>,
  hasReplicas: boolean,
): number[] {
  const { fileSize, directory, starts } = series;
  const { logStart, durableEnd: markedEnd } = checkpoint;
  const hasMarks = hasReplicas && markedEnd > logStart;
  const from = starts[0] ?? (hasMarks ? logStart : 0);
  const to = Math.max(starts.at(-1) ?? 0, hasMarks ? markedEnd : 0);

  const present = new Set(starts);
  const missing: number[] = [];
  for (let due = from; due < to && missing.length <= MAX_MISSING; due += fileSize) {
    if (!present.has(due)) missing.push(due);
  }
  const [first] = missing;
  if (first === undefined) return missing;

  const next = starts.find((start) => start > first);
  if (next === undefined && missing.length > MAX_MISSING) {
    throw new StoreError('STORE_CORRUPT', `${directory}: the log ends at ${first}, but had reached ${to}`, {
      hint: 'restore the missing segments, or delete the file `checkpoint` to continue without them',
    });
  }
  if (!hasReplicas || missing.length > MAX_MISSING) {
    throw new StoreError('STORE_CORRUPT', `${directory}: the log has a gap from ${first} to ${next}`, {
      hint: `restore the missing segments, or move those below ${next} away to continue without them`,
    });
  }
  return missing;
}
