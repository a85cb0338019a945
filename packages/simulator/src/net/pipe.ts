import type { SimEvent } from '../loop/event-queue';
import type { Stalled, Endpoint, Wire } from './wire';

// Cached because a global lookup costs about a microsecond inside the Jest sandbox.
const { max } = Math;

/** The receiving end of a pipe. */
export interface PipeEnd {
  arrived(bytes: Buffer): void;
  /** No more bytes follow. */
  finished(): void;
  reset(): void;
}

export interface PipeSource {
  /** The send window has space again. */
  onWindowOpen(): void;
  /** Sent data was not acknowledged in time. */
  onAckTimeout(): void;
}

interface Segment {
  readonly atMs: number;
  readonly what: Buffer | 'finish' | 'reset' | (() => void);
}

/**
 * One direction of a connection: an ordered queue of segments with arrival times. Segments stay queued while the
 * direction is partitioned.
 */
export class Pipe implements Stalled {
  source: PipeSource | undefined;
  /** The sender is blocked on a full window and is notified on the next acknowledgement. */
  wanted = false;
  target: PipeEnd | undefined;
  private segments: Segment[] = [];
  private head = 0;
  private lastArrivalMs = 0;
  private notBeforeMs = 0;
  /** When the last stall began. */
  private stalledMs = 0;
  /** Bytes sent but not yet acknowledged as read. */
  private usedBytes = 0;
  /** Bytes whose acknowledgement is blocked by a partition. */
  private heldBytes = 0;
  private ackTimer: SimEvent | undefined;
  private readonly acknowledgements: Stalled;

  constructor(
    private readonly wire: Wire,
    readonly from: Endpoint,
    readonly to: Endpoint,
    readonly port?: number,
  ) {
    this.acknowledgements = { from: to, to: from, resumed: () => this.release() };
  }

  room(): number {
    return this.wire.faults.windowBytes - this.usedBytes;
  }

  /** Sends bytes (taking ownership), a FIN, a reset, or a callback to run on arrival. */
  send(what: Segment['what']): void {
    const { loop } = this.wire;
    if (typeof what === 'object') this.usedBytes += what.length;
    this.lastArrivalMs = max(this.lastArrivalMs, loop.now() + this.wire.delay(this.from, this.to));
    this.segments.push({ atMs: this.lastArrivalMs, what });
    loop.at(this.lastArrivalMs, undefined, this.arrive);
  }

  /** Keeps only a random prefix of the segments in flight, after the sender crashed or reset. */
  truncate(): void {
    const waiting = this.segments.length - this.head;
    this.segments.length = this.head + this.wire.prng.int(waiting + 1);
  }

  /** Drops the segments that wait for a retransmission, which a sender that has reset no longer makes or awaits. */
  dropStalled(): void {
    if (this.ackTimer !== undefined || this.wire.loop.now() < this.notBeforeMs) this.segments.length = this.head;
    this.notBeforeMs = 0;
  }

  /** Acknowledges bytes read by the receiving process. */
  acknowledge(bytes: number): void {
    if (this.wire.isBlocked(this.to, this.from)) {
      this.heldBytes += bytes;
      this.wire.waitFor(this.acknowledgements);
      return;
    }
    this.usedBytes -= bytes;
    if (this.wanted) {
      this.wanted = false;
      this.wire.loop.after(this.wire.delay(this.to, this.from), undefined, () => this.source?.onWindowOpen());
    }
  }

  resumed(delayMs: number): void {
    const nowMs = this.wire.loop.now();
    this.notBeforeMs = nowMs + delayMs + this.wire.backoffAfter(nowMs - this.stalledMs);
    if (this.ackTimer !== undefined) this.wire.loop.cancel(this.ackTimer);
    this.ackTimer = undefined;
    this.wire.loop.at(this.notBeforeMs, undefined, this.arrive);
  }

  private release(): void {
    const bytes = this.heldBytes;
    this.heldBytes = 0;
    this.acknowledge(bytes);
  }

  private readonly arrive = (): void => {
    const now = this.wire.loop.now();
    if (now < this.notBeforeMs) return;
    for (let next = this.segments[this.head]; next !== undefined; next = this.segments[this.head]) {
      if (next.atMs > now) break;
      if (this.wire.isBlocked(this.from, this.to, this.port)) return this.stall();
      this.head++;
      this.deliver(next.what);
    }
    if (this.head === this.segments.length || this.head > 64) {
      this.segments.splice(0, this.head);
      this.head = 0;
    }
  };

  private deliver(what: Segment['what']): void {
    if (typeof what === 'function') {
      what();
    } else if (what === 'finish') {
      this.target?.finished();
    } else if (what === 'reset') {
      this.target?.reset();
    } else {
      this.wire.loop.note(what.length);
      this.target?.arrived(what);
    }
  }

  private stall(): void {
    this.wire.waitFor(this);
    if (this.ackTimer === undefined) this.stalledMs = this.wire.loop.now();
    this.ackTimer ??= this.wire.loop.after(this.wire.faults.ackTimeoutMs, undefined, () => {
      this.wire.forget(this);
      this.segments.length = this.head;
      this.source?.onAckTimeout();
    });
  }
}
