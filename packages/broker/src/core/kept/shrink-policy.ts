/** Decides which kept files are written again. Pure. */

/** Each byte is then copied about once more, on average. */
const DEAD_SHARE = 0.5;
/** When sends are about to be rejected. */
const URGENT_DEAD_SHARE = 0.1;
/** Expired messages leave the disk within a day, as those of the log do. */
const MAX_DEAD_MS = 86_400_000;
/** Larger files are not merged, because there can be only so many of them. */
const SMALL_BYTES = 64 << 20;

export interface FileFacts {
  /** The sizes of its records. */
  readonly liveBytes: number;
  readonly deadBytes: number;
  readonly hasDead: boolean;
  /** See `KeptFiles.condemned`. */
  readonly isCondemned: boolean;
  /** It is damaged, or a gap follows it. */
  readonly isIsolated: boolean;
  readonly ageMs: number;
  /** See `IndexBuilder.load`. */
  readonly load: number;
}

export interface ShrinkLimits {
  readonly isUrgent: boolean;
  readonly logFileSize: number;
}

/**
 * @param files in log order
 * @returns the adjacent files that one new file should replace next; none if there is nothing to do
 */
export function nextRewrite<F extends FileFacts>(files: readonly F[], { isUrgent, logFileSize }: ShrinkLimits): F[] {
  const deadShare = isUrgent ? URGENT_DEAD_SHARE : DEAD_SHARE;
  const wasteful = files.find(({ liveBytes, deadBytes, hasDead, isCondemned, ageMs }) => {
    return hasDead && (isCondemned || ageMs > MAX_DEAD_MS || deadBytes >= deadShare * (liveBytes + deadBytes));
  });
  if (wasteful !== undefined) return [wasteful];

  // A forgotten topic adds a tiny file for each log file. They are merged like the digits of a binary counter, so there
  // are few of them, and each record is copied a few times.
  const maxBytes = Math.min(SMALL_BYTES, logFileSize / 2);
  for (let at = 1; at < files.length && !isUrgent; at++) {
    const older = files[at - 1] as F;
    const newer = files[at] as F;
    const fits = older.liveBytes + newer.liveBytes <= maxBytes && older.load + newer.load <= 0.5;
    const isApart = older.isIsolated || newer.isIsolated;
    if (fits && !isApart && older.liveBytes <= 2 * newer.liveBytes) return [older, newer];
  }
  return [];
}
