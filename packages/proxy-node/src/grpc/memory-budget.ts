import type { Logger } from '@batonmq/host';

/** Uncounted allowance per connection, enough for a few long polls. The connection count is limited separately. */
const FREE_BYTES = 64 * 1024;

/** A connection, and the memory that its calls hold. */
export interface ConnectionUsage {
  /** `ip:port` */
  readonly remote: string;
  bytes: number;
  close(): void;
}

/** Limits the total memory of all calls. When it is exceeded, the connection that uses most is closed. */
export class MemoryBudget {
  /** Connections above their allowance. */
  private readonly large = new Set<ConnectionUsage>();
  private total = 0;
  /** Memory that methods still hold for calls that have closed. Closing a connection would not release it. */
  abandonedBytes = 0;

  constructor(
    private readonly log: Logger,
    private readonly maxBytes: number,
  ) {}

  /** Whether large requests must be rejected until the methods of closed calls have returned. */
  get isExhausted(): boolean {
    return this.abandonedBytes > this.maxBytes;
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
    for (const holder of this.large) if (holder.bytes > largest.bytes) largest = holder;
    const { remote, bytes } = largest;
    this.log.warn({ remote, bytes }, 'call memory limit exceeded; closing the connection that uses most');
    // Its calls end asynchronously; -Infinity excludes their remaining changes from the total.
    this.add(largest, -Infinity);
    largest.close();
  }
}
