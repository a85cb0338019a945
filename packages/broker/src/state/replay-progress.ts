import type { Host } from '@batonmq/host';

const REPORT_MS = 10_000;

/** Tells the operator when a state stays far behind its log, as it does after the takeover of a large store. */
export class ReplayProgress {
  /** The unapplied records at the last report; 0 unless a long replay is in progress. */
  remainingRecords = 0;
  /** Monotonic times; undefined while the state is not behind. */
  private times: { readonly beganMs: number; reportedMs: number } | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly state: string,
  ) {}

  /** @param backlog the unapplied records; 0 if they are few */
  update(backlog: number): void {
    if (backlog === 0) return this.end();
    const nowMs = this.host.clock.monotonicMs();
    this.times ??= { beganMs: nowMs, reportedMs: nowMs };
    if (nowMs - this.times.reportedMs < REPORT_MS) return;
    this.times.reportedMs = nowMs;
    this.remainingRecords = backlog;
    this.report('replaying the log in the background');
  }

  private end(): void {
    if (this.remainingRecords > 0) {
      this.remainingRecords = 0;
      this.report('the replay of the log has caught up');
    }
    this.times = undefined;
  }

  private report(message: string): void {
    const { state, remainingRecords, host } = this;
    const elapsedMs = Math.round(host.clock.monotonicMs() - (this.times?.beganMs ?? 0));
    host.log.info({ state, remainingRecords, elapsedMs }, message);
  }
}
