import type { Cancel, Timers } from '@batonmq/host';

export interface KeepaliveOptions {
  /** The time between two checks, and between two keepalives. */
  readonly intervalMs: number;
  /** How long the peer may be silent. */
  readonly lifetimeMs: number;
  /** Sends a keepalive. Only the connecting side has one; the accepting side responds. */
  readonly send?: () => void;
  readonly onTimeout: () => void;
}

/**
 * Detects a connection whose peer has gone silent.
 *
 * It counts silent intervals instead of reading a clock. A pause of this process therefore counts as one interval,
 * and does not close a connection whose input is merely waiting to be read.
 */
export class Keepalive {
  private hasReceived = false;
  private silentMs = 0;
  private readonly cancel: Cancel;

  constructor(
    timers: Timers,
    private readonly options: KeepaliveOptions,
  ) {
    this.cancel = timers.every(options.intervalMs, () => this.check());
  }

  /** Any input shows that the peer is alive, also a part of a large frame. */
  onInput(): void {
    this.hasReceived = true;
  }

  stop(): void {
    this.cancel();
  }

  private check(): void {
    const { intervalMs, lifetimeMs, send, onTimeout } = this.options;
    this.silentMs = this.hasReceived ? 0 : this.silentMs + intervalMs;
    this.hasReceived = false;

    if (this.silentMs >= lifetimeMs) onTimeout();
    else send?.();
  }
}
