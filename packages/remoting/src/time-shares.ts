import type { Timers } from '@batonmq/host';

/** After this much of one event-loop tick, a user's further requests wait for the next. */
const SHARE_MS = 10;

/**
 * Divides a server's event loop among its users. Limits per request are not enough, because one read from a socket can
 * contain hundreds of requests, and a user can have many connections. Nothing is rejected, and no time is left unused.
 */
export class TimeShares {
  private readonly usedMs = new Map<string, number>();
  /** The user of each waiting connection, longest waiting first. */
  private readonly waiting = new Map<() => void, string>();

  constructor(private readonly timers: Pick<Timers, 'endOfTick'>) {}

  /** Counts the time that a handler has taken. */
  charge(user: string, ms: number): void {
    if (this.usedMs.size === 0) this.timers.endOfTick(() => this.nextTick());
    this.usedMs.set(user, (this.usedMs.get(user) ?? 0) + ms);
  }

  /** @returns whether the user's share is used up. If so, `resume` is called once, when it has time again */
  defers(user: string, resume: () => void): boolean {
    if (this.hasTime(user)) return false;
    this.waiting.set(resume, user);
    return true;
  }

  private hasTime(user: string): boolean {
    return (this.usedMs.get(user) ?? 0) < SHARE_MS;
  }

  private nextTick(): void {
    this.usedMs.clear();
    for (const [resume, user] of [...this.waiting]) {
      if (!this.hasTime(user)) continue;
      this.waiting.delete(resume);
      resume();
    }
  }
}
