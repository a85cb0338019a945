import type { StoredMessage } from '@batonmq/message';
import type { EarlyReader } from '../../core/storage/timer-sources';
import type { Now } from '../../state/state-machine';
import type { TimerStore } from './files/timer-store';
import type { Slot } from './files/timer-wheel';
import { SlotDelivery } from './slot-delivery';
import type { TimerOutput } from './timer-output';
import { doneBelow, type TimerProgress } from './timer-progress';

/** Exceeds the differences of clocks, and the distance by which a message can be linked beyond the window. */
const MARGIN_MS = 300_000;
/** While a clock is behind, all slots look distant. A short fault of that kind should not cause any work. */
const GRACE_MS = 10_000;
const RETRY_MS = 1000;
/** The wait after a message whose copy would exceed a size limit. */
const TOO_LARGE_RETRY_MS = 3_600_000;

/**
 * Clears the slots beyond the roll window, which only a clock that was ahead can have filled (decision 17).
 *
 * Retention keeps the log from the oldest record in the wheel, so such a slot would keep it until the wrong time
 * arrives. Its records are therefore rolled, like those with a long delay: copies at the end of the log wait for the
 * same due time. Records that an early reader has finished are dropped.
 */
export class DistantSlots {
  /** Whether the latest rolling has met a message that it cannot copy. The caller must then abandon it. */
  hasGivenUp = false;
  /** The monotonic time before which no slot is begun; undefined while no slot is distant. */
  private notBeforeMs: number | undefined;

  /** @param nextSlot finds the earliest slot with a pending node below a commit log offset */
  constructor(
    private readonly timers: TimerStore,
    private readonly output: TimerOutput,
    private readonly readers: readonly EarlyReader[],
    private readonly nextSlot: (below: number) => Slot | undefined,
  ) {}

  /** @returns the rolling of the earliest distant slot, if it can begin now @throws NotCached */
  begin(progress: TimerProgress | undefined, now: Now): SlotDelivery | undefined {
    const { wheel, shape } = this.timers;
    const limitMs = now.wallMs + shape.windowSlots * shape.precisionMs + MARGIN_MS;
    if ((wheel.slots.at(-1)?.timeMs ?? 0) <= limitMs) {
      this.notBeforeMs = undefined;
      return undefined;
    }
    this.notBeforeMs ??= now.monotonicMs + GRACE_MS;
    if (now.monotonicMs < this.notBeforeMs) return undefined;
    const slot = wheel.slots.find(
      ({ timeMs, lastPhy }) => timeMs > limitMs && lastPhy >= doneBelow(progress, timeMs, true),
    );
    this.hasGivenUp = false;
    const delivery = slot && this.rollingOf(slot, progress, now);
    if (delivery === undefined) this.notBeforeMs = now.monotonicMs + RETRY_MS;
    return delivery;
  }

  private rollingOf(slot: Slot, progress: TimerProgress | undefined, now: Now): SlotDelivery | undefined {
    const { output } = this;
    const below = slot.lastPhy + 1;
    // The progress of a slot also covers all earlier slots up to the same offset, so those must be done first.
    if (this.nextSlot(below) !== slot) return undefined;
    const tests = this.readers.map((reader) => reader.finishedBelow(below, now.wallMs));
    if (tests.includes(undefined)) return undefined;
    const range = { slotMs: slot.timeMs, from: doneBelow(progress, slot.timeMs), below, rollsAll: true };
    return new SlotDelivery(this.timers.readSlot(slot), range, {
      get hasBudget() {
        return output.hasBudget;
      },
      message: (entry, slotMs) => output.message(entry, slotMs),
      postpone: (entry) => output.postpone(entry),
      deliver: (message) => tests.some((isFinished) => isFinished?.(message)) || this.roll(message, now),
      deleted: () => output.deleted(),
      digest: (key) => output.digest(key),
    });
  }

  /** A copy also records the clock, for which its properties may have no room. The message then stays in its slot. */
  private roll(message: StoredMessage, now: Now): boolean {
    const outcome = this.output.rollEarly(message);
    if (outcome !== 'illegal') return outcome === 'stored';
    this.hasGivenUp = true;
    this.notBeforeMs = now.monotonicMs + TOO_LARGE_RETRY_MS;
    return false;
  }
}
