import { RequestRejected } from './errors';
import { preparsedBytes } from './json';
import { ResponseCode } from './response-code';

/** Bytes that are charged to a {@link MemoryBudget}. */
export interface Reservation {
  /** Its payer's user. */
  readonly user?: string | undefined;
  /** Returns the bytes. Does nothing the second time, or after the reservation was replaced. */
  release(): void;
}

/** A user or a connection, as charged by a {@link MemoryBudget}. */
export interface Payer {
  /** Undefined for a connection. */
  readonly user: string | undefined;
  /**
   * @param replaces is released if this succeeds. Replacing one's own reservation with no more bytes always does
   * @returns undefined if the budget is exceeded
   */
  tryReserve(bytes: number, replaces?: Reservation): Reservation | undefined;
  /** Like `tryReserve`. @throws RequestRejected SYSTEM_BUSY */
  reserve(bytes: number, replaces?: Reservation): Reservation;
}

/** The least that a poll, a transaction or a session is charged: by default, one connection then gets fewer than 100,000. */
const ENTRY_BYTES = 1400;

/**
 * Limits what a server keeps for its clients. No payer may hold more than remains free: one payer gets half of the
 * budget, a second one half of the rest, and small payers still find room after that.
 * @example
 * const reservation = budget.payer(username, peer.id).reserve(retainedBytes(subscription));
 * reservation.release();
 */
export class MemoryBudget {
  private readonly held = new Map<string, number>();
  private total = 0;
  private rejected = 0;

  constructor(private readonly maxBytes: number) {}

  /** Bytes currently charged to all payers. */
  get usedBytes(): number {
    return this.total;
  }

  /** Number of reservations that were rejected. */
  get rejections(): number {
    return this.rejected;
  }

  /** @param user the authenticated user. Without one, the connection is charged */
  payer(user: string | undefined, connection: number | string): Payer {
    const owner = user === undefined ? `connection ${connection}` : `user ${user}`;
    const tryReserve: Payer['tryReserve'] = (bytes, replaces) =>
      this.tryReserve(user, owner, bytes, replaces as Charge);
    return {
      user,
      tryReserve,
      reserve: (bytes, replaces) => {
        const reservation = tryReserve(bytes, replaces);
        if (reservation !== undefined) return reservation;
        const remark = `[MEMORY]system busy: no room for ${bytes} B more of ${owner}; see maxClientStateBytes`;
        throw new RequestRejected(ResponseCode.SYSTEM_BUSY, remark);
      },
    };
  }

  private tryReserve(
    user: string | undefined,
    owner: string,
    bytes: number,
    replaces: Charge | undefined,
  ): Reservation | undefined {
    const growth = bytes - (replaces?.owner === owner ? replaces.bytes : 0);
    if (growth > 0 && (this.held.get(owner) ?? 0) + growth > this.maxBytes - this.total - growth) {
      this.rejected += 1;
      return undefined;
    }
    replaces?.release();
    this.add(owner, bytes);
    return new Charge(user, owner, bytes, this.add);
  }

  private readonly add = (owner: string, bytes: number): void => {
    const held = (this.held.get(owner) ?? 0) + bytes;
    if (held === 0) this.held.delete(owner);
    else this.held.set(owner, held);
    this.total += bytes;
  };
}

class Charge implements Reservation {
  constructor(
    readonly user: string | undefined,
    readonly owner: string,
    public bytes: number,
    private readonly add: (owner: string, bytes: number) => void,
  ) {}

  release(): void {
    this.add(this.owner, -this.bytes);
    this.bytes = 0;
  }
}

/** V8 stores members with numeric names in an array, with up to 35 slots for each. */
const INDEX_BYTES = 320;

/** Estimates the memory that decoded data keeps alive. A slice counts as its whole buffer. `value` has no cycles. */
export function retainedBytes(value: unknown): number {
  if (typeof value === 'string') return 16 + 2 * value.length;
  if (typeof value !== 'object' || value === null) return 8;
  if (ArrayBuffer.isView(value)) return 64 + value.buffer.byteLength + preparsedBytes(value as Buffer);
  let bytes = 64;
  if (Array.isArray(value)) for (const item of value) bytes += 8 + retainedBytes(item);
  else {
    const entries = Object.entries(value);
    // A large object is a hash table, with names of its own.
    const slotBytes = entries.length > 64 ? 96 : 8;
    for (const [key, item] of entries)
      bytes += (/^\d+$/.test(key) ? INDEX_BYTES : slotBytes) + key.length + retainedBytes(item);
  }
  return bytes;
}

/** What to charge for keeping `value` as one entry of a list that is also limited by count. */
export const entryBytes = (value: unknown): number => Math.max(ENTRY_BYTES, retainedBytes(value));
