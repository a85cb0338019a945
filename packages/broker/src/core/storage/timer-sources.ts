import type { StoredMessage } from '@batonmq/message';

/** Tells how far the delivery of timer messages has come. */
export interface TimerSource {
  /** The commit log offset below which all timer messages are durably delivered. */
  oldestOffset(): number;
  /**
   * The earliest slot time (epoch ms) of the timer messages whose delivery is not confirmed; Infinity if there are
   * none. Undefined until those below the commit log offset `logEnd` are known.
   */
  earliestSlotMs(logEnd: number): number | undefined;
}

/** Handles some timer messages without waiting for their slot, such as those that a wrong clock has put far ahead. */
export interface EarlyReader {
  /**
   * @param wallMs the current time
   * @returns a test for the records of the timer topic that the wheel need not deliver any more; undefined while work
   * on those below `logOffset` remains
   * @throws NotCached, also from the test
   */
  finishedBelow(logOffset: number, wallMs: number): ((record: StoredMessage) => boolean) | undefined;
  /** What must be written again so that a pending record's log file can be deleted; undefined for nothing. */
  partToMove?(record: StoredMessage, wallMs: number): StoredMessage | undefined;
}

/** Lets pop follow the timers, although capabilities do not import each other. Without a source, nothing is pending. */
export class TimerSources implements TimerSource {
  readonly earlyReaders: EarlyReader[] = [];
  private readonly sources: TimerSource[] = [];

  add(source: TimerSource): void {
    this.sources.push(source);
  }

  addEarlyReader(reader: EarlyReader): void {
    this.earlyReaders.push(reader);
  }

  oldestOffset(): number {
    return Math.min(...this.sources.map((source) => source.oldestOffset()));
  }

  earliestSlotMs(logEnd: number): number | undefined {
    const slots = this.sources.map((source) => source.earliestSlotMs(logEnd));
    return slots.every((slotMs) => slotMs !== undefined) ? Math.min(...slots) : undefined;
  }
}
