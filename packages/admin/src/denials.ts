import type { Host } from '@batonmq/host';
import { isDenied } from './errors';

/** After this long, a user who has been granted more rights gets the complete answer. */
const REMEMBERED_MS = 600_000;

/**
 * Remembers which questions about the whole cluster this user may not ask. A dashboard would otherwise fill the audit
 * log with them, and `doctor` would warn of a client that keeps being denied.
 */
export class Denials {
  private readonly untilMs = new Map<string, number>();

  constructor(private readonly clock: Host['clock']) {}

  /**
   * Calls `wide`, or `narrow` if the user may not do that.
   * @param narrow needs fewer rights. If it resolves to undefined, the denial is thrown
   */
  async orNarrower<T>(question: string, wide: () => Promise<T>, narrow: () => Promise<T | undefined>): Promise<T> {
    if ((this.untilMs.get(question) ?? 0) > this.clock.monotonicMs()) {
      const answer = await narrow();
      if (answer !== undefined) return answer;
    }
    try {
      return await wide();
    } catch (error) {
      const answer = isDenied(error) ? await narrow() : undefined;
      if (answer === undefined) throw error;
      this.untilMs.set(question, this.clock.monotonicMs() + REMEMBERED_MS);
      return answer;
    }
  }
}
