import { parseAddress } from '../address';
import { Backoff } from '../backoff';
import type { Cancel, Connection, Host, WatchdogOptions } from '../host';

/** Interval at which the main event loop increments the watchdog's tick counter. */
export const TICK_MS = 50;
/** Without a tick for this long, the event loop is considered stalled and disk probing starts. */
const STALL_MS = 200;
/** How long a successful disk probe remains valid. */
const PROBE_VALID_MS = 400;
/**
 * A probe that succeeds late shows a disk that is slow, not dead. The silence may have cost this broker its role, and
 * if it is master again soon, the other replicas were no better. So the following probes get twice the time that it
 * took.
 */
const PATIENCE_MS = { min: PROBE_VALID_MS, max: 12_800, halfLifeMs: 600_000 };
const CONNECT_MS = 1000;
/** A connection with more unsent heartbeats than this is closed and reopened. */
const MAX_WAITING_BEATS = 20;

export interface WatchdogLoopDeps {
  /** A counter that increases while the main event loop is responsive. */
  ticks(): number;
  /** Resolves after a successful disk write and sync. */
  probeDisk(): Promise<void>;
}

/** The host-independent logic of the watchdog thread. Starts its timer on construction. */
export class WatchdogLoop {
  private bytes: Buffer = Buffer.alloc(0);
  private readonly peers = new Map<string, HeartbeatConnection>();
  private readonly cancel: Cancel;
  private lastTicks = -1;
  private lastTickMs: number;
  private probing = false;
  private readonly patienceMs = new Backoff(PATIENCE_MS);
  /** Monotonic time until which heartbeats continue while a probe is in progress. */
  private excusedUntilMs = Number.NEGATIVE_INFINITY;
  private hasProbeFailed = false;
  /** Monotonic time of the last successful disk probe. */
  private probedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'network'>,
    { periodMs }: Pick<WatchdogOptions, 'periodMs'>,
    private readonly ports: WatchdogLoopDeps,
  ) {
    this.lastTickMs = host.clock.monotonicMs();
    this.cancel = host.timers.every(periodMs, () => this.beat());
  }

  /**
   * Replaces the heartbeat and its recipients, and sends it at once if the broker is healthy.
   * @param bytes an encoded frame
   * @param addresses `host:port` of each controller; connections to others are closed
   */
  setHeartbeat(bytes: Buffer, addresses: readonly string[]): void {
    this.bytes = bytes;
    for (const [address, peer] of this.peers) if (!addresses.includes(address)) this.disconnect(address, peer);
    for (const address of addresses) {
      if (!this.peers.has(address)) this.peers.set(address, new HeartbeatConnection(this.host, address));
    }
    if (this.isHealthy()) this.sendHeartbeats();
  }

  /** Stops sending heartbeats and closes all connections. */
  stop(): void {
    this.cancel();
    for (const [address, peer] of this.peers) this.disconnect(address, peer);
  }

  private disconnect(address: string, peer: HeartbeatConnection): void {
    this.peers.delete(address);
    peer.end();
  }

  private beat(): void {
    const ticks = this.ports.ticks();
    if (ticks !== this.lastTicks) this.lastTickMs = this.host.clock.monotonicMs();
    this.lastTicks = ticks;
    if (this.isHealthy()) this.sendHeartbeats();
  }

  private sendHeartbeats(): void {
    for (const peer of this.peers.values()) peer.write(this.bytes);
  }

  private isHealthy(): boolean {
    const nowMs = this.host.clock.monotonicMs();
    if (nowMs - this.lastTickMs <= STALL_MS) return true;
    if (!this.probing) void this.probeDisk();
    return nowMs - this.probedMs < PROBE_VALID_MS || nowMs < this.excusedUntilMs;
  }

  private async probeDisk(): Promise<void> {
    this.probing = true;
    const { patienceMs } = this;
    const startMs = this.host.clock.monotonicMs();
    if (!this.hasProbeFailed) this.excusedUntilMs = startMs + patienceMs.valueAt(startMs) - PATIENCE_MS.min;
    try {
      await this.ports.probeDisk();
      const nowMs = this.host.clock.monotonicMs();
      this.probedMs = nowMs;
      this.hasProbeFailed = false;
      const neededMs = nowMs - startMs < PROBE_VALID_MS ? 0 : Math.min(2 * (nowMs - startMs), PATIENCE_MS.max);
      while (patienceMs.valueAt(nowMs) < neededMs) patienceMs.raise(nowMs);
    } catch {
      // A failed probe lets heartbeats lapse. The broker reports the error once its event loop resumes.
      this.hasProbeFailed = true;
    } finally {
      this.excusedUntilMs = Number.NEGATIVE_INFINITY;
      this.probing = false;
    }
  }
}

/** A connection that reconnects on demand and discards incoming data. */
class HeartbeatConnection {
  private connection: Connection | undefined;
  private connecting = false;
  private ended = false;

  constructor(
    private readonly host: Pick<Host, 'network'>,
    private readonly address: string,
  ) {}

  write(bytes: Buffer): void {
    const { connection } = this;
    if (connection === undefined || connection.closed) return void this.connect(bytes);
    if (connection.bufferedBytes > MAX_WAITING_BEATS * bytes.length) return connection.destroy();
    connection.write(bytes);
  }

  end(): void {
    this.ended = true;
    this.connection?.end();
  }

  private async connect(first: Buffer): Promise<void> {
    const target = parseAddress(this.address);
    if (this.connecting || target === undefined) return;
    this.connecting = true;
    try {
      const connection = await this.host.network.connect({ ...target, timeoutMs: CONNECT_MS, tls: 'host' });
      if (this.ended) return connection.end();
      connection.receive({ data: () => {}, close: () => {} });
      this.connection = connection;
      connection.write(first);
    } catch {
      // Retried on the next heartbeat.
    } finally {
      this.connecting = false;
    }
  }
}
