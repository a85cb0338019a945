const MAX_DELTA_MS = 0x7fff_ffff;
/** Slots kept empty so that the wheel cannot wrap onto pending slots. */
const BLANK_SLOTS = 60;

/** The dimensions of a timer wheel. */
export interface WheelShape {
  /** Width of a slot. */
  readonly precisionMs: number;
  /** Half the number of slots in the wheel file; normally `WHEEL_SLOTS`. */
  readonly slots: number;
  /** Maximum number of slots a message is scheduled ahead. Later messages are rolled. */
  readonly windowSlots: number;
}

/** The number of seconds in seven days, regardless of the precision. @source TimerMessageStore.TIMER_WHEEL_TTL_DAY */
export const WHEEL_SLOTS = 7 * 24 * 3600;

/** Computes the wheel dimensions from the configuration. An out-of-range window is replaced by the maximum. */
export function wheelShape(precisionMs: number, timerRollWindowSlot: number, slots = WHEEL_SLOTS): WheelShape {
  const largest = Math.min(slots - BLANK_SLOTS, Math.floor(MAX_DELTA_MS / precisionMs));
  const fits = timerRollWindowSlot >= 2 && timerRollWindowSlot <= largest;
  return { precisionMs, slots, windowSlots: fits ? timerRollWindowSlot : largest };
}

/** Rounds a time in epoch milliseconds down to the start of its slot. */
export function slotTime(timeMs: number, precisionMs: number): number {
  return timeMs - (timeMs % precisionMs);
}

export interface SlotAssignment {
  readonly slotMs: number;
  /** When the slot is due, the message is put into the timer topic again instead of being delivered. */
  readonly roll: boolean;
}

/**
 * Assigns the slot for a message written at `writeMs` (a slot time) and due at `dueMs`. A message beyond the window is
 * rolled at the window's end, or at its middle if it is due soon after the end. Both times come from the record, so all
 * replicas choose the same slot.
 * @source TimerMessageStore.doEnqueue
 */
export function assignSlot(dueMs: number, writeMs: number, shape: WheelShape): SlotAssignment {
  const { precisionMs, windowSlots } = shape;
  const beyond = dueMs - writeMs - windowSlots * precisionMs;
  if (beyond < 0) return { slotMs: slotTime(dueMs, precisionMs), roll: false };
  const near = beyond < Math.floor(windowSlots / 3) * precisionMs;
  const ahead = near ? Math.floor(windowSlots / 2) : windowSlots;
  return { slotMs: writeMs + ahead * precisionMs, roll: true };
}

/** How much later than its store time a Java broker is assumed to enqueue a message, at most. */
const JAVA_ENQUEUE_LAG_MS = 60_000;

/**
 * Whether a message is rolled here but perhaps not by a Java broker, which starts the window when it enqueues the
 * message. A delay of two days is such a case by default.
 */
export function isAtWindowEnd(dueMs: number, writeMs: number, { precisionMs, windowSlots }: WheelShape): boolean {
  const windowMs = windowSlots * precisionMs;
  const beyond = dueMs - writeMs - windowMs;
  return beyond >= 0 && beyond < Math.min(JAVA_ENQUEUE_LAG_MS, windowMs / 10);
}
