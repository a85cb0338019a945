import type { Socket } from 'node:net';
import { normalize } from './inbound-connections';
import { clearTimeout, setTimeout } from './real-timers';

/** Per port. When there are more, the oldest is closed, so leaked connections cannot use the reserve up. */
const MAX_UNCONFIRMED = 32;
const MAX_CONFIRMED = 256;
/** Enough for a TLS handshake, and for a master to verify its slave. */
const CONFIRM_MS = 5000;

interface Entry {
  readonly port: number | undefined;
  /** `ip:port` */
  readonly remote: string;
  readonly reject: () => void;
  isConfirmed: boolean;
}

/**
 * Connections beyond the limits, for replicas and controllers. These use the same ports as clients, and can have the
 * same address, so only what a connection sends can tell. Each is closed unless its server confirms it in time.
 */
export class ConnectionReserve {
  /** Oldest first. */
  private readonly entries = new Set<Entry>();

  /** @param reject closes the connection and reports the limit */
  add(socket: Socket, reject: () => void): void {
    const remote = normalize(`${socket.remoteAddress}:${socket.remotePort}`);
    const entry = { port: socket.localPort, remote, reject, isConfirmed: false };
    const timer = setTimeout(() => entry.isConfirmed || this.close(entry), CONFIRM_MS).unref();
    socket.once('close', () => {
      clearTimeout(timer);
      this.entries.delete(entry);
    });
    this.entries.add(entry);
    this.trim(entry, MAX_UNCONFIRMED);
  }

  /** See `Network.reservedConnection`. */
  find(remote: string): { confirm(): void; reject(): void } | undefined {
    const wanted = normalize(remote);
    const entry = [...this.entries].find((one) => one.remote === wanted && !one.isConfirmed);
    return entry && { confirm: () => this.confirm(entry), reject: () => this.close(entry) };
  }

  private confirm(entry: Entry): void {
    if (entry.isConfirmed) return;
    entry.isConfirmed = true;
    this.trim(entry, MAX_CONFIRMED);
  }

  private trim({ port, isConfirmed }: Entry, max: number): void {
    const alike = [...this.entries].filter((one) => one.port === port && one.isConfirmed === isConfirmed);
    for (const entry of alike.slice(0, -max)) this.close(entry);
  }

  private close(entry: Entry): void {
    if (this.entries.delete(entry)) entry.reject();
  }
}
