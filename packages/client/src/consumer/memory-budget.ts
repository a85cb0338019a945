import type { MessageQueue } from './message-queue';

/** How many more messages of a topic the application could start on now; undefined while the topic is paused. */
export type Demand = (topic: string) => number | undefined;

/** Room for the first message of a pull. */
export interface Reservation {
  /** Undefined if the room was granted at once. Also resolves on `release`. */
  readonly granted: Promise<void> | undefined;
  /** Frees the bytes for the pulled messages. The claim to an idle handler remains while those are parsed. */
  use(): void;
  /** Says that the broker has not responded in time, so that an idle handler no longer waits for this pull. */
  markOverdue(): void;
  /** Returns the room, or stops waiting for it. Idempotent. */
  release(): void;
}

interface Claim {
  readonly queue: MessageQueue;
  bytes: number;
  wake?: () => void;
}

/**
 * The memory limit that the queues of a consumer share.
 *
 * Each queue fills only its equal share, so a blocked queue leaves room for the others. A single message can be larger
 * than a share, though, and many queues with one such message each would exceed any limit. Queues therefore also take
 * turns to reserve room within the total. If blocked queues hold all of it, or a message is larger than the limit, that
 * room never comes. A reservation is then granted beyond the limit, but only for a handler that would otherwise be
 * idle. A broker with an overdue pull gets no further reservations, because they would stop the other brokers' queues.
 */
export class MemoryBudget {
  /** The number of queues that share the limit. */
  queueCount = 1;
  /** Messages and granted reservations. */
  private usedBytes = 0;
  private readonly waiting = new Set<Claim>();
  private readonly granted = new Set<Claim>();
  /** A subset of `granted`. */
  private readonly overdue = new Set<Claim>();

  constructor(
    private readonly maxBytes: number,
    private readonly demand: Demand,
  ) {}

  get shareBytes(): number {
    return this.maxBytes / this.queueCount;
  }

  /** Negative while the limit is exceeded. */
  get freeBytes(): number {
    return this.maxBytes - this.usedBytes;
  }

  /** What a queue may take beyond its share. Half of the limit stays free for the queues that are within theirs. */
  get spareBytes(): number {
    return this.freeBytes - this.maxBytes / 2;
  }

  /** Counts messages; `bytes` is negative when they are done. */
  add(bytes: number): void {
    this.usedBytes += bytes;
  }

  reserve(queue: MessageQueue, bytes: number): Reservation {
    const claim: Claim = { queue, bytes };
    this.waiting.add(claim);
    this.grant();
    const wait = (resolve: () => void): void => {
      claim.wake = resolve;
    };
    return {
      granted: this.granted.has(claim) ? undefined : new Promise(wait),
      use: () => {
        if (this.granted.has(claim)) this.usedBytes -= claim.bytes;
        claim.bytes = 0;
        this.overdue.delete(claim);
      },
      markOverdue: () => {
        if (this.granted.has(claim)) this.overdue.add(claim);
        this.grant();
      },
      release: () => {
        this.overdue.delete(claim);
        this.waiting.delete(claim);
        if (this.granted.delete(claim)) this.usedBytes -= claim.bytes;
        claim.wake?.();
      },
    };
  }

  /**
   * Grants reservations in their order. Call it when room or demand has grown, but only after the buffered messages
   * have been offered to the handlers: until then, a handler only seems idle.
   */
  grant(): void {
    for (const claim of this.waiting) {
      const demand = this.demand(claim.queue.topic);
      if (demand === undefined || this.hasOverduePull(claim.queue.brokerName)) continue;
      if (claim.bytes > this.freeBytes && this.granted.size - this.overdue.size >= demand) return;
      this.waiting.delete(claim);
      this.granted.add(claim);
      this.usedBytes += claim.bytes;
      claim.wake?.();
    }
  }

  private hasOverduePull(brokerName: string): boolean {
    return [...this.overdue].some(({ queue }) => queue.brokerName === brokerName);
  }
}
