import type { Limits } from '@batonmq/host';
import type { LimitName } from '@batonmq/host/internals';
import { LimitExceeded } from './limit-exceeded';

/** An amount that is charged to a {@link Pool}. */
export interface Reservation {
  readonly user?: string | undefined;
  /** Returns the amount. Does nothing the second time, or after the reservation was replaced. */
  release(): void;
}

/** A user, as charged by a {@link Pool}. */
export interface Payer {
  /** Undefined without access control. */
  readonly user: string | undefined;
  /**
   * @param replaces is released if this succeeds. Replacing one's own reservation with no more always succeeds
   * @returns undefined if the pool has no room, which counts as reaching its limit
   */
  tryReserve(amount: number, replaces?: Reservation): Reservation | undefined;
  /** Like `tryReserve`. @throws RequestRejected SYSTEM_BUSY */
  reserve(amount: number, replaces?: Reservation): Reservation;
}

/** One user may take this much of what the others leave, so that a further user finds room. */
const USER_SHARE = 7 / 8;
/** The part of a pool with a reserve that only control requests may use. */
const RESERVE = 1 / 8;

/**
 * A named amount that all users share: bytes of memory, or entries of a list. Callers without a user are limited only
 * by the capacity.
 * @example
 * const reservation = pool.payer(user).reserve(retainedBytes(subscription));
 * reservation.release();
 */
export class Pool {
  private readonly held = new Map<string | undefined, number>();
  private total = 0;

  /** @param hasReserve keeps room for control requests, such as heartbeats and acks, however much the others hold */
  constructor(
    private readonly limits: Limits,
    private readonly name: LimitName,
    public capacity: number,
    private readonly hasReserve = false,
  ) {}

  /** The amount that all users hold. */
  get used(): number {
    return this.total;
  }

  /** The amount that one user holds. */
  usedBy(user: string | undefined): number {
    return this.held.get(user) ?? 0;
  }

  /** Whether `user` may add `amount`. Reports nothing. */
  hasRoom(user: string | undefined, amount = 1, isControl = false): boolean {
    const own = this.usedBy(user);
    const usable = this.hasReserve && !isControl ? (1 - RESERVE) * this.capacity : this.capacity;
    const leftByOthers = usable - (this.total - own);
    return own + amount <= (user === undefined ? leftByOthers : Math.ceil(USER_SHARE * leftByOthers));
  }

  /** Like `hasRoom`, but a refusal counts as reaching the limit. */
  admits(user: string | undefined, amount = 1, isControl = false): boolean {
    return this.hasRoom(user, amount, isControl) || this.refuse(user, this.shortage(amount));
  }

  /** Counts a refusal as reaching the limit. */
  refuse(user: string | undefined, reason: string): false {
    this.limits.reached(this.name, user, reason);
    return false;
  }

  /** Like `admits`. @throws RequestRejected SYSTEM_BUSY */
  requireRoom(user: string | undefined, amount = 1, isControl = false): void {
    if (!this.hasRoom(user, amount, isControl)) {
      throw new LimitExceeded(this.limits, this.name, user, this.shortage(amount));
    }
  }

  /** Charges without a check, for callers that keep track of their entries. @param amount negative to release */
  add(user: string | undefined, amount: number): void {
    const held = this.usedBy(user) + amount;
    if (held === 0) this.held.delete(user);
    else this.held.set(user, held);
    this.total += amount;
  }

  /** @param isControl whether the payer may use the reserve */
  payer(user: string | undefined, isControl = false): Payer {
    return new PoolPayer(this, user, isControl);
  }

  private shortage(amount: number): string {
    const [unit, advice] = this.name.startsWith('memory.')
      ? [' B', '; retry later, or raise maxClientMemoryBytes']
      : ['', ''];
    return `no room for ${amount}${unit} more, with ${this.total} of ${Math.floor(this.capacity)}${unit} in use${advice}`;
  }
}

class PoolPayer implements Payer {
  constructor(
    private readonly pool: Pool,
    readonly user: string | undefined,
    private readonly isControl: boolean,
  ) {}

  tryReserve(amount: number, replaces?: Reservation): Reservation | undefined {
    const growth = amount - this.ownAmountOf(replaces);
    return growth <= 0 || this.pool.admits(this.user, growth, this.isControl)
      ? this.charge(amount, replaces)
      : undefined;
  }

  reserve(amount: number, replaces?: Reservation): Reservation {
    const growth = amount - this.ownAmountOf(replaces);
    if (growth > 0) this.pool.requireRoom(this.user, growth, this.isControl);
    return this.charge(amount, replaces);
  }

  private ownAmountOf(reservation: Reservation | undefined): number {
    return reservation instanceof Charge && reservation.user === this.user ? reservation.amount : 0;
  }

  private charge(amount: number, replaces: Reservation | undefined): Reservation {
    replaces?.release();
    this.pool.add(this.user, amount);
    return new Charge(this.pool, this.user, amount);
  }
}

class Charge implements Reservation {
  constructor(
    private readonly pool: Pool,
    readonly user: string | undefined,
    public amount: number,
  ) {}

  release(): void {
    this.pool.add(this.user, -this.amount);
    this.amount = 0;
  }
}
