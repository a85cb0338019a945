import type { Scope } from '@batonmq/host';

const LIMIT_MS = 2000;

/**
 * A new master's hold on writes (docs/internals/replication.md, "An election").
 *
 * Every election removes the slaves from the SyncStateSet. Until the controller has recorded `minInSyncReplicas`
 * members again, but for at most `LIMIT_MS`, the master holds the writes that it would otherwise reject. A proposal
 * does not end this period, because the controller may reject it. A set that shrinks again afterwards is an ordinary
 * failure, which senders learn of at once.
 */
export class RejoinHold {
  private period: Scope | undefined;
  /** Set from the first held write to the end of the period. Later writes wait for it too, which keeps their order. */
  released: Promise<void> | undefined;

  constructor(private readonly config: { readonly minInSyncReplicas: number }) {}

  /** @param mastership lasts while this broker is master of its new epoch */
  begin(mastership: Scope, members: readonly number[]): void {
    const period = mastership.child('waiting for the slaves to rejoin');
    this.period = period;
    period.timers.after(LIMIT_MS, () => period.end());
    this.syncStateSetChanged(members);
  }

  syncStateSetChanged(members: readonly number[]): void {
    if (members.length >= this.config.minInSyncReplicas) this.period?.end();
  }

  /** Call when a request finds too few replicas in sync. Sets `released`, unless the period is over. */
  engage(): void {
    const { period } = this;
    if (period === undefined || period.hasEnded) return;
    this.released ??= new Promise((resolve) => {
      period.onEnd(() => {
        this.released = undefined;
        resolve();
      });
    });
  }
}
