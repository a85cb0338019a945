import type { Cancel, Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';

const CHECK_INTERVAL_MS = 250;
/**
 * At first as long as the controller waits for an acceptance. The limit doubles after each election given up, so that
 * a takeover that is only slow succeeds in the end.
 */
const LIMIT_MS = { min: 5000, max: 80_000 };

/**
 * Detects an elected broker that makes no progress towards serving. Progress is dispatch, however long that takes.
 * Time is counted in checks, so that a stall of the process does not count.
 */
export class TakeoverWatch {
  private readonly limitMs = new Backoff(LIMIT_MS);
  private epoch: number | undefined;
  private idleMs = 0;
  private controllerCalls = 0;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'timers'>,
    private readonly dispatchedOffset: () => number,
  ) {}

  /** Calls `stalled` at most once. Does nothing if it is watching `epoch` already: a retry is not progress. */
  start(epoch: number, stalled: (waitedMs: number) => void): void {
    if (epoch === this.epoch) return;
    this.stop();
    this.epoch = epoch;
    this.idleMs = 0;
    let position = this.dispatchedOffset();
    this.cancel = this.host.timers.every(CHECK_INTERVAL_MS, () => {
      const before = position;
      position = this.dispatchedOffset();
      if (position > before) this.idleMs = 0;
      else if (this.controllerCalls === 0) this.idleMs += CHECK_INTERVAL_MS;
      if (this.idleMs < this.limitMs.value) return;
      this.stop();
      this.limitMs.raise();
      stalled(this.idleMs);
    });
  }

  /** Waits for a controller's response. Its outage is no reason to prefer another broker. */
  async excusing<T>(call: Promise<T | undefined>): Promise<T | undefined> {
    let response: T | undefined;
    this.controllerCalls++;
    try {
      response = await call;
      return response;
    } finally {
      this.controllerCalls--;
      if (response === undefined) this.idleMs = 0;
    }
  }

  /** The broker serves. */
  succeeded(): void {
    this.stop();
    this.limitMs.reset();
  }

  stop(): void {
    this.cancel();
    this.epoch = undefined;
  }
}
