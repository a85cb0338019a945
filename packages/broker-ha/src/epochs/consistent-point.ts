import type { EpochEntry } from './epoch-entry';

/** Two logs are identical up to byte offset `point`. `epoch` is their newest common epoch, or -1. */
export interface Consistency {
  readonly point: number;
  readonly epoch: number;
}

/**
 * Finds where a slave's log diverges from its master's. Each epoch has one writer, so the logs are identical up to the
 * smaller end of their newest common (epoch, start offset) entry.
 *
 * A log without entries is empty or predates controller mode. In the latter case it is assumed to share a prefix with
 * the master's log only if the master's epoch 1 starts above offset 0 (see `advertisedEpochs`).
 *
 * @param ownMin first offset of the local log; older files and their epochs may have been deleted
 * @returns undefined when nothing is known to be common
 * @source AutoSwitchHAClient.doTruncate, EpochFileCache.findConsistentPoint
 */
export function findConsistency(
  own: readonly EpochEntry[],
  ownMax: number,
  master: readonly EpochEntry[],
  masterMax: number,
  ownMin = 0,
): Consistency | undefined {
  if (own.length === 0) return withoutHistory(ownMax, master, masterMax);
  for (let i = own.length - 1; i >= 0; i--) {
    const mine = own[i] as EpochEntry;
    const at = master.findIndex((entry) => entry.epoch === mine.epoch && entry.startOffset === mine.startOffset);
    if (at < 0) continue;
    return { point: Math.min(endOf(own, i, ownMax), endOf(master, at, masterMax)), epoch: mine.epoch };
  }
  // Both histories are complete and diverge at offset 0, where an empty epoch was replaced.
  const fromTheBeginning = own[0]?.startOffset === 0 && master[0]?.startOffset === 0;
  if (ownMax === 0 || fromTheBeginning) return { point: 0, epoch: -1 };
  return preControllerConsistency(own, master, ownMin);
}

/** Like {@link findConsistency}, but returns only the offset, or -1. */
export function findConsistentPoint(
  own: readonly EpochEntry[],
  ownMax: number,
  master: readonly EpochEntry[],
  masterMax: number,
): number {
  return findConsistency(own, ownMax, master, masterMax)?.point ?? -1;
}

/**
 * Handles an upgraded classic pair in which the former slave was elected first and the former master later. Their data
 * from before controller mode is identical up to the earlier of the two first epochs.
 */
function preControllerConsistency(
  own: readonly EpochEntry[],
  master: readonly EpochEntry[],
  ownMin: number,
): Consistency | undefined {
  const mine = own[0];
  const theirs = master[0];
  if (mine === undefined || mine.startOffset <= ownMin || !theirs?.startOffset) return undefined;
  if (mine.epoch !== 1 && theirs.epoch !== 1) return undefined;
  return { point: Math.min(mine.startOffset, theirs.startOffset), epoch: -1 };
}

function withoutHistory(ownMax: number, master: readonly EpochEntry[], masterMax: number): Consistency | undefined {
  if (ownMax === 0) return { point: 0, epoch: -1 };
  const first = master[0];
  if (first === undefined) return { point: Math.min(ownMax, masterMax), epoch: -1 };
  return first.epoch === 1 && first.startOffset > 0
    ? { point: Math.min(ownMax, first.startOffset), epoch: -1 }
    : undefined;
}

/** An epoch ends where the next begins, the last one with the log; never beyond the log (`epoch-above-log`). */
function endOf(entries: readonly EpochEntry[], index: number, max: number): number {
  return Math.min(entries[index + 1]?.startOffset ?? max, max);
}
