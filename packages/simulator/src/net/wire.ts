import type { EventLoop } from '../loop/event-loop';
import type { Prng } from '../prng';

/**
 * The network fault model. As with TCP, data within a connection is never reordered, lost or corrupted; faults appear
 * as delays, stalls and resets.
 */
export interface NetworkFaults {
  /** One-way packet delay, uniformly distributed between `minDelayMs` and `maxDelayMs`. */
  minDelayMs: number;
  maxDelayMs: number;
  /** Probability (0 to 1) that a packet is lost and retransmitted. */
  lossRate: number;
  /** A retransmission delays the packet and those after it by 1 to 2 times this value. */
  lossDelayMs: number;
  /** Probability (0 to 1) that a packet is split at a random byte. Packets are always split at 64 KiB. */
  splitRate: number;
  /** Maximum bytes sent but not yet read by the receiver. */
  windowBytes: number;
  /** Timeout for unacknowledged data (tcp_retries2 on Linux, about 15 minutes). */
  ackTimeoutMs: number;
  /**
   * After a partition, each direction of a connection stays stalled for as long again as its own data has waited, but
   * at most for this time. That is the worst case of TCP's retransmission backoff, which Linux limits to 120 s.
   * Default: 0.
   */
  maxBackoffMs: number;
}

/** A LAN with up to 1 ms of delay and 0.1 % packet loss. */
const DEFAULT_FAULTS: NetworkFaults = {
  minDelayMs: 0.1,
  maxDelayMs: 1,
  lossRate: 0.001,
  lossDelayMs: 200,
  splitRate: 0.1,
  windowBytes: 256 * 1024,
  ackTimeoutMs: 924_600,
  maxBackoffMs: 0,
};

/** The source or destination of a packet. */
export interface Endpoint {
  readonly name: string;
  /** A machine receives packets only while powered on. */
  readonly powered: boolean;
}

/** A transfer waiting for a blocked direction to reopen. */
export interface Stalled {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The listening port to which the packets go; undefined for packets to a client. */
  readonly port?: number | undefined;
  /** Called when the direction reopens; delivery resumes after `delayMs`. */
  resumed(delayMs: number): void;
}

/** Delays and partitions between machines. */
export class Wire {
  faults: NetworkFaults;
  private readonly blocked = new Set<string>();
  private readonly closedPorts = new Set<string>();
  private readonly blockedPorts = new Set<string>();
  private readonly slow = new Map<string, number>();
  private waiting = new Set<Stalled>();

  constructor(
    readonly loop: EventLoop,
    readonly prng: Prng,
    faults: Partial<NetworkFaults>,
  ) {
    this.faults = { ...DEFAULT_FAULTS, ...faults };
  }

  isBlocked(from: Endpoint, to: Endpoint, port?: number): boolean {
    if (this.blockedPorts.size > 0 && this.blockedPorts.has(`${to.name}:${port}`)) return true;
    return !to.powered || (this.blocked.size > 0 && this.blocked.has(direction(from, to)));
  }

  /** Samples the one-way delay of a packet, in milliseconds. */
  delay(from: Endpoint, to: Endpoint): number {
    if (from === to) return 0.02;
    const { minDelayMs, maxDelayMs, lossRate, lossDelayMs } = this.faults;
    let delayMs = this.prng.between(minDelayMs, maxDelayMs);
    if (this.prng.chance(lossRate)) delayMs += this.prng.between(lossDelayMs, 2 * lossDelayMs);
    if (this.slow.size > 0) delayMs += this.slow.get(direction(from, to)) ?? 0;
    return delayMs;
  }

  block(from: string, to: string): void {
    if (from !== to) this.blocked.add(`${from}\n${to}`);
  }

  closePort(machine: string, port: number): void {
    this.closedPorts.add(`${machine}:${port}`);
  }

  blockPort(machine: string, port: number): void {
    this.closePort(machine, port);
    this.blockedPorts.add(`${machine}:${port}`);
  }

  isPortClosed({ name }: Endpoint, port: number): boolean {
    return this.closedPorts.has(`${name}:${port}`);
  }

  /** How long a connection that was stalled for `stalledMs` waits for its next retransmission. */
  backoffAfter(stalledMs: number): number {
    return Math.min(stalledMs, this.faults.maxBackoffMs);
  }

  slowDown(from: string, to: string, extraMs: number): void {
    this.slow.set(`${from}\n${to}`, extraMs);
  }

  /** Removes all partitions and extra delays. */
  heal(): void {
    this.blocked.clear();
    this.closedPorts.clear();
    this.blockedPorts.clear();
    this.slow.clear();
    this.wake();
  }

  waitFor(stalled: Stalled): void {
    this.waiting.add(stalled);
  }

  forget(stalled: Stalled): void {
    this.waiting.delete(stalled);
  }

  /** Resumes unblocked transfers after a random retransmission delay. */
  wake(): void {
    const before = this.waiting;
    this.waiting = new Set();
    for (const one of before) {
      if (this.isBlocked(one.from, one.to, one.port)) this.waiting.add(one);
      else one.resumed(this.prng.between(0, this.faults.lossDelayMs) + this.delay(one.from, one.to));
    }
  }
}

function direction(from: Endpoint, to: Endpoint): string {
  return `${from.name}\n${to.name}`;
}
