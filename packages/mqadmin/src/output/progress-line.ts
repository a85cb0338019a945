const INTERVAL_MS = 200;
const CLEAR_LINE = '\r\u001b[K';

/** A line on a terminal that is overwritten as a command goes on. */
export class ProgressLine {
  private shownMs: number | undefined;

  /** @param write undefined if there is no terminal */
  constructor(private readonly write: ((text: string) => void) | undefined) {}

  show(textOf: () => string): void {
    if (this.write === undefined) return;
    const nowMs = performance.now();
    if (nowMs - (this.shownMs ?? -Infinity) < INTERVAL_MS) return;
    this.shownMs = nowMs;
    this.write(CLEAR_LINE + textOf());
  }

  clear(): void {
    if (this.shownMs !== undefined) this.write?.(CLEAR_LINE);
    this.shownMs = undefined;
  }
}
