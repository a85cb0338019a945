import { Backoff } from '@batonmq/host/internals';
import { Lateness } from './lateness';

/** A slave that acks this soon after its eviction was slow (GC, disk), not hung, and gets a longer timeout. */
const HUNG_AT_LEAST_MS = 3000;
const STALL_FACTOR = { min: 1, max: 4, halfLifeMs: 600_000 };

/**
 * The master's view of one slave's progress, across connections. Times are monotonic.
 *
 * Lag is measured with a mark: the log end and the time are recorded when data is sent. An ack at or above the mark
 * shows that the slave is caught up as of that time.
 */
export class ReplicaProgress {
  /** Newest connection; acks of others do not count. -1: none. */
  connection = -1;
  learner = false;
  /** Last report on the newest connection; -1: none yet. */
  ack = -1;
  /** Highest valid ack: the end of the data sent, or the log end advertised in the handshake. */
  sent = -1;
  private markEnd = -1;
  private markMs = 0;
  /** When data was last sent, now and as of the mark. A mark that an ack sets is younger than its data. */
  private sentMs = Infinity;
  private markSentMs = 0;
  /** Last time an ack grew, or there was nothing to wait for. */
  lastProgressMs: number;
  /** Time of the last ack. An idle slave repeats its ack as a heartbeat. */
  lastAckMs = -Infinity;
  /** Multiplier of the stall timeout; grows when the slave returns right after an eviction. */
  readonly stallFactor = new Backoff(STALL_FACTOR);
  private evictedMs = -Infinity;
  /** How long the last mark took to be acknowledged, and when it was. */
  readonly lastDelay = { ms: 0, ackedMs: -Infinity };
  readonly lateness = new Lateness();

  constructor(
    readonly id: number,
    /** Last time the slave was caught up. */
    public caughtUpMs: number,
  ) {
    this.lastProgressMs = caughtUpMs;
  }

  attach(connection: number, learner: boolean, advertisedEnd: number): void {
    this.connection = connection;
    this.learner = learner;
    this.ack = -1;
    this.sent = advertisedEnd;
    this.sentMs = Infinity;
    this.markEnd = -1;
  }

  detach(): void {
    this.connection = -1;
    this.ack = -1;
    this.markEnd = -1;
  }

  sentUpTo(sent: number, logEnd: number, nowMs: number): void {
    if (sent > this.sent) {
      this.sent = sent;
      this.sentMs = nowMs;
    }
    if (this.markEnd >= 0 || this.ack >= logEnd) return;
    this.markEnd = logEnd;
    this.markMs = nowMs;
    this.markSentMs = Math.min(this.sentMs, nowMs);
    this.lastProgressMs = nowMs;
  }

  /** Records an eviction from the SyncStateSet for stalled acks. */
  markEvicted(nowMs: number): void {
    this.evictedMs = nowMs;
  }

  acked(offset: number, logEnd: number, nowMs: number): void {
    if (offset !== this.ack) this.lastProgressMs = nowMs;
    if (nowMs - this.evictedMs < HUNG_AT_LEAST_MS) {
      this.stallFactor.raise(nowMs);
      this.evictedMs = -Infinity;
    }
    this.ack = offset;
    this.lastAckMs = nowMs;
    if (offset >= logEnd) this.caughtUpMs = nowMs;
    else if (this.markEnd >= 0 && offset >= this.markEnd) this.caughtUpMs = Math.max(this.caughtUpMs, this.markMs);
    if (this.markEnd >= 0 && offset >= this.markEnd) {
      this.lastDelay.ms = nowMs - this.markSentMs;
      this.lastDelay.ackedMs = nowMs;
      this.markEnd = -1;
      if (offset < logEnd) this.sentUpTo(this.sent, logEnd, nowMs);
    }
  }

  /** How long acks take at present: the last delay, or the age of the open mark if that is more. */
  delayMs(nowMs: number): number {
    return Math.max(this.lastDelay.ms, this.markEnd < 0 ? 0 : nowMs - this.markSentMs);
  }

  /** Marks the slave as caught up if it has acknowledged the whole log. */
  refresh(logEnd: number, nowMs: number): void {
    if (this.ack < logEnd) return;
    this.caughtUpMs = nowMs;
    this.lastProgressMs = nowMs;
  }
}
