import type { Host } from './host';

/** `min` and `max` are in the unit of the value, usually ms. */
interface BackoffLimits {
  readonly min: number;
  readonly max: number;
  /** The value halves after each such period without a failure, so that old failures stop counting. Default: never. */
  readonly halfLifeMs?: number;
}

/**
 * A delay or timeout that doubles after each failure, from `min` up to `max`. Performs no I/O; times are monotonic ms.
 */
export class Backoff {
  private raised: number;
  private raisedMs = 0;

  /** @param random if given, `next` adds up to 25 % of jitter */
  constructor(
    private readonly limits: BackoffLimits,
    private readonly random?: Pick<Host['random'], 'next'>,
  ) {
    this.raised = limits.min;
  }

  /** The value after so many failures, for a caller that counts them itself. */
  static after(failures: number, { min, max }: BackoffLimits): number {
    // 0 times Infinity, which the power reaches after 1,024 failures, is not a number.
    return min === 0 ? 0 : Math.min(min * 2 ** failures, max);
  }

  /** The value as the last failure left it. */
  get value(): number {
    return this.raised;
  }

  /** The value, halved for each `halfLifeMs` since the last failure. */
  valueAt(nowMs: number): number {
    const { min, halfLifeMs = Infinity } = this.limits;
    if (this.raised === min) return min;
    return Math.max(min, this.raised / 2 ** Math.floor((nowMs - this.raisedMs) / halfLifeMs));
  }

  /** Records a failure. Its time matters only with `halfLifeMs`. */
  raise(nowMs = this.raisedMs): void {
    this.raised = Math.min(2 * this.valueAt(nowMs), this.limits.max);
    this.raisedMs = nowMs;
  }

  /** Records a failure. @returns the delay before the next attempt, which is `min` the first time */
  next(): number {
    const delay = this.raised;
    this.raise();
    return delay * (1 + (this.random?.next() ?? 0) / 4);
  }

  /** Returns to `min`, after a success. */
  reset(): void {
    this.raised = this.limits.min;
  }
}
