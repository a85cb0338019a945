/** How many more messages of a topic the application could start on now; undefined while the topic is paused. */
export type Demand = (topic: string) => number | undefined;

/** Room for the first message of a pull. */
export interface Reservation {
  /** Undefined if the room was granted at once. Also resolves on `release`. */
  readonly granted: Promise<void> | undefined;
  /** Frees the bytes for the pulled messages. The claim to an idle handler remains while those are parsed. */
  use(): void;
  /** Returns the room, or stops waiting for it. Idempotent. */
  release(): void;
}

interface Claim {
  readonly topic: string;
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
 * idle.
 */
export class MemoryBudget {
  /** The number of queues that share the limit. */
  queueCount = 1;
  /** Messages and granted reservations. */
  private usedBytes = 0;
  private readonly waiting = new Set<Claim>();
  private readonly granted = new Set<Claim>();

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

  /** Counts messages; `bytes` is negative when they are done. */
  add(bytes: number): void {
    this.usedBytes += bytes;
  }

  reserve(topic: string, bytes: number): Reservation {
    const claim: Claim = { topic, bytes };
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
      },
      release: () => {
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
      const demand = this.demand(claim.topic);
      if (demand === undefined) continue;
      if (claim.bytes > this.freeBytes && this.granted.size >= demand) return;
      this.waiting.delete(claim);
      this.granted.add(claim);
      this.usedBytes += claim.bytes;
      claim.wake?.();
    }
  }
}
