/**
 * A wait or timeout that doubles after each incident and halves after each period without one, so that old incidents
 * stop counting. Performs no I/O; times are monotonic ms.
 */
export class DecayingBackoff {
  private raised: number;
  private raisedMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly limits: { readonly min: number; readonly max: number; readonly halfLifeMs: number }) {
    this.raised = limits.min;
  }

  /** From `min` to `max`, in their unit. */
  valueAt(nowMs: number): number {
    const { min, halfLifeMs } = this.limits;
    return Math.max(min, this.raised / 2 ** Math.floor((nowMs - this.raisedMs) / halfLifeMs));
  }

  /** Records an incident. */
  raise(nowMs: number): void {
    this.raised = Math.min(2 * this.valueAt(nowMs), this.limits.max);
    this.raisedMs = nowMs;
  }
}
