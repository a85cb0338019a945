/** A reader that has not pulled for this long asks whether its offset was reset. */
const INTERVAL_MS = 5000;

/**
 * Notices an offset reset in a queue that is blocked or full. A broker announces a reset in the response to the next
 * pull, which such a queue does not send, and ignores commits until then. So the sign of a reset is a stored offset
 * that differs from the committed one. Asking for it transfers no message, unlike a pull. Performs no I/O.
 */
export class ResetCheck {
  /** Set until the next pull, which settles it. */
  isSuspected = false;
  private isRunning = false;
  private quietSinceMs: number | undefined;

  notePull(): void {
    this.isSuspected = false;
    this.quietSinceMs = undefined;
  }

  /** Call it regularly while no pull is in flight. If it returns true, `end` must follow. */
  begin(nowMs: number): boolean {
    this.quietSinceMs ??= nowMs;
    if (this.isRunning || nowMs - this.quietSinceMs < INTERVAL_MS) return false;
    this.isRunning = true;
    this.quietSinceMs = nowMs;
    return true;
  }

  end(isSuspected: boolean): void {
    this.isRunning = false;
    this.isSuspected = isSuspected;
  }
}
