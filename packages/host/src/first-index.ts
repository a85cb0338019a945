/**
 * Bisects [0, `length`) for the first index that satisfies a condition, as all later ones must. `length` if none does.
 */
export function firstIndex(length: number, isReached: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    // Not a shift: a queue can have more than 2^31 messages.
    const middle = Math.floor((low + high) / 2);
    if (isReached(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
