/** The time between two values of a backlog's history. */
export const STEP_SECONDS = 10;
/** The shortest periods, in steps. It takes longer to tell a steady backlog from one that shrinks slowly. */
const MIN_GROWING_STEPS = 3;
const MIN_STEADY_STEPS = 8;
/** A steady backlog is reported only if its oldest message gets older by this share of the time that passes. */
const STEADY_AGEING = 0.5;
/** A backlog that stays below its peak for this many steps longer than it used to is being worked off. */
const TURN_STEPS = 2;

/** The backlog of the queues that one consumer works on, if its oldest message is old and getting older. */
export interface Backlog {
  /** The waiting messages at each step, the oldest first. */
  readonly waiting: readonly number[];
  /** The messages that were consumed meanwhile. */
  readonly consumed: number;
  /** How much older the oldest message has become per unit of time: 1 if the consumer makes no headway at all. */
  readonly ageing: number;
}

/** The periods in which a backlog did not shrink. `from` and `to` are indexes of `waiting`. */
interface Rise {
  readonly from: number;
  readonly to: number;
  /** A change of up to this many messages may be chance. */
  readonly margin: number;
}

/**
 * Decides whether a consumer falls behind. The age of the oldest message cannot show that alone, because the messages
 * of a burst also get older while they are worked off. The difference is that the backlog of a burst shrinks.
 *
 * A consumer begins to fall behind when its backlog has not shrunk in three equal periods in a row, which neither one
 * burst nor two can cause. Every length of period is tried, so one of them fits the rhythm of a producer that sends in
 * batches. It stops falling behind only when the backlog has clearly turned, so that neither chance nor the pause
 * between two batches ends the warning.
 *
 * @returns the number of steps for which it is known to have fallen behind; undefined if it does not
 */
export function stepsBehind(backlog: Backlog): number | undefined {
  const last = backlog.waiting.length - 1;
  for (let to = last; to > 0; to--) {
    const rise = riseUntil(backlog, to);
    if (rise !== undefined) return hasTurned(backlog.waiting, rise) ? undefined : last - rise.from;
  }
  return undefined;
}

function riseUntil({ waiting, consumed, ageing }: Backlog, to: number): Rise | undefined {
  const perStep = consumed / (waiting.length - 1);
  // Consumers commit their offsets every 5 s, which is half a step.
  const jitter = perStep / 2 + 1;
  for (let steps = MIN_GROWING_STEPS; 2 * steps <= to; steps++) {
    const from = to - 3 * steps;
    // The backlog with which the history begins counts as growth, like any other burst.
    const after = (period: number): number => waiting[from + period * steps] ?? 0;
    const peakIn = (period: number): number =>
      Math.max(0, ...waiting.slice(Math.max(0, from + (period - 1) * steps + 1), from + period * steps + 1));
    const changes = [after(1) - after(0), after(2) - after(1), after(3) - after(2)];
    // Periods that are a little shorter than a producer's rhythm end ever closer to a batch, which looks like growth.
    const least = Math.min(...changes, peakIn(2) - peakIn(1), peakIn(3) - peakIn(2));
    // The number of messages that arrive at random varies by its square root.
    const margin = jitter + Math.sqrt(perStep * steps);

    const canBeSteady = from >= 0 && steps >= MIN_STEADY_STEPS && ageing >= STEADY_AGEING;
    const isSteady = canBeSteady && Math.min(least, after(3) - after(0)) >= -jitter;
    if (least > margin || isSteady) return { from: Math.max(0, from), to, margin };
  }
  return undefined;
}

/** Whether the backlog has since stayed below its peak for clearly longer than it did during the rise. */
function hasTurned(waiting: readonly number[], { from, to, margin }: Rise): boolean {
  let peak = 0;
  let stepsBelow = 0;
  let usualSteps = 0;
  for (const [at, count] of waiting.entries()) {
    if (at < from) continue;
    peak = Math.max(peak, count);
    if (count < peak - margin) {
      stepsBelow += 1;
    } else {
      if (at <= to) usualSteps = Math.max(usualSteps, stepsBelow);
      stepsBelow = 0;
    }
    if (at >= to && stepsBelow >= 1.5 * usualSteps + TURN_STEPS) return true;
  }
  return false;
}
