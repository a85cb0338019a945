import type { Now } from '../../../state/state-machine';
import { Countdown } from '../../../state/countdown';

/** A message that was delivered and is not acknowledged. */
export interface Lease {
  readonly offset: number;
  /** Earlier deliveries that count as failed attempts. */
  readonly failures: number;
  /** `delivered` and `suspended` belong to the latest batch; `waiting` was left out of it. */
  readonly state: 'delivered' | 'suspended' | 'waiting';
  /** End of the invisible time, in epoch ms. */
  readonly untilMs: number;
}

/** A group's progress in one lite topic. The functions of this module are pure. */
export interface Cursor {
  /** The first offset that was never delivered. */
  readonly next: number;
  /** Ascending. Nothing new is delivered while there are any. */
  readonly leases: readonly Lease[];
  /** Identifies the latest batch in receipt handles; see {@link nextPopTime}. */
  readonly popTime: number;
  readonly attemptId?: string | undefined;
  /** The clock reading from which the latest invisible time was counted. */
  readonly changedMs: number;
  /** Counts the invisible times from `changedMs`. */
  readonly countdown: Countdown;
  /** In an exclusive group: the client that subscribed last. */
  readonly owner?: string | undefined;
}

/** One pop. */
export interface Batch {
  readonly popTime: number;
  readonly attemptId: string | undefined;
  readonly now: Now;
  readonly invisibleMs: number;
}

export const cursorAt = (next: number): Cursor => ({
  next,
  leases: [],
  popTime: 0,
  changedMs: 0,
  countdown: new Countdown(),
});

/** Pops within one millisecond run ahead of the clock by less than this. */
const MAX_POP_TIME_LEAD_MS = 100;

/**
 * The pop time of the next batches of these cursors. It does not count on from one that a wrong clock has left: a
 * former master would have given the same value to a batch that the failover lost, and its acks would apply to other
 * messages.
 */
export const nextPopTime = (cursors: readonly Cursor[], nowMs: number): number =>
  Math.max(nowMs, ...cursors.map(({ popTime }) => (popTime - nowMs < MAX_POP_TIME_LEAD_MS ? popTime + 1 : 0)));

/** The first unacknowledged offset. */
export const committedOf = ({ leases, next }: Cursor): number => leases[0]?.offset ?? next;

/** Continues at `offset`. Handles of the batch in flight become invalid. */
export const movedTo = (cursor: Cursor, offset: number): Cursor => ({ ...cursor, next: offset, leases: [] });

/** Skips the messages below `offset`, which no longer exist. */
export function skipBelow(cursor: Cursor, offset: number): Cursor {
  if (committedOf(cursor) >= offset) return cursor;
  return {
    ...cursor,
    next: Math.max(cursor.next, offset),
    leases: cursor.leases.filter((one) => one.offset >= offset),
  };
}

const changedAt = (now: Now): Pick<Cursor, 'changedMs' | 'countdown'> => ({
  changedMs: now.wallMs,
  countdown: Countdown.startedAt(now.monotonicMs),
});

/** The same invisible times, counted from `now`. Their wall times move if the clock has stepped. */
function countedFrom(cursor: Cursor, now: Now): Cursor {
  const stepMs = cursor.countdown.stepSince(cursor.changedMs, now);
  const moved = (one: Lease): Lease => (one.state === 'waiting' ? one : { ...one, untilMs: one.untilMs + stepMs });
  return { ...cursor, ...changedAt(now), leases: cursor.leases.map(moved) };
}

/** A retry of the pop that got the latest batch: its response was lost. */
const isRetry = (cursor: Cursor, attemptId: string | undefined): boolean =>
  attemptId !== undefined && attemptId === cursor.attemptId;

/** Milliseconds until the next batch may be delivered; 0 if it may now. */
export function blockedMs(cursor: Cursor, now: Now, attemptId?: string): number {
  if (isRetry(cursor, attemptId)) return 0;
  const { changedMs, countdown, leases } = cursor;
  const untilMs = Math.max(...leases.map((one) => one.untilMs));
  return Math.max(0, Math.ceil(countdown.remainingMs(changedMs, untilMs - changedMs, now)));
}

