/** Log bytes dispatched per event-loop tick, so that a backlog does not block other work. */
export const DISPATCH_PER_TICK = 4 << 20;
/** A few bytes of KEYS or of LMQ names make an index entry or a unit, so each counts as this many more. */
export const LIST_BYTE_COST = 16;
/** The first unit of a batch queue creates a directory and a file at once, which counts as this many bytes. */
export const NEW_BATCH_QUEUE_COST = 128 << 10;

/** An upper bound on the event-loop ticks that the dispatch of records takes. Usually a small fraction. */
export const dispatchTicks = (recordBytes: number, propertyBytes: number): number =>
  (recordBytes + LIST_BYTE_COST * propertyBytes) / DISPATCH_PER_TICK;
