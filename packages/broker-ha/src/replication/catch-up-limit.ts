import type { Cancel, Host } from '@batonmq/host';
import type { HaOptions } from '../options';

/** Read at each use, so a change applies to a transfer in progress. */
export type FlowControlOptions = Pick<HaOptions, 'haFlowControlEnable' | 'maxHaTransferByteInSecond'>;

/** How often more of a backlog is released. */
const STEP_MS = 20;
/** Without it, each drain of the connection would release a few bytes, whose packet causes the next drain. */
const MIN_STEP_MS = STEP_MS / 2;
/** Time in which a slave could not receive is not made up for beyond this, which bounds a burst. */
const MAX_CREDIT_MS = 200;

/**
 * Flow control of one slave connection. The backlog that the slave has when the limit starts to apply is released at
 * `maxHaTransferByteInSecond`. RocketMQ also counts new writes, and so slows down sends. Here they are not counted:
 * nothing waits for a limited slave, so it would never catch up with a master that writes faster than the limit.
 * @source FlowMonitor
 */
export class CatchUpLimit {
  /** The distance to keep from the log end; undefined while the limit does not apply. */
  private heldBytes: number | undefined;
  private releasedEnd = 0;
  private releasedMs = 0;
  private cancelResume: Cancel | undefined;

  /**
   * @param isNeeded whether sends depend on this slave, which exempts it
   * @param resume called when more may be sent
   */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly options: FlowControlOptions,
    private readonly isNeeded: () => boolean,
    private readonly resume: () => void,
  ) {}

  /**
   * @param next the next offset to send
   * @param written the end of the written log
   * @returns the offset up to which the log may be sent now
   */
  sendableEnd(next: number, written: number): number {
    if (!this.options.haFlowControlEnable || this.isNeeded()) {
      this.heldBytes = undefined;
      return written;
    }
    const nowMs = this.host.clock.monotonicMs();
    if (this.heldBytes === undefined) {
      this.heldBytes = written - next;
      this.releasedMs = nowMs;
    } else if (next >= this.releasedEnd && nowMs - this.releasedMs >= MIN_STEP_MS) {
      const seconds = Math.min(nowMs - this.releasedMs, MAX_CREDIT_MS) / 1000;
      this.heldBytes = Math.max(0, this.heldBytes - seconds * this.options.maxHaTransferByteInSecond);
      this.releasedMs = nowMs;
    }
    if (this.heldBytes > 0) this.resumeLater();
    this.releasedEnd = written - Math.ceil(this.heldBytes);
    return this.releasedEnd;
  }

  /** Call when the connection has closed. */
  stop(): void {
    this.cancelResume?.();
  }

  private resumeLater(): void {
    this.cancelResume ??= this.host.timers.after(STEP_MS, () => {
      this.cancelResume = undefined;
      this.resume();
    });
  }
}
