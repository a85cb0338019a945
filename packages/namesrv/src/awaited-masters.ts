import type { Host } from '@batonmq/host';

/** A new master normally registers within milliseconds of its slaves. A Java slave blocks during the wait. */
const MAX_WAIT_MS = 1000;
/** Maximum delayed responses; further registrations do not wait. */
const MAX_WAITING = 1000;

/**
 * Delays a slave's registration response until the new master has registered. After a failover, a RocketMQ slave
 * registers once and uses the returned master for 30 s, even if that is dead or absent (controller.md 15.27).
 */
export class AwaitedMasters {
  private readonly waiting = new Map<string, Set<() => void>>();
  private count = 0;

  constructor(private readonly host: Pick<Host, 'timers'>) {}

  /** Resolves when a master of the group registers, or on timeout. */
  next(brokerName: string): Promise<void> {
    if (this.count >= MAX_WAITING) return Promise.resolve();
    this.count += 1;
    return new Promise((resolve) => {
      const group = this.waiting.getOrInsertComputed(brokerName, () => new Set());
      const done = (): void => {
        cancel();
        if (!group.delete(done)) return;
        if (group.size === 0) this.waiting.delete(brokerName);
        this.count -= 1;
        resolve();
      };
      const cancel = this.host.timers.after(MAX_WAIT_MS, done);
      group.add(done);
    });
  }

  registered(brokerName: string): void {
    for (const done of [...(this.waiting.get(brokerName) ?? [])]) done();
  }
}
