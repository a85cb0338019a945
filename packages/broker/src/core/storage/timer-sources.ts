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

/** Lets pop follow the timers, although capabilities do not import each other. Without a source, nothing is pending. */
export class TimerSources implements TimerSource {
  private readonly sources: TimerSource[] = [];

  add(source: TimerSource): void {
    this.sources.push(source);
  }

  oldestOffset(): number {
    return Math.min(...this.sources.map((source) => source.oldestOffset()));
  }

  earliestSlotMs(logEnd: number): number | undefined {
    const slots = this.sources.map((source) => source.earliestSlotMs(logEnd));
    return slots.every((slotMs) => slotMs !== undefined) ? Math.min(...slots) : undefined;
  }
}
