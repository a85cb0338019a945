/** A long wait stays usual for at least this long after the group has last been that slow. */
const REMEMBER_MS = 15 * 60_000;

/**
 * How long the jobs of one consumer group are known to take, so that `doctor` can tell a long job from a stall.
 *
 * One long wait may have been a stall too, so it must be forgotten. Time alone cannot decide that, because a worker
 * may get one job a day. A wait is therefore forgotten only when the group has shown that it works faster.
 */
export class UsualWait {
  ms = 0;
  private confirmedAtMs = 0;

  /** The group has made progress after it had made none for `waitedMs`. */
  waitEnded(nowMs: number, waitedMs: number): void {
    if (waitedMs <= this.ms) return;
    this.ms = waitedMs;
    this.confirmedAtMs = nowMs;
  }

  /**
   * The group has needed `turnaroundMs` for the messages that it had. That includes their time in the queue, so it can
   * confirm a wait, but cannot lengthen one.
   */
  workFinished(nowMs: number, turnaroundMs: number): void {
    if (2 * turnaroundMs >= this.ms) {
      this.confirmedAtMs = nowMs;
    } else if (nowMs - this.confirmedAtMs >= REMEMBER_MS) {
      this.ms = 0;
    }
  }
}
