import type { Logger } from '@batonmq/host';

/** Uncounted allowance per connection, enough for a few long polls. The connection count is limited separately. */
const FREE_BYTES = 64 * 1024;

/** A connection, and the memory that its calls hold. */
export interface ConnectionUsage {
  /** `ip:port` */
  readonly remote: string;
  /** The signer of its first authenticated call. Connections without one count as one user. */
  readonly user: string | undefined;
  bytes: number;
  close(): void;
}

/** Limits the total memory of all calls. When it is exceeded, the user who holds most loses its largest connection. */
export class MemoryBudget {
  /** Connections above their allowance. */
  private readonly large = new Set<ConnectionUsage>();
  private total = 0;
  /** Memory that methods still hold for calls that have closed, by user. Closing a connection would not release it. */
  private readonly abandoned = new Map<string | undefined, number>();
  private abandonedTotal = 0;

  constructor(
    private readonly log: Logger,
    private readonly maxBytes: number,
  ) {}

  /** Whether the user's large requests must be rejected until the methods of its closed calls have returned. */
  isExhaustedFor(user: string | undefined): boolean {
    const { abandoned, maxBytes } = this;
    return this.abandonedTotal > maxBytes && (abandoned.get(user) ?? 0) > maxBytes / abandoned.size;
  }

  /** Counts the memory of a method whose call has closed. @param bytes negative when the method returns */
  addAbandoned(user: string | undefined, bytes: number): void {
    const held = (this.abandoned.get(user) ?? 0) + bytes;
    if (held === 0) this.abandoned.delete(user);
    else this.abandoned.set(user, held);
    this.abandonedTotal += bytes;
  }

  /** @param bytes negative to release memory */
  add(holder: ConnectionUsage, bytes: number): void {
    const before = Math.max(0, holder.bytes - FREE_BYTES);
    holder.bytes += bytes;
    const after = Math.max(0, holder.bytes - FREE_BYTES);
    if (after === before) return;
    if (before === 0) this.large.add(holder);
    if (after === 0) this.large.delete(holder);
    this.total += after - before;
    if (this.total > this.maxBytes && bytes > 0) this.closeLargest(holder);
  }

  private closeLargest(largest: ConnectionUsage): void {
    const byUser = new Map<string | undefined, number>();
    const heldBy = ({ user }: ConnectionUsage): number => byUser.get(user) ?? 0;
    for (const holder of this.large) byUser.set(holder.user, heldBy(holder) + holder.bytes);
    for (const holder of this.large)
      if ((heldBy(holder) - heldBy(largest) || holder.bytes - largest.bytes) > 0) largest = holder;
    const { remote, user, bytes } = largest;
    this.log.warn({ remote, user, bytes }, 'call memory limit exceeded; closing the connection that uses most');
    // Its calls end asynchronously; -Infinity excludes their remaining changes from the total.
    this.add(largest, -Infinity);
    largest.close();
  }
}
