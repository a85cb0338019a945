import type { EpochEntry } from './epoch-entry';

/**
 * The epochs sent in the handshake: the recorded ones, preceded by the empty epochs that the first one has replaced.
 *
 * A master that is elected twice without a write in between records only the later epoch. Slaves still need the earlier
 * ones. A Java slave that has seen only an empty epoch needs a matching entry. A slave whose log predates controller
 * mode needs epoch 1, which marks the end of the records without an epoch.
 *
 * The earlier epochs are known to be empty if the first recorded one starts at offset 0, or after the start of the log.
 * Otherwise they may have been deleted together with old files.
 *
 * @param minOffset first offset of the log; -1 if it is empty
 * @param atMost maximum number of entries; the newest are kept
 */
export function advertisedEpochs(
  epochs: readonly EpochEntry[],
  minOffset: number,
  atMost: number,
): readonly EpochEntry[] {
  const [first] = epochs;
  const room = atMost - epochs.length;
  if (first === undefined || room <= 0) return epochs.slice(-atMost);
  const { epoch, startOffset } = first;
  const isComplete = startOffset === 0 || (minOffset >= 0 && minOffset < startOffset);
  const count = isComplete ? Math.min(room, Math.max(0, epoch - 1)) : 0;
  const empty = Array.from({ length: count }, (_, i) => ({ epoch: epoch - count + i, startOffset }));
  return [...empty, ...epochs];
}
