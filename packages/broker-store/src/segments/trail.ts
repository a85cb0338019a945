/** Keeps a queue's entry in the catalog below 256 B. */
const MAX_SEGMENTS = 12;

/**
 * Shortcuts to the segments that have messages of a queue: how many were added, and the numbers of some, sparser
 * towards the past as in a Fenwick tree. The catalog has the current trail and each index the one before it, so a
 * search takes logarithmic time however many segments of other queues lie between. It is only a hint: a repeated upload
 * leaves it incomplete.
 */
export type Trail = readonly [added: number, ...segments: number[]];

export function extendTrail(trail: Trail | undefined, segment: number): Trail {
  const [before, ...segments] = trail ?? [0];
  const added = before + 1;
  for (let bits = added; bits % 2 === 0; bits /= 2) segments.pop();
  return [added, ...segments.slice(1 - MAX_SEGMENTS), segment];
}
