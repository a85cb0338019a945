import type { Limits } from '../limits';

/**
 * Input that has waited so long makes room for new input. Otherwise stalled connections could fill a shared owner's
 * budget for good.
 */
const STALE_MS = 1000;

interface Holder {
  /** Drops the input and closes the connection. */
  evict(): void;
}

interface Account {
  readonly owner: symbol;
  bytes: number;
  /** Oldest first. */
  readonly charges: Set<Charge>;
}

interface Charge {
  readonly holder: Holder;
  readonly account: Account;
  readonly sinceMs: number;
  bytes: number;
}

/**
 * Limits the input of unauthenticated connections that waits for a turn. Node.js reads every socket that has data
 * before it can be paused, so backpressure sets no total. The connections of users are only paused: `maxConnections`
 * bounds their total.
 */
export class WaitingInput {
  private readonly accounts = new Map<symbol, Account>();
  private readonly charges = new WeakMap<Holder, Charge>();

  constructor(
    private readonly limits: Limits,
    private readonly nowMs: () => number,
  ) {}

  /** Replaces the holder's charge. Beyond the limit, evicts the owner's stale holders, and then this one. */
  hold(holder: Holder, owner: symbol, bytes: number): void {
    const known = this.charges.get(holder);
    const charge = known?.account.owner === owner ? known : this.open(holder, owner);
    const { account } = charge;
    account.bytes += bytes - charge.bytes;
    charge.bytes = bytes;
    while (account.bytes > this.limits.bytesOf('memory.anonymous')) {
      const [oldest = charge] = account.charges;
      const evicted = this.nowMs() - oldest.sinceMs >= STALE_MS ? oldest.holder : holder;
      this.release(evicted);
      this.limits.reached('memory.anonymous', undefined, 'closing a connection that has not authenticated');
      evicted.evict();
    }
  }

  release(holder: Holder): void {
    const charge = this.charges.get(holder);
    if (charge === undefined) return;
    const { account } = charge;
    this.charges.delete(holder);
    account.charges.delete(charge);
    account.bytes -= charge.bytes;
    if (account.charges.size === 0) this.accounts.delete(account.owner);
  }

  private open(holder: Holder, owner: symbol): Charge {
    this.release(holder);
    const account = this.accounts.get(owner) ?? { owner, bytes: 0, charges: new Set() };
    const charge = { holder, account, sinceMs: this.nowMs(), bytes: 0 };
    this.accounts.set(owner, account);
    this.charges.set(holder, charge);
    account.charges.add(charge);
    return charge;
  }
}
