import type { Clock, Scheduler, TimeShares, TimeOwner } from '../host';

/** After this much of one event-loop tick, an owner's further tasks wait for the next. */
const SHARE_MS = 10;
/** A task that seems to take longer was interrupted, for example by a suspension of the process. */
const MAX_CHARGE_MS = 500;

interface Account {
  readonly owner: TimeOwner;
  /** Includes what earlier ticks have exceeded their share by. */
  usedMs: number;
  readonly tasks: (() => boolean | void)[];
}

const hasTime = ({ usedMs }: Account): boolean => usedMs < SHARE_MS;

/**
 * Deficit round robin over the time of the event loop. One task runs at a time, and is measured until the microtask
 * queue is empty, so that work after an `await` counts too.
 */
export class NodeTimeShares implements TimeShares {
  private readonly accounts = new Map<TimeOwner, Account>();
  /** The accounts that have tasks and time. The first one is being served. */
  private readonly ready: Account[] = [];
  private running: Account | undefined;
  private beganMs = 0;
  private hasMoreWork = false;
  private isRefillScheduled = false;
  private isTickRequested = false;
  /** When the first task since the last refill began, and how long all of them took. */
  private readonly round = { beganMs: 0, busyMs: 0 };

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly scheduler: Scheduler,
  ) {}

  run(owner: TimeOwner, task: () => boolean | void): void {
    this.scheduleRefill();
    let account = this.accounts.get(owner);
    if (account === undefined) {
      account = { owner, usedMs: 0, tasks: [] };
      this.accounts.set(owner, account);
    }
    if (account.tasks.push(task) === 1) this.offer(account);
  }

  turn(owner: TimeOwner): Promise<void> {
    return new Promise((resolve) => this.run(owner, resolve));
  }

  charge(turns: number): void {
    if (this.running !== undefined) this.running.usedMs += turns * SHARE_MS;
  }

  requestTick(): void {
    this.isTickRequested = true;
  }

  private scheduleRefill(): void {
    if (!this.isRefillScheduled) this.scheduler.nextIteration(this.refill);
    this.isRefillScheduled = true;
  }

  private offer(account: Account): void {
    if (hasTime(account) && this.ready.push(account) === 1) {
      this.scheduler.afterMicrotasks(() => this.beginTask(this.clock.monotonicMs()));
    }
  }

  private beginTask(nowMs: number): void {
    this.running = this.ready[0];
    this.beganMs = nowMs;
    this.hasMoreWork = false;
    try {
      this.hasMoreWork = this.running?.tasks[0]?.() === true;
    } finally {
      this.scheduler.afterMicrotasks(this.endTask);
    }
  }

  private readonly endTask = (): void => {
    const account = this.running as Account;
    this.running = undefined;
    const { tasks } = account;
    const nowMs = this.clock.monotonicMs();
    const tookMs = Math.min(nowMs - this.beganMs, MAX_CHARGE_MS);
    account.usedMs += tookMs;
    if (this.round.busyMs === 0) this.round.beganMs = this.beganMs;
    this.round.busyMs += tookMs;
    const isExhausted = !hasTime(account);
    if (!this.hasMoreWork) tasks.shift();
    else if (isExhausted) tasks.push(...tasks.splice(0, 1));
    if (isExhausted || tasks.length === 0) this.ready.shift();
    if (this.ready.length > 0) this.beginTask(nowMs);
  };

  /** No account is ready here: the tasks of one run without returning to the event loop. */
  private readonly refill = (): void => {
    const nowMs = this.clock.monotonicMs();
    const isDeferred = this.isTickRequested && nowMs < this.round.beganMs + 2 * this.round.busyMs;
    this.isRefillScheduled = false;
    this.isTickRequested = false;
    if (isDeferred) return this.scheduleRefill();
    this.round.busyMs = 0;
    for (const [owner, account] of this.accounts) {
      account.usedMs = Math.max(0, account.usedMs - SHARE_MS);
      if (account.tasks.length > 0) this.offer(account);
      if (account.tasks.length > 0 || account.usedMs > 0) this.scheduleRefill();
      else this.accounts.delete(owner);
    }
  };
}
