/** How a process ended: by a signal, by a machine crash that resets its peers, or by a silent machine crash. */
export type ExitKind = 'killed' | 'crashed' | 'vanished';

/** A resource that the kernel releases when its process exits. */
export interface ProcessResource {
  processDied(how: ExitKind): void;
}

/** A simulated process, from boot() to kill() or crash(). */
export class SimProcess {
  alive = true;
  /** Virtual time until which the process is suspended. */
  frozenUntil = 0;
  /** See `SimMachine.slowAccepts`. `nextMs` is the earliest time of the next accept. */
  readonly accepts = { intervalMs: 0, nextMs: 0 };
  /** Virtual time at which its last blocking call returns. */
  blockedUntil = 0;
  /** Resources to release on exit, in acquisition order. */
  readonly resources = new Set<ProcessResource>();
  /** Worker threads, which run independently of the event loop. */
  readonly threads = new Set<SimProcess>();

  constructor(
    readonly machineName: string,
    readonly pid: number,
  ) {}

  /** Accounts for a blocking call. The caller continues at once, but its output and all other events wait. */
  block(nowMs: number, forMs: number, notBeforeMs = 0): void {
    if (forMs === 0 && notBeforeMs <= nowMs) return;
    this.blockedUntil = Math.max(this.blockedUntil, nowMs, notBeforeMs) + forMs;
    this.frozenUntil = Math.max(this.frozenUntil, this.blockedUntil);
  }

  die(how: ExitKind): void {
    if (!this.alive) return;
    this.alive = false;
    for (const thread of this.threads) thread.die(how);
    for (const one of this.resources) one.processDied(how);
    this.resources.clear();
  }
}
