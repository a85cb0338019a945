/**
 * Measures, again and again, how long a group needs to finish the messages that it has at one moment. Unlike the wait
 * of an offset, this shows the length of jobs that overlap, which move the offset as often as they arrive.
 */
export class Turnaround {
  private goal: { readonly count: number; readonly sinceMs: number } | undefined;

  /**
   * @param begun all messages that the group has had so far
   * @param finished those that it is done with
   * @returns the result in milliseconds, if a measurement has just ended
   */
  sample(nowMs: number, begun: number, finished: number): number | undefined {
    const { goal } = this;
    if (goal !== undefined && finished < goal.count) return undefined;

    this.goal = begun > finished ? { count: begun, sinceMs: nowMs } : undefined;
    return goal && nowMs - goal.sinceMs;
  }

  /** Abandons the present measurement, after an offset reset. */
  clear(): void {
    this.goal = undefined;
  }
}
