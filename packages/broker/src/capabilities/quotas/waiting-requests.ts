import type { Host } from '@batonmq/host';

/** A request that waits for its user's quota. */
interface Waiter {
  /** Monotonic. */
  readonly deadlineMs: number;
  /** Called once. If the request is admitted, it must record its use before it returns. */
  end(isAdmitted: boolean): void;
}

/** Waiting requests are polled, so that a change of the quota applies to them too. */
const POLL_MS = 20;
/** An empty read uses no quota, so the quota alone does not keep a round short. */
const MAX_PER_ROUND = 512;

/** The requests of one kind that wait for a quota, in the order of their arrival. Callers bound their number. */
export class WaitingRequests {
  private readonly byUser = new Map<string, Set<Waiter>>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly isOverQuota: (user: string) => boolean,
  ) {}

  /** Whether a new request of this user has to wait. */
  mustWait(user: string): boolean {
    return this.byUser.has(user) || this.isOverQuota(user);
  }

  add(user: string, waiter: Waiter): void {
    const waiters = this.byUser.get(user) ?? new Set();
    if (waiters.size === 0) this.host.timers.after(POLL_MS, () => this.round(user, waiters));
    this.byUser.set(user, waiters.add(waiter));
  }

  private round(user: string, waiters: Set<Waiter>): void {
    const nowMs = this.host.clock.monotonicMs();
    let left = MAX_PER_ROUND;
    let isAdmitted = true;
    for (const waiter of waiters) {
      isAdmitted &&= !this.isOverQuota(user);
      if (!isAdmitted && nowMs < waiter.deadlineMs) continue;
      waiter.end(isAdmitted);
      waiters.delete(waiter);
      if (--left === 0) break;
    }
    if (waiters.size === 0) this.byUser.delete(user);
    else this.host.timers.after(left === 0 ? 0 : POLL_MS, () => this.round(user, waiters));
  }
}
