import type { Cancel, Timers } from '@batonmq/host';

/** How long a pop may keep slots from the pops of other replica groups. */
const OVERDUE_MS = 1000;

/** Slots that are set aside for the response of one pop. */
export interface Reservation {
  /** 0 once the slots are closed. */
  readonly count: number;
  /** Call it when the response has arrived, and `take` the slots that it needs before any `await`. Idempotent. */
  release(): void;
}

/** Limits the handlers of a consumer that pops, and gives its replica groups the free slots in turn. */
export class Slots {
  private readonly waiting: { readonly max: number; resolve(reservation: Reservation): void }[] = [];
  private isGrantDue = false;
  private isClosed = false;

  /** @param hasRoom a further condition for a reservation; call `recheck` when it may have become true */
  constructor(
    private readonly timers: Pick<Timers, 'after' | 'endOfTick'>,
    private free: number,
    private readonly hasRoom: () => boolean = () => true,
  ) {}

  /** Waits for at least one free slot, and reserves up to `max`. */
  reserve(max: number): Promise<Reservation> {
    return new Promise((resolve) => {
      this.waiting.push({ max, resolve });
      if (!this.isGrantDue) this.grant();
    });
  }

  /** @returns frees the slot, and is idempotent; undefined if no slot is free */
  take(): Cancel | undefined {
    return this.free > 0 ? this.hold(1) : undefined;
  }

  /** Waits for the end of the tick, so that all handlers that return in it share one pop. */
  recheck(): void {
    if (this.isGrantDue || this.waiting.length === 0) return;
    this.isGrantDue = true;
    this.timers.endOfTick(() => {
      this.isGrantDue = false;
      this.grant();
    });
  }

  /** Ends all waits. */
  close(): void {
    this.isClosed = true;
    this.grant();
  }

  private grant(): void {
    while (this.waiting.length > 0 && (this.isClosed || (this.free > 0 && this.hasRoom()))) {
      const { max, resolve } = this.waiting.shift() as (typeof this.waiting)[number];
      resolve(this.reservationOf(this.isClosed ? 0 : Math.min(max, this.free)));
    }
  }

  private reservationOf(count: number): Reservation {
    const free = this.hold(count);
    const cancelTimer = this.timers.after(OVERDUE_MS, free);
    const release = (): void => {
      cancelTimer();
      free();
    };
    return { count, release };
  }

  private hold(count: number): Cancel {
    let held = count;
    this.free -= count;
    return () => {
      this.free += held;
      held = 0;
      this.recheck();
    };
  }
}