/** Ends the latest batch. What was delivered and neither acknowledged nor suspended counts as a failed attempt. */
export function endBatch(cursor: Cursor, attemptId: string | undefined): Cursor {
  const counted = isRetry(cursor, attemptId) ? 0 : 1;
  const leases = cursor.leases.map(({ offset, failures, state }): Lease => {
    return { offset, failures: failures + (state === 'delivered' ? counted : 0), state: 'waiting', untilMs: 0 };
  });
  return { ...cursor, leases };
}

/**
 * How many messages from the committed offset the next batch may have, after {@link endBatch}. A message that has
 * failed is delivered alone, so that it does not use up the attempts of those behind it.
 */
export function batchLimit({ leases }: Cursor): number {
  const [first] = leases;
  if (first === undefined) return Infinity;
  const end = leases.findIndex(({ offset, failures }, index) => failures > 0 || offset !== first.offset + index);
  return end < 0 ? leases.length : Math.max(1, end);
}

/** Records a batch, after {@link endBatch}. @param offsets ascending, from the committed offset */
export function deliver(cursor: Cursor, offsets: readonly number[], batch: Batch): Cursor {
  const { popTime, attemptId, now, invisibleMs } = batch;
  const last = offsets.at(-1) ?? -1;
  const delivered = offsets.map((offset): Lease => {
    const failures = cursor.leases.find((one) => one.offset === offset)?.failures ?? 0;
    return { offset, failures, state: 'delivered', untilMs: now.wallMs + invisibleMs };
  });
  const leases = [...delivered, ...cursor.leases.filter(({ offset }) => offset > last)];
  return { ...cursor, next: Math.max(cursor.next, last + 1), leases, popTime, attemptId, ...changedAt(now) };
}

/** `done`: acknowledged already. `outdated`: delivered again since. `unknown`: not of this batch. */
export function standingOf(
  cursor: Cursor,
  offset: number,
  popTime: number,
): 'leased' | 'done' | 'outdated' | 'unknown' {
  const lease = cursor.leases.find((one) => one.offset === offset);
  if (lease === undefined && offset < cursor.next) return 'done';
  if (popTime !== cursor.popTime || cursor.leases.length === 0) return 'outdated';
  return lease === undefined || lease.state === 'waiting' ? 'unknown' : 'leased';
}

/** A consumer that responds has received its batch, so a pop with the same attempt id is no retry. */
const received = (cursor: Cursor, leases: readonly Lease[]): Cursor => ({ ...cursor, leases, attemptId: undefined });

export const acknowledge = (cursor: Cursor, offset: number): Cursor =>
  received(
    cursor,
    cursor.leases.filter((one) => one.offset !== offset),
  );

/**
 * Changes the invisible time of one message. It does not undo a suspension, because proxies renew all that they hold.
 */
export function hide(cursor: Cursor, offset: number, now: Now, invisibleMs: number): Cursor {
  const change = (one: Lease): Lease =>
    one.offset === offset && one.state === 'delivered' ? { ...one, untilMs: now.wallMs + invisibleMs } : one;
  const current = countedFrom(cursor, now);
  return { ...current, leases: current.leases.map(change) };
}

/** Postpones a message and the rest of its batch, without counting an attempt. */
export function suspend(cursor: Cursor, offset: number, now: Now, invisibleMs: number): Cursor {
  const change = (one: Lease): Lease =>
    one.offset >= offset && one.state !== 'waiting'
      ? { ...one, state: 'suspended', untilMs: now.wallMs + invisibleMs }
      : one;
  const current = countedFrom(cursor, now);
  return received(current, current.leases.map(change));
}

/** Ends the suspensions. A message that is being handled, or that waits for its retry, stays invisible. */
export function resume(cursor: Cursor, now: Now): Cursor {
  const current = countedFrom(cursor, now);
  const change = (one: Lease): Lease => (one.state === 'suspended' ? { ...one, untilMs: now.wallMs } : one);
  return { ...current, leases: current.leases.map(change) };
}
