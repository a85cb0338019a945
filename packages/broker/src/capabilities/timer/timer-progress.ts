/** All timer messages with a slot before `beforeMs` and a commit log offset below `below` are done. */
export type DoneRange = readonly [beforeMs: number, below: number];

/**
 * Which timer messages are delivered, rolled or recalled. Time alone cannot say: after a failover or a clock step, a
 * new message can be due in a slot that was already delivered. There are usually two ranges.
 */
export type TimerProgress = readonly DoneRange[];

/** The `beforeMs` of the range that reaches up to the oldest pending message. It absorbs all others but the latest. */
export const ALL_SLOTS = Number.MAX_SAFE_INTEGER;

/** A delete marker counts as this much later than its slot, so that it stays until the slot is finished. */
const MARKER_MS = 1;

/** The range of a slot's first messages, and of everything in earlier slots. */
export const partOfSlot = (slotMs: number, below: number): DoneRange => [slotMs + MARKER_MS, below];

/** Whether the delivery of a slot has begun, but not ended. */
export const isBegun = (progress: TimerProgress | undefined, slotMs: number): boolean =>
  progress?.some(([beforeMs]) => beforeMs === slotMs + MARKER_MS) === true;

/** The range of a slot's messages and delete markers, and of everything in earlier slots. */
export const wholeSlot = (slotMs: number, below: number): DoneRange => [slotMs + MARKER_MS + 1, below];

/** The commit log offset below which the messages of a slot, or its delete markers, are done. */
export function doneBelow(progress: TimerProgress | undefined, slotMs: number, isMarker = false): number {
  const timeMs = isMarker ? slotMs + MARKER_MS : slotMs;
  let offset = 0;
  for (const [beforeMs, below] of progress ?? []) if (timeMs < beforeMs && below > offset) offset = below;
  return offset;
}

/** @returns the same object if it already contains `range` */
export function withRange(progress: TimerProgress = [], range: DoneRange): TimerProgress {
  const contains = (a: DoneRange, b: DoneRange): boolean => a[0] >= b[0] && a[1] >= b[1];
  if (range[1] <= 0 || progress.some((one) => contains(one, range))) return progress;
  const latestMs = range[0] === ALL_SLOTS ? deliveredBeforeMs(progress) : undefined;
  return [...progress.filter((one) => one[0] === latestMs || !contains(range, one)), range];
}

/** No message of this or a later slot has been delivered by the wheel. */
export const deliveredBeforeMs = (progress: TimerProgress = []): number =>
  Math.max(0, ...progress.map(([beforeMs]) => (beforeMs === ALL_SLOTS ? 0 : beforeMs)));
