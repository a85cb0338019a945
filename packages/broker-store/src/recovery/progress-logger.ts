import type { Clock, Logger } from '@batonmq/host';

const CHECK_INTERVAL_BYTES = 8 << 20;
const LOG_INTERVAL_MS = 1000;

/** Logs the percentage and rate of a log scan once per second, starting after the first second. */
export class ProgressLogger {
  private readonly beganMs: number;
  private loggedMs: number;
  private nextCheckAt: number;

  /** @param what the log message */
  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly logger: Logger,
    private readonly what: string,
    private readonly from: number,
    private readonly to: number,
  ) {
    this.loggedMs = clock.monotonicMs();
    this.beganMs = this.loggedMs;
    this.nextCheckAt = from + CHECK_INTERVAL_BYTES;
  }

  at(position: number): void {
    if (position < this.nextCheckAt) return;
    this.nextCheckAt = position + CHECK_INTERVAL_BYTES;
    const now = this.clock.monotonicMs();
    if (now - this.loggedMs < LOG_INTERVAL_MS) return;
    this.loggedMs = now;
    const percent = Math.floor((100 * (position - this.from)) / Math.max(1, this.to - this.from));
    const mibPerSecond = Math.round((position - this.from) / 1048.576 / (now - this.beganMs));
    this.logger.info({ percent, mibPerSecond, offset: position }, this.what);
  }
}
