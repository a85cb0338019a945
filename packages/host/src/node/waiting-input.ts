import type { TimeOwner } from '../host';

const MAX_BYTES = 128 << 20;
/** Input that has waited so long makes room for new input. Otherwise stalled connections could fill a shared owner's budget for good. */
const STALE_MS = 1000;

interface Holder {
  /** Drops the input and closes the connection. */
  evict(): void;
}

interface Account {
  readonly owner: TimeOwner;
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
 * Limits the input that waits for each owner's turn. Node.js reads every socket that has data before it can be paused, so
 * backpressure sets no total.
 */
export class WaitingInput {
  private readonly accounts = new Map<TimeOwner, Account>();
  private readonly charges = new WeakMap<Holder, Charge>();

  constructor(
    private readonly nowMs: () => number,
    private readonly onEvicted: (owner: TimeOwner) => void,
  ) {}

  /** Replaces the holder's charge. Beyond the limit, evicts the owner's stale holders, and then this one. */
  hold(holder: Holder, owner: TimeOwner, bytes: number): void {
    const known = this.charges.get(holder);
    const charge = known?.account.owner === owner ? known : this.open(holder, owner);
    const { account } = charge;
    account.bytes += bytes - charge.bytes;
    charge.bytes = bytes;
    while (account.bytes > MAX_BYTES) {
      const [oldest = charge] = account.charges;
      const evicted = this.nowMs() - oldest.sinceMs >= STALE_MS ? oldest.holder : holder;
      this.release(evicted);
      this.onEvicted(owner);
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

  private open(holder: Holder, owner: TimeOwner): Charge {
    this.release(holder);
    const account = this.accounts.get(owner) ?? { owner, bytes: 0, charges: new Set() };
    const charge = { holder, account, sinceMs: this.nowMs(), bytes: 0 };
    this.accounts.set(owner, account);
    this.charges.set(holder, charge);
    account.charges.add(charge);
    return charge;
  }
}
